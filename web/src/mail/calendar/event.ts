// What the page knows of an event, and how that is read from and written into a VEVENT.
import {
  childrenOf,
  type Component,
  parameterOf,
  propertiesOf,
  type Property,
  propertyOf,
  removeProperties,
  setValue,
  textOf,
} from "../dav/content_lines";
import { MINUTE, type When } from "./days";
import type { Rule } from "./rule";
import { durationOf, notationFor, readWhen } from "./times";
import { clockText } from "./zones";

export interface Attendee {
  name: string | null;
  /** In lower case. */
  email: string;
  /** PARTSTAT, in lower case. */
  status: string;
  isRoom: boolean;
  isOptional: boolean;
}

export interface Fields {
  title: string;
  location: string;
  description: string;
  when: When;
  /** A TZID or "UTC". It is empty for whole days and floating times. */
  zone: string;
  rule?: Rule;
  /** In minutes before the start. */
  reminders: number[];
  /** The name of a CSS colour (RFC 7986 §5.9). Without it, the event has its calendar's. */
  colour: string;
  isPrivate: boolean;
  isFree: boolean;
  isCancelled: boolean;
  organizer?: Attendee;
  attendees: Attendee[];
}

export type FieldName = keyof Fields;

export const TEXTS = ["title", "location", "description"] as const;

export const blankFields = (when: When, zone: string): Fields => ({
  title: "",
  location: "",
  description: "",
  when,
  zone,
  reminders: [],
  colour: "",
  isPrivate: false,
  isFree: when.isAllDay,
  isCancelled: false,
  attendees: [],
});

/** Apple's clients may name a principal, and give the address as a parameter. */
export const emailOf = (property: Property) =>
  (
    /^mailto:(.*)/i.exec(String(property[3]))?.[1] ??
    (parameterOf(property, "email") || String(property[3]))
  ).toLowerCase();

const attendeeOf = (property: Property): Attendee => ({
  name: parameterOf(property, "cn") || null,
  email: emailOf(property),
  status: parameterOf(property, "partstat").toLowerCase() || "needs-action",
  isRoom: /^(room|resource)$/i.test(parameterOf(property, "cutype")),
  isOptional: /^opt-participant$/i.test(parameterOf(property, "role")),
});

/** Undefined for an alarm that the page does not show, such as one by mail or at a fixed time. */
function minutesBefore(alarm: Component): number | undefined {
  const trigger = propertyOf(alarm, "trigger");
  const offset = durationOf(textOf(alarm, "trigger"));
  if (!trigger || offset === undefined || /^end$/i.test(parameterOf(trigger, "related"))) return undefined;
  return /^(display|audio)$/i.test(textOf(alarm, "action")) ? 0 - Math.round(offset / MINUTE) : undefined;
}

const remindersOf = (event: Component) =>
  [...new Set(childrenOf(event, "valarm").flatMap((alarm) => minutesBefore(alarm) ?? []))].sort((a, b) => a - b);

export const ruleOf = (event: Component) => propertyOf(event, "rrule")?.[3] as Rule | undefined;

export function readFields(calendar: Component, event: Component): Fields {
  const organizer = propertyOf(event, "organizer");
  return {
    title: textOf(event, "summary"),
    location: textOf(event, "location"),
    description: textOf(event, "description"),
    when: readWhen(calendar, event),
    zone: notationFor(calendar, event).zone,
    rule: ruleOf(event),
    reminders: remindersOf(event),
    colour: /^[a-z]+$/i.exec(textOf(event, "color"))?.[0].toLowerCase() ?? "",
    isPrivate: /^(private|confidential)$/i.test(textOf(event, "class")),
    isFree: /^transparent$/i.test(textOf(event, "transp")),
    isCancelled: /^cancelled$/i.test(textOf(event, "status")),
    organizer: organizer && attendeeOf(organizer),
    attendees: propertiesOf(event, "attendee").map(attendeeOf),
  };
}

/** The attendees who are asked for an answer. Without an organizer nobody is. */
export function guestsOf(event: Component): Property[] {
  const organizer = propertyOf(event, "organizer");
  return organizer ? propertiesOf(event, "attendee").filter((one) => emailOf(one) !== emailOf(organizer)) : [];
}

export function resetAnswer([, parameters]: Property): void {
  Object.assign(parameters, { partstat: "NEEDS-ACTION", rsvp: "TRUE" });
  delete parameters["schedule-status"];
}

/**
 * The user organizes an event once they add a guest to it. An imported one may list attendees and no organizer, and another
 * edit must not invite those.
 */
export function withOrganizer(before: Attendee[], fields: Fields, me: Attendee): Fields {
  const hasNewGuest = fields.attendees.some(({ email }) => !before.some((one) => one.email === email));
  if (fields.organizer || !hasNewGuest) return fields;
  return { ...fields, organizer: me, attendees: [me, ...fields.attendees.filter(({ email }) => email !== me.email)] };
}

/** The order of an object's keys does not count. */
const canonical = (value: unknown) =>
  JSON.stringify(value, (_, part: unknown) =>
    part && typeof part === "object" && !Array.isArray(part) ? Object.fromEntries(Object.entries(part).sort()) : part,
  );

export const isSame = (a: unknown, b: unknown) => canonical(a) === canonical(b);

export const changedFields = (before: Fields, after: Fields) =>
  (Object.keys({ ...before, ...after }) as FieldName[]).filter((name) => !isSame(before[name], after[name]));

