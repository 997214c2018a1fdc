// The calendar's requests. The server expands series, so the page never walks through a rule.
import { report, type Resource, send, wanted } from "../dav/client";
import { type Collection, HOMES, type Principal, PRINCIPAL_PROPERTIES, principalOf } from "../dav/collections";
import { type Component, parse, type Property, stringify, textOf } from "../dav/content_lines";
import { element, findAll, hrefsIn, type Markup, textIn } from "../dav/xml";
import { DAY, type Period, utcText } from "./days";
import { type Fields, readFields } from "./event";
import { busyPeriodsOf } from "./free_time";
import { eventMatcherOf, exactTests, longestWordOf, looseTests, SHORT_PROPERTIES, shownOf } from "./search";
import { eventsOf, recurrenceIdOf } from "./series";
import { clockText } from "./zones";

/** A single event, or one instance of a series. The server's expansion leaves out its zone and its rule. */
export interface Occurrence extends Fields {
  key: string;
  /** The href of its calendar. */
  calendar: string;
  href: string;
  etag: string;
  uid: string;
  /** Its start by the rule of its series. */
  recurrenceId?: number;
  /** It is another's private event, of which only the time is known. */
  isMasked?: boolean;
}

export const keyOf = (href: string, recurrenceId?: number) => `${href} ${recurrenceId ?? ""}`;

/** Undefined if the server cannot expand the object, or the page cannot read it. That must not hide the others. */
function occurrencesOf(calendar: string, { href, properties }: Resource): Occurrence[] | undefined {
  try {
    const object = parse(textIn(properties, "c:calendar-data"));
    const etag = textIn(properties, "d:getetag");
    return eventsOf(object).map((event) => {
      const recurrenceId = recurrenceIdOf(object, event);
      const isMasked = textOf(event, "x-posthorn-masked") !== "";
      return {
        ...readFields(object, event),
        key: keyOf(href, recurrenceId),
        calendar,
        href,
        etag,
        uid: textOf(event, "uid"),
        recurrenceId,
        isMasked,
      };
    });
  } catch {
    return undefined;
  }
}

/** The server places whole days in the calendar's zone and not in the user's, so a day is added at each end. */
const rangeOf = ({ start, end }: Period) => ({ start: utcText(start - DAY), end: utcText(end + DAY) });

const expandedData = (period: Period) =>
  wanted("d:getetag", element("c:calendar-data", [element("c:expand", [], rangeOf(period))]));

function filterOf(tests: Markup[]): Markup {
  const ofEvent = element("c:comp-filter", tests, { name: "VEVENT", ...(tests.length > 1 && { test: "anyof" }) });
  return element("c:filter", [element("c:comp-filter", [ofEvent], { name: "VCALENDAR" })]);
}

/** For the objects that pass any of the tests. */
async function query(calendar: string, data: Markup, ...tests: Markup[]) {
  const resources = await report(calendar, 1, "c:calendar-query", [data, filterOf(tests)]);
  const found = resources.map((resource) => occurrencesOf(calendar, resource));
  // A series whose rule the server does not expand, such as an hourly one, matches without any instance.
  return { occurrences: found.flatMap((one) => one ?? []), hasGaps: found.some((one) => !one?.length) };
}

/** It may give some that lie just outside the period. */
export const fetchOccurrences = (calendar: string, period: Period) =>
  query(calendar, expandedData(period), element("c:time-range", [], rangeOf(period)));

async function multiget(calendar: string, data: Markup, hrefs: string[]): Promise<Occurrence[]> {
  if (hrefs.length === 0) return [];
  const content = [data, ...hrefs.map((href) => element("d:href", href))];
  return (await report(calendar, 1, "c:calendar-multiget", content)).flatMap(
    (one) => occurrencesOf(calendar, one) ?? [],
  );
}

/** The same for some of the calendar's objects. */
export const fetchInstances = (calendar: string, hrefs: string[], period: Period) =>
  multiget(calendar, expandedData(period), hrefs);

