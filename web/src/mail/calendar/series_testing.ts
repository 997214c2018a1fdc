// Objects and edits for the tests of series. Their dates lie in 2027, whose 1 March is a Monday.
import assert from "node:assert/strict";
import { type Component, parse, stringify } from "../dav/content_lines";
import type { Fields } from "./event";
import { eventsOf, fieldsAt } from "./series";

/** Each text is one VEVENT, with a space between its lines. */
export const objectOf = (...events: string[]) =>
  parse(
    [
      "BEGIN:VCALENDAR",
      ...events.flatMap((one) => ["BEGIN:VEVENT", "UID:u", ...one.split(/\s+/), "END:VEVENT"]),
      "END:VCALENDAR",
    ].join("\r\n"),
  );

/** The lines of each event that begin with one of these names, sorted. */
export const linesOf = (object: Component | undefined, names = "DTSTART|DTEND|RRULE|EXDATE|RECURRENCE-ID") =>
  eventsOf(object ?? ["", [], []]).map((event) =>
    stringify(event)
      .replaceAll("\r\n ", "")
      .split("\r\n")
      .filter((line) => new RegExp(`^(${names})[;:]`).test(line))
      .sort()
      .join(" ")
      .replaceAll(";TZID=Europe/Berlin", "@"),
  );

export const at = (text: string) => Date.parse(`2027-${text}Z`);

export function editOf(object: Component, id: number | undefined, change: (before: Fields) => Partial<Fields>) {
  const before = fieldsAt(object, id);
  assert.ok(before);
  return { before, after: { ...before, ...change(before) } };
}

export const shiftedBy =
  (start: number, end = start) =>
  ({ when }: Fields) => ({ when: { ...when, start: when.start + start, end: when.end + end } });
export const berlin = (name: string, time: string) => `${name};TZID=Europe/Berlin:2027${time}00`;
export const series = (rule: string, more = "") =>
  `${berlin("DTSTART", "0301T0900")} ${berlin("DTEND", "0301T1000")} RRULE:${rule} ${more}`.trim();

/** An override that has the time of `series`. `day` is as "0315". */
export const inStep = (day: string, more = "") =>
  `${berlin("RECURRENCE-ID", `${day}T0900`)} ${berlin("DTSTART", `${day}T0900`)} ${berlin("DTEND", `${day}T1000`)} ${more}`.trim();

/** An organizer, and one guest with this answer. */
export const guest = (answer: string) =>
  `ORGANIZER:mailto:a@a.test ATTENDEE;PARTSTAT=ACCEPTED:mailto:a@a.test ATTENDEE;PARTSTAT=${answer}:mailto:b@a.test`;

/** Those of `guest`, by event. The organizer's must have stayed. */
export const answersOf = (object: Component) =>
  eventsOf(object).map((event) => {
    const [own, theirs] = event[1].filter(([name]) => name === "attendee").map(([, { partstat }]) => partstat);
    assert.equal(own, "ACCEPTED");
    return theirs;
  });