export const picked = (fields: Fields, names: readonly FieldName[]): Partial<Fields> =>
  Object.fromEntries(names.map((name) => [name, fields[name]]));

/** The fields that two edits have changed in different ways. Lists are merged by their members, and never conflict. */
export const conflictsOf = (before: Fields, ours: Fields, theirs: Fields) =>
  changedFields(before, ours).filter(
    (name) =>
      !["attendees", "organizer", "reminders", "zone"].includes(name) &&
      !isSame(theirs[name], before[name]) &&
      !isSame(theirs[name], ours[name]),
  );

const personProperty = (name: string, person: Attendee): Property => [
  name,
  person.name ? { cn: person.name.replace(/\p{Cc}/gu, " ") } : {},
  "cal-address",
  `mailto:${person.email}`,
];

function writeAttendees(event: Component, before: Attendee[], after: Attendee[]): void {
  const removed = before.filter(({ email }) => !after.some((one) => one.email === email)).map(({ email }) => email);
  event[1] = event[1].filter((property) => property[0] !== "attendee" || !removed.includes(emailOf(property)));
  for (const attendee of after) {
    const old = before.find(({ email }) => email === attendee.email);
    let property = propertiesOf(event, "attendee").find((one) => emailOf(one) === attendee.email);
    if (!property && !old) {
      property = personProperty("attendee", attendee);
      if (attendee.isRoom) property[1].cutype = "ROOM";
      if (attendee.status === "needs-action") property[1].rsvp = "TRUE";
      event[1].push(property);
    }
    if (!property) continue;
    if (attendee.status !== old?.status) property[1].partstat = attendee.status.toUpperCase();
    if (attendee.isOptional !== old?.isOptional)
      property[1].role = `${attendee.isOptional ? "OPT" : "REQ"}-PARTICIPANT`;
  }
}

function writeReminders(event: Component, before: number[], after: number[]): void {
  const removed: unknown[] = before.filter((minutes) => !after.includes(minutes));
  event[2] = event[2].filter((child) => child[0] !== "valarm" || !removed.includes(minutesBefore(child)));
  for (const minutes of new Set(after)) {
    if (before.includes(minutes) || remindersOf(event).includes(minutes)) continue;
    const trigger: Property = ["trigger", {}, "duration", `${minutes > 0 ? "-" : ""}PT${Math.abs(minutes)}M`];
    event[2].push([
      "valarm",
      [["action", {}, "text", "DISPLAY"], ["description", {}, "text", "Reminder"], trigger],
      [],
    ]);
  }
}

/** `twins` are the properties in which other clients keep the same text, and which they would go on showing. */
function writeText(event: Component, name: string, text: string, ...twins: string[]): void {
  setValue(event, name, text.replace(/\r\n?/g, "\n").replace(/[^\P{Cc}\n\t]/gu, ""));
  delete propertyOf(event, name)?.[1].altrep;
  removeProperties(event, ...twins);
}

/** Writes only what differs, and neither times nor the rule. All else in the event stays as it is. */
export function writeChanges(event: Component, before: Fields, after: Fields): void {
  if (after.title !== before.title) writeText(event, "summary", after.title);
  if (after.location !== before.location) writeText(event, "location", after.location, "x-apple-structured-location");
  if (after.description !== before.description) writeText(event, "description", after.description, "x-alt-desc");
  if (after.colour !== before.colour) setValue(event, "color", after.colour);
  if (after.isPrivate !== before.isPrivate) setValue(event, "class", after.isPrivate ? "PRIVATE" : "PUBLIC");
  if (after.isFree !== before.isFree) setValue(event, "transp", after.isFree ? "TRANSPARENT" : "OPAQUE");
  if (after.organizer && !propertyOf(event, "organizer")) event[1].push(personProperty("organizer", after.organizer));
  writeAttendees(event, before.attendees, after.attendees);
  writeReminders(event, before.reminders, after.reminders);
  stamp(event);
}

export function stamp(event: Component): void {
  const now = `${clockText(Date.now())}Z`;
  setValue(event, "dtstamp", now, "date-time");
  if (propertyOf(event, "last-modified")) setValue(event, "last-modified", now, "date-time");
}

export const sequenceOf = (event: Component) => Number(textOf(event, "sequence"));

/** RFC 5546 §2.1.4: attendees take a change of the time only with a higher SEQUENCE. */
export function raiseSequence(event: Component, above = sequenceOf(event)): void {
  setValue(event, "sequence", above + 1, "integer");
  stamp(event);
}

/**
 * Equal for two versions of an object that differ only in what the server changes when it schedules: the answers of
 * others, time stamps, its own notes, and the organizer of a meeting in another's calendar.
 */
export function essenceOf([name, properties, children]: Component): string {
  const isKept = ([its]: [string, ...unknown[]]) => !its.startsWith("x-posthorn-");
  const lines = properties
    .filter(isKept)
    .filter(([its]) => !["dtstamp", "last-modified", "sequence", "request-status", "organizer"].includes(its))
    .map((one) => {
      const parameters = Object.fromEntries(Object.entries(one[1]).filter(isKept));
      return canonical(one[2] === "cal-address" ? [one[0], emailOf(one)] : [one[0], parameters, ...one.slice(2)]);
    });
  return `${name}(${[...lines, ...children.map(essenceOf)].sort().join()})`;
}
