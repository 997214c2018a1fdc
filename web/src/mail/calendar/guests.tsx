// The people and the room of a meeting.
import type { ComponentChildren } from "preact";
import { useCallback, useRef } from "preact/hooks";
import { useLoading } from "../../core/loading";
import { myAddress } from "../../core/session";
import { t, word } from "../../core/texts";
import { useSuggestions } from "../../ui/suggestions";
import type { EmailAddress } from "../jmap/types";
import { MailIcon, type MailIconName, ToolButton } from "../ui/icons";
import { Avatar, nameOf } from "../ui/people";
import { isComposing } from "../ui/shortcuts";
import { distinct, formatAddress, isValidAddress, parseAddresses } from "../write/addresses";
import { rowOfGroup, suggestGroups, suggestRecipients } from "../write/correspondents";
import { Availability, periodAround, useBusyTimes } from "./availability";
import { Row } from "./controls";
import type { When } from "./days";
import type { Attendee, Fields } from "./event";
import { isBusyAt } from "./free_time";
import { fetchRooms } from "./server";
import { isMine, state } from "./store";

const STATUS_ICONS: Record<string, MailIconName> = { accepted: "check", declined: "close", tentative: "more" };
/** Of more rooms, the list does not tell which are busy. */
const CHECKED_ROOMS_MAX = 30;

export function Guest({
  guest,
  isOrganizer,
  children,
}: {
  guest: Attendee;
  isOrganizer: boolean;
  children?: ComponentChildren;
}) {
  const icon = STATUS_ICONS[guest.status];
  const notes = isOrganizer
    ? [t("read.event.organizer")]
    : [
        guest.isRoom && t("calendar.room"),
        guest.isOptional && t("calendar.optional"),
        (!children || guest.status === "declined") && word("calendar.status", guest.status, ""),
      ];
  return (
    <li data-status={guest.status}>
      <span class="cal-avatar">
        <Avatar address={guest} />
        {icon && <MailIcon name={icon} />}
      </span>
      <div title={guest.email}>
        <bdi>{nameOf(guest)}</bdi>
        <span class="muted">{notes.filter(Boolean).join(" · ")}</span>
      </div>
      {children}
    </li>
  );
}

const invited = ({ name, email }: EmailAddress, isRoom = false): Attendee => ({
  name,
  email: email.toLowerCase(),
  status: "needs-action",
  isRoom,
  isOptional: false,
});

function GuestInput({ chosen, add }: { chosen: EmailAddress[]; add: (people: EmailAddress[]) => void }) {
  const input = useRef<HTMLInputElement>(null);
  const latest = useRef(chosen);
  latest.current = chosen;
  const find = useCallback(async (typed: string) => {
    const found = await suggestRecipients(typed, [...latest.current, { name: null, email: myAddress() }]);
    const people = found.map((one) => ({
      value: formatAddress(one),
      title: nameOf(one),
      detail: one.name ? one.email : undefined,
    }));
    return [...people, ...suggestGroups(typed).map(rowOfGroup)];
  }, []);
  // Text that is no address stays in the field, and keeps the form from being saved without that guest.
  const take = (text: string) => {
    const people = parseAddresses(text);
    const unknown = people.filter(({ email }) => !isValidAddress(email));
    add(people.filter((one) => !unknown.includes(one)));
    if (!input.current) return;
    input.current.value = unknown.map(({ email }) => email).join(", ");
    input.current.setCustomValidity(unknown.length > 0 ? t("calendar.no_address") : "");
  };
  const { suggestFor, field, isOpen, list } = useSuggestions({ find, choose: take });
  const onKeyDown = (event: KeyboardEvent) => {
    field.onKeyDown(event);
    const text = input.current?.value.trim();
    if (event.defaultPrevented || isComposing(event) || event.key !== "Enter" || !text) return;
    event.preventDefault();
    suggestFor("");
    // Enter after the beginning of a name takes the first suggestion.
    if (text.includes("@")) take(text);
    else void find(text).then(([first]) => input.current?.value.trim() === text && take(first?.value ?? text));
  };
  return (
    <div class="suggesting">
      <input
        ref={input}
        role="combobox"
        aria-expanded={isOpen}
        aria-label={t("calendar.add_guests")}
        placeholder={t("calendar.add_guests")}
        autocomplete="off"
        autocapitalize="none"
        spellcheck={false}
        {...field}
        onKeyDown={onKeyDown}
        onInput={({ currentTarget }) => (currentTarget.setCustomValidity(""), suggestFor(currentTarget.value.trim()))}
        onBlur={({ currentTarget }) => (field.onBlur(), take(currentTarget.value))}
      />
      {list}
    </div>
  );
}

