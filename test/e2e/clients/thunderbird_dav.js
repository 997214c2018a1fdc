// What thunderbird_dav.py has Thunderbird do. It follows thunderbird_day.js.
const { cal } = ChromeUtils.importESModule("resource:///modules/calendar/calUtils.sys.mjs");
const { CalDavProvider } = ChromeUtils.importESModule("resource:///modules/CalDavProvider.sys.mjs");
const { CardDAVDirectory } = ChromeUtils.importESModule("resource:///modules/CardDAVDirectory.sys.mjs");
const { CardDAVUtils } = ChromeUtils.importESModule("resource:///modules/CardDAVUtils.sys.mjs");
const { CalAttendee } = ChromeUtils.importESModule("resource:///modules/CalAttendee.sys.mjs");
const { CalEvent } = ChromeUtils.importESModule("resource:///modules/CalEvent.sys.mjs");
const { CalTodo } = ChromeUtils.importESModule("resource:///modules/CalTodo.sys.mjs");
const { CalModifyTransaction } = ChromeUtils.importESModule("resource:///modules/CalTransactionManager.sys.mjs");
const { DNS } = ChromeUtils.importESModule("resource:///modules/DNS.sys.mjs");

// The user confirms the node's certificate. A table stands in for DNS, so that no query leaves the machine.
function trustSite(certificate, host, port, domain) {
  const database = Cc["@mozilla.org/security/x509certdb;1"].getService(Ci.nsIX509CertDB);
  const exceptions = Cc["@mozilla.org/security/certoverride;1"].getService(Ci.nsICertOverrideService);
  exceptions.rememberValidityOverride(host, port, {}, database.constructX509FromBase64(certificate), false);
  const services = [`_caldavs._tcp.${domain}`, `_carddavs._tcp.${domain}`];
  DNS.srv = async (name) => (services.includes(name) ? [{ prio: 0, weight: 1, host, port }] : []);
  DNS.mx = DNS.txt = async () => [];
}

// As the dialogs for a new calendar and a new address book do it.
async function subscribe(address, password) {
  Services.prefs.setBoolPref("signon.rememberSignons", true); // Marionette turns it off.
  const domain = address.split("@")[1];
  const calendars = await CalDavProvider.detectCalendars(address, password, domain, true);
  await until(async () => (await Services.logins.getAllLogins()).length, "the saved password");
  const books = await CardDAVUtils.detectAddressBooks(address, password, `https://${domain}`, false, false);
  for (const found of calendars) {
    found.setProperty("cache.enabled", true);
    cal.manager.registerCalendar(found);
  }
  const created = books.map((found) => found.create());
  await until(() => created.every((one) => one._syncToken && !one._syncInProgress), "the first sync of the address books");
  const names = calendars.map((one) => one.uri.spec.split("/").at(-2));
  await until(() => names.map(calendarClient).every((one) => one.mWebdavSyncToken && one.mOutboxUrl), "the first sync of the calendars");
  return [...calendars, ...created].map((one) => [(one.uri?.spec ?? one._serverURL).split("/").at(-2), one.readOnly]);
}

function calendar(name = "default") {
  return cal.manager.getCalendars().find((one) => one.uri.spec.endsWith(`/${name}/`));
}

function calendarClient(name) {
  return calendar(name).wrappedJSObject.mUncachedCalendar.wrappedJSObject;
}

function book() {
  const found = MailServices.ab.directories.find((one) => one.getStringValue("carddav.url", "").endsWith("/default/"));
  return CardDAVDirectory.forFile(found.fileName);
}

function items(calendarName) {
  return calendar(calendarName).getItemsAsArray(Ci.calICalendar.ITEM_FILTER_ALL_ITEMS, 0, null, null);
}

async function item(title, calendarName) {
  return (await items(calendarName)).find((one) => one.title == title);
}

function contact(name) {
  return book().childCards.find((one) => one.displayName == name);
}

// A sync that is already running would take the place of a new one, and may have missed the last change.
async function synchronize() {
  await until(() => !calendar().wrappedJSObject.mPendingSync && !book()._syncInProgress, "the end of the last sync");
  await calendar().wrappedJSObject.synchronize();
  await book().syncWithServer();
  return [...(await items()).map((one) => one.title), ...book().childCards.map((one) => one.displayName)];
}

function attendee(id, properties) {
  return Object.assign(new CalAttendee(), { id, ...properties });
}

async function addEvent(title, start, guests) {
  const event = Object.assign(new CalEvent(), { title, startDate: cal.createDateTime(start) });
  event.startDate.timezone = cal.timezoneService.getTimezone("Europe/Berlin");
  event.endDate = event.startDate.clone();
  event.endDate.hour += 1;
  if (guests.length) event.organizer = attendee(calendar().getProperty("organizerId"), { isOrganizer: true });
  for (const guest of guests) event.addAttendee(attendee(`mailto:${guest}`, { rsvp: "TRUE", participationStatus: "NEEDS-ACTION" }));
  await calendar().addItem(event);
}

async function changeItem(title, change) {
  const old = await item(title);
  const changed = old.clone();
  change(changed);
  await calendar().modifyItem(changed, old);
}

function answer(title, participationStatus) {
  return changeItem(title, (event) => {
    const me = cal.itip.getInvitedAttendee(event, calendar());
    event.removeAttendee(me);
    event.addAttendee(Object.assign(me.clone(), { participationStatus }));
  });
}

// As the button "Accept" above a mail does it. Returns "REQUEST" if the calendar did not have the event yet.
async function acceptFromMail(text) {
  const invitation = Cc["@mozilla.org/calendar/itip-item;1"].createInstance(Ci.calIItipItem);
  invitation.init(text);
  invitation.targetCalendar = calendar();
  const action = await new Promise((resolve) => cal.itip.processItipItem(invitation, (_item, _status, offered) => resolve(offered)));
  await new Promise((resolve, reject) => {
    const onOperationComplete = (_calendar, status, _type, _id, detail) => (Components.isSuccessCode(status) ? resolve() : reject(detail));
    action({ onOperationComplete, onGetResult() {} }, "ACCEPTED", { responseMode: Ci.calIItipItem.AUTO });
  });
  cal.itip.cleanupItipItem(invitation);
  return action.method;
}

// As the event's dialog does it when the user chooses another calendar.
async function moveEvent(title, from, to) {
  const old = await item(title, from);
  const moved = Object.assign(old.clone(), { calendar: calendar(to) });
  await new CalModifyTransaction(moved, calendar(to), old, null).doTransaction();
}

// The address book sends a card in the background, and then fetches it with its new ETag.
async function saveContact(card, name, save) {
  const etag = card.getProperty("_etag", "");
  card.displayName = name;
  save(card);
  await until(() => (contact(name)?.getProperty("_etag", etag) ?? etag) != etag, "the card's new ETag");
}

function addContact(name) {
  const card = Cc["@mozilla.org/addressbook/cardproperty;1"].createInstance(Ci.nsIAbCard);
  return saveContact(card, name, () => book().addCard(card));
}

async function rename(title, newTitle) {
  const card = contact(title);
  if (!card) return changeItem(title, (changed) => (changed.title = newTitle));
  card.vCardProperties.getFirstEntry("fn").value = newTitle;
  return saveContact(card, newTitle, () => book().modifyCard(card));
}

async function remove(title) {
  if (contact(title)) book().deleteCards([contact(title)]);
  else await calendar().deleteItem(await item(title));
}