const SEARCHED_DAYS = 400;
/** Series beyond this many are shown with their first instance. */
const EXPANDED_SERIES_MAX = 50;

/** The stored events of the objects that have the word. Many pass the loose tests, so those bring only what they test. */
async function fetchEventsWith(calendar: string, word: string): Promise<Occurrence[]> {
  const whole = wanted("d:getetag", "c:calendar-data");
  const properties = SHORT_PROPERTIES.map((name) => element("c:prop", [], { name }));
  const shape = element("c:comp", [element("c:comp", properties, { name: "VEVENT" })], { name: "VCALENDAR" });
  const [exact, loose] = await Promise.all([
    query(calendar, whole, ...exactTests(word)),
    query(calendar, wanted(element("c:calendar-data", [shape])), ...looseTests(word)),
  ]);
  const others = new Set(loose.occurrences.filter(eventMatcherOf(word)).map(({ href }) => href));
  for (const { href } of exact.occurrences) others.delete(href);
  return [...exact.occurrences, ...(await multiget(calendar, whole, [...others]))];
}

/** Of a series it gives the next instances, or else the first one. */
export async function searchCalendar({ href: calendar }: Collection, text: string): Promise<Occurrence[]> {
  const [word, matches] = [longestWordOf(text), eventMatcherOf(text)];
  const found = word ? (await fetchEventsWith(calendar, word)).filter(matches) : [];
  const series = found.filter((one) => one.rule).map((one) => one.href);
  const coming = { start: Date.now(), end: Date.now() + SEARCHED_DAYS * DAY };
  const instances = await fetchInstances(calendar, series.slice(0, EXPANDED_SERIES_MAX), coming);
  const firstOf = (one: Occurrence) => ({ ...one, recurrenceId: one.when.start, key: keyOf(one.href, one.when.start) });
  return shownOf(found, instances.filter(matches), firstOf);
}

/**
 * By address. One whose time the server does not tell, such as an outside guest, is missing (RFC 6638 §5).
 * The meeting with `ownUid` does not count.
 */
export async function fetchBusyTimes(asker: string, addresses: string[], { start, end }: Period, ownUid?: string) {
  const time = (name: string, value: number): Property => [name, {}, "date-time", `${clockText(value)}Z`];
  const person = (name: string, address: string): Property => [name, {}, "cal-address", `mailto:${address}`];
  const text = (name: string, value: string): Property => [name, {}, "text", value];
  const question: Component = [
    "vfreebusy",
    [
      ...[text("uid", crypto.randomUUID()), time("dtstamp", Date.now()), time("dtstart", start), time("dtend", end)],
      ...[person("organizer", asker), ...addresses.map((address) => person("attendee", address))],
      ...(ownUid ? [text("x-calendarserver-mask-uid", ownUid)] : []),
    ],
    [],
  ];
  const header = [text("version", "2.0"), text("prodid", "-//Posthorn//Webmail//EN"), text("method", "REQUEST")];
  const request = { headers: { "Content-Type": "text/calendar" }, body: stringify(["vcalendar", header, [question]]) };
  const { responseXML } = await send("POST", `${HOMES.calendar}outbox/`, request);
  return new Map(
    findAll(responseXML?.documentElement, "c:response").flatMap((response) => {
      const [address = "", reply] = [hrefsIn(response, "c:recipient")[0], textIn(response, "c:calendar-data")];
      return reply ? [[address.toLowerCase().replace(/^mailto:/, ""), busyPeriodsOf(parse(reply))] as const] : [];
    }),
  );
}

export async function fetchRooms(): Promise<Principal[]> {
  const search = element("d:property-search", [wanted("c:calendar-user-type"), element("d:match", "ROOM")]);
  const found = await report("/dav/principals/", 0, "d:principal-property-search", [
    search,
    wanted(...PRINCIPAL_PROPERTIES),
  ]);
  const rooms = found.map(({ properties }) => principalOf(properties)).filter((one) => one.isRoom);
  return rooms.sort((a, b) => a.name.localeCompare(b.name));
}