interface Props {
  fields: Fields;
  /** That of the meeting, if it is stored. */
  uid?: string;
  /** Whether the edit is for more dates of a series than the one that is shown. */
  isOfSeries: boolean;
  /** The dates of the series that the edit is for, if the page can tell them. */
  dates?: When[];
  set: (some: Partial<Fields>) => void;
  setWhen: (when: When) => void;
}

export function GuestFields({ fields, uid, isOfSeries, dates, set, setWhen }: Props) {
  const { attendees, when, location } = fields;
  const organizer = fields.organizer ?? invited({ name: state.me?.name || null, email: myAddress() });
  const rooms = (useLoading("rooms", fetchRooms).data ?? []).flatMap(({ name, addresses: [email] }) =>
    email ? invited({ name: name || null, email }, true) : [],
  );
  const guests = attendees.filter(({ email }) => email !== organizer.email);
  const everybody = [organizer, ...guests];
  const asked = distinct([...(guests.length > 0 ? everybody : []), ...rooms.slice(0, CHECKED_ROOMS_MAX)]);
  const busy = useBusyTimes(
    asked.map(({ email }) => email),
    periodAround(when),
    uid,
  );

  const add = (people: EmailAddress[]) => {
    const added = distinct(people, everybody).map(
      (one) => rooms.find(({ email }) => email === one.email.toLowerCase()) ?? invited(one),
    );
    const room = added.find((one) => one.isRoom);
    if (added.length > 0)
      set({ attendees: [...attendees, ...added], location: location || (room ? nameOf(room) : "") });
  };
  const drop = (guest: Attendee) =>
    set({
      attendees: attendees.filter((one) => one !== guest),
      location: guest.isRoom && location === nameOf(guest) ? "" : location,
    });
  const toggleOptional = (guest: Attendee) =>
    set({ attendees: attendees.map((one) => (one === guest ? { ...one, isOptional: !one.isOptional } : one)) });
  const otherRooms = rooms.filter((room) => !attendees.some(({ email }) => email === room.email));
  return (
    <div class="cal-meeting">
      <Row icon="people">
        <GuestInput chosen={attendees} add={add} />
        {otherRooms.length > 0 && (
          <select
            aria-label={t("calendar.add_room")}
            value=""
            onChange={({ currentTarget }) => add(rooms.filter(({ email }) => email === currentTarget.value))}
          >
            <option value="">{t("calendar.add_room")}</option>
            {otherRooms.map((room) => (
              <option key={room.email} value={room.email}>
                {isBusyAt(busy.get(room.email) ?? [], when)
                  ? t("calendar.busy_room", { name: nameOf(room) })
                  : nameOf(room)}
              </option>
            ))}
          </select>
        )}
      </Row>
      {guests.length === 0 ? (
        <p class="cal-no-guests muted small">{t("calendar.guests_hint")}</p>
      ) : (
        <>
          <ul class="cal-guests">
            {guests.map((guest) => (
              <Guest key={guest.email} guest={guest} isOrganizer={false}>
                {!guest.isRoom && !isMine(guest) && (
                  <ToolButton
                    icon="person"
                    label={t("calendar.make_optional", { name: nameOf(guest) })}
                    aria-pressed={guest.isOptional}
                    onClick={() => toggleOptional(guest)}
                  />
                )}
                <ToolButton
                  icon="close"
                  label={t("calendar.remove_guest", { name: nameOf(guest) })}
                  onClick={() => drop(guest)}
                />
              </Guest>
            ))}
          </ul>
          {!when.isAllDay && <Availability people={everybody} {...{ busy, when, setWhen, dates, uid }} />}
          {isOfSeries && !when.isAllDay && (
            <p class="muted small">{t(dates ? "calendar.year_checked" : "calendar.one_date_checked")}</p>
          )}
        </>
      )}
    </div>
  );
}
