// Edits of a calendar object, which is a single event, or a series with the events that override its instances. These
// functions return new objects, and make no request.
import { childrenOf, type Component, propertiesOf, propertyOf, removeProperties, setValue } from "../dav/content_lines";
import { DAY, dayAfter, daysBetween, type Period, type When } from "./days";
import {
  blankFields,
  changedFields,
  type Fields,
  guestsOf,
  isSame,
  picked,
  raiseSequence,
  readFields,
  resetAnswer,
  ruleOf,
  TEXTS,
  writeChanges,
} from "./event";
import { daysOf, firstDayOf, isSamePattern, isSimple, movedDay, movedRule, type Rule, tidy } from "./rule";
import {
  clockOfValue,
  instantOf,
  instantsOf,
  type Notation,
  notationFor,
  readWhen,
  setTime,
  timeProperty,
  writeWhen,
  zoneOf,
} from "./times";
import { browserZone, clockText, LOCAL } from "./zones";

export type Scope = "this" | "following" | "all";

export interface Edit {
  /** What the user saw. */
  before: Fields;
  after: Fields;
}

/** The series cannot follow its event to another day, because its rule is not a simple one. */
export class ImmovableSeries extends Error {}

/** The series would end before its first date. */
export class EmptySeries extends Error {}

export const eventsOf = (calendar: Component) => childrenOf(calendar, "vevent");
export const masterOf = (calendar: Component) => eventsOf(calendar).find((one) => !propertyOf(one, "recurrence-id"));
export const recurrenceIdOf = (calendar: Component, event: Component) => instantOf(calendar, event, "recurrence-id");

export const overridesOf = (calendar: Component) =>
  eventsOf(calendar).flatMap((event) => {
    const id = recurrenceIdOf(calendar, event);
    return id === undefined ? [] : [{ id, event }];
  });

export function dropOverrides(calendar: Component, isDropped: (id: number) => boolean): void {
  const dropped = overridesOf(calendar).flatMap(({ id, event }) => (isDropped(id) ? [event] : []));
  calendar[2] = calendar[2].filter((child) => !dropped.includes(child));
}

/** The same length at another start. */
export const startingAt = (when: When, start: number): When => ({
  ...when,
  start,
  end: when.isAllDay ? dayAfter(start, daysBetween(when.start, when.end)) : start + when.end - when.start,
});

/** The event that describes an instance, or the single event if there is no `id`. */
const eventAt = (calendar: Component, id: number | undefined) =>
  overridesOf(calendar).find((one) => one.id === id)?.event ?? masterOf(calendar);

/** With the rule of its series. Undefined if the object has no such event. */
export function fieldsAt(calendar: Component, id: number | undefined): Fields | undefined {
  const [event, master] = [eventAt(calendar, id), masterOf(calendar)];
  if (!event) return undefined;
  const fields = { ...readFields(calendar, event), rule: master && ruleOf(master) };
  return event === master && id !== undefined ? { ...fields, when: startingAt(fields.when, id) } : fields;
}

function notationAfter(calendar: Component, event: Component, { before, after }: Edit): Notation {
  const old = notationFor(calendar, event);
  if (after.when.isAllDay) return { isDate: true, zone: "" };
  const isChosen = old.isDate || after.zone !== before.zone || (!before.rule && after.rule);
  return isChosen ? { isDate: false, zone: after.zone || browserZone() } : old;
}

/** RFC 5545 §3.3.10: UNTIL is a date, floating or in UTC, as DTSTART demands. */
export function untilText(instant: number, { isDate, zone }: Notation): string {
  return zone ? `${clockText(instant)}Z` : clockText(LOCAL.clockOf(instant)).slice(0, isDate ? 10 : undefined);
}

/** The last moment at which an instance may start. A date stands for all of that day in the series' zone. */
export function untilOf(calendar: Component, until: string, notation: Notation): number {
  const clock = clockOfValue(until);
  if (until.endsWith("Z")) return clock;
  return zoneOf(calendar, notation).instantOf(until.includes("T") ? clock : clock + DAY - 1000);
}

export function writeRule(calendar: Component, event: Component, rule: Rule | undefined): void {
  const notation = notationFor(calendar, event);
  const until = rule?.until && untilText(untilOf(calendar, rule.until, notation), notation);
  setValue(event, "rrule", rule && tidy({ ...rule, until }), "recur");
}

function checkEnd(calendar: Component, master: Component): void {
  const until = ruleOf(master)?.until;
  if (until && untilOf(calendar, until, notationFor(calendar, master)) < readWhen(calendar, master).start)
    throw new EmptySeries();
}

/** The instances of the rule that start in the period, also excluded ones. Undefined if `daysOf` cannot tell. */
export function startsByRule(calendar: Component, master: Component, { start, end }: Period): number[] | undefined {
  const [rule, notation] = [ruleOf(master), notationFor(calendar, master)];
  const zone = zoneOf(calendar, notation);
  const first = zone.clockOf(readWhen(calendar, master).start);
  const last = Math.min(end - 1, rule?.until ? untilOf(calendar, rule.until, notation) : Infinity);
  return (rule && daysOf(rule, first, zone.clockOf(start), zone.clockOf(last)))
    ?.map((day) => zone.instantOf(day + timeOfDay(first)))
    .filter((its) => its >= start && its <= last);
}

export const datesOf = (calendar: Component, master: Component, name: string) =>
  propertiesOf(master, name).flatMap((one) => instantsOf(calendar, one));

/** The instances that RDATE adds. Some programs repeat DTSTART there. */
export const addedDatesOf = (calendar: Component, master: Component) =>
  datesOf(calendar, master, "rdate").filter((its) => its !== instantOf(calendar, master, "dtstart"));

/** Replaces each EXDATE and RDATE, or drops it if `map` gives undefined. */
export function mapDates(calendar: Component, master: Component, map: (instant: number) => number | undefined): void {
  const notation = notationFor(calendar, master);
  master[1] = master[1].flatMap((property) => {
    if (!["exdate", "rdate"].includes(property[0])) return [property];
    const [old, isDate] = [instantsOf(calendar, property), property[2] === "date"];
    const mapped = old.flatMap((instant) => map(instant) ?? []);
    if (isSame(old, mapped) && isDate === notation.isDate) return [property];
    return mapped.map((instant) => timeProperty(calendar, property[0], instant, notation));
  });
}

export function newObject(fields: Fields): Component {
  const event: Component = ["vevent", [["uid", {}, "text", crypto.randomUUID()]], []];
  const calendar: Component = ["vcalendar", [], [event]];
  setValue(calendar, "version", "2.0");
  setValue(calendar, "prodid", "-//Posthorn//Webmail//EN");
  const edit = { before: { ...blankFields(fields.when, ""), isFree: false }, after: fields };
  writeChanges(event, edit.before, fields);
  writeFirstInstance(calendar, event, edit);
  checkEnd(calendar, event);
  return calendar;
}

/** DTSTART counts as an instance, so it moves to the first day that the rule has. */
function writeFirstInstance(calendar: Component, event: Component, edit: Edit): void {
  const { when, rule } = edit.after;
  const notation = notationAfter(calendar, event, edit);
  const zone = zoneOf(calendar, notation);
  const clock = zone.clockOf(when.start);
  const start = rule ? zone.instantOf(firstDayOf(rule, clock) + timeOfDay(clock)) : when.start;
  writeWhen(calendar, event, startingAt(when, start), notation);
  writeRule(calendar, event, rule);
}

export const timeOfDay = (clock: number) => ((clock % DAY) + DAY) % DAY;
export const changesTime = ({ before, after }: Edit) => !isSame([before.when, before.zone], [after.when, after.zone]);
export const changesRule = ({ before, after }: Edit) => !isSame(before.rule, after.rule);

/** An edit of nothing but the end, or one that ends the series before the edited date, has no "following" dates. */
export function isForAll(edit: Edit): boolean {
  const { before, after } = edit;
  if (!changesRule(edit)) return false;
  const notation = { isDate: after.when.isAllDay, zone: after.when.isAllDay ? "" : after.zone };
  if (after.rule?.until && untilOf(["vcalendar", [], []], after.rule.until, notation) < after.when.start) return true;
  return isSamePattern(before.rule, after.rule) && changedFields(before, after).length === 1;
}

/** The event of one instance alone, which it adds to `calendar` if need be. */
export function overrideAt(calendar: Component, id: number): Component | undefined {
  const found = eventAt(calendar, id);
  if (!found || found !== masterOf(calendar)) return found;
  const [event, notation] = [structuredClone(found), notationFor(calendar, found)];
  removeProperties(event, "rrule", "rdate", "exrule", "exdate");
  writeWhen(calendar, event, startingAt(readWhen(calendar, event), id), notation);
  setTime(calendar, event, "recurrence-id", id, notation);
  calendar[2].push(event);
  return event;
}

/** An answer was given for a time, so the events to which `change` gives another one lose theirs. */
function reschedule(calendar: Component, change: () => void): void {
  const times = new Map(eventsOf(calendar).map((event) => [event, readWhen(calendar, event)]));
  change();
  for (const event of eventsOf(calendar))
    if (!isSame(times.get(event), readWhen(calendar, event))) guestsOf(event).forEach(resetAnswer);
}

/** Changes one instance of a series. */
export function editInstance(original: Component, id: number, edit: Edit): Component {
  const calendar = structuredClone(original);
  const event = overrideAt(calendar, id);
  if (!event) return calendar;
  writeChanges(event, edit.before, edit.after);
  if (changesTime(edit)) {
    reschedule(calendar, () => writeWhen(calendar, event, edit.after.when, notationAfter(calendar, event, edit)));
    raiseSequence(event);
  }
  return calendar;
}

/** A date keeps these where it differs from its series. Not so `isPrivate`, which must hide all dates. */
const OWN_FIELDS = [...TEXTS, "colour", "isFree"] as const;

/** Writes into the series, into the edited date `id`, and into what the other dates from `firstId` on share with the series. */
function writeShared(calendar: Component, id: number | undefined, { before, after }: Edit, firstId: number): void {
  const master = masterOf(calendar);
  const usual = master && readFields(calendar, master);
  if (master) writeChanges(master, before, after);
  for (const override of overridesOf(calendar).filter((one) => one.id >= firstId)) {
    const own = readFields(calendar, override.event);
    const kept = override.id === id ? [] : OWN_FIELDS.filter((name) => usual && own[name] !== usual[name]);
    writeChanges(override.event, before, { ...after, ...picked(before, kept) });
  }
}

/** Changes a single event, or all of a series by way of its instance `id`. Overrides before `firstId` keep their fields. */
export function editAll(original: Component, id: number | undefined, edit: Edit, firstId = -Infinity): Component {
  const calendar = structuredClone(original);
  const master = masterOf(calendar);
  writeShared(calendar, id, edit, firstId);
  if (!master || !(changesTime(edit) || changesRule(edit))) return calendar;
  // Another client may have moved the event while the user changed only the rule, or the other way round.
  const now = fieldsAt(calendar, id) ?? edit.before;
  const when = changesTime(edit) ? edit.after.when : now.when;
  const after = { ...edit.after, when, rule: changesRule(edit) ? edit.after.rule : now.rule };
  const rebased = { before: { ...edit.before, when: now.when, rule: now.rule }, after };
  const write = () => {
    if (id !== undefined && (after.rule || !changesRule(edit))) return moveSeries(calendar, master, id, rebased);
    // The one event that is left is the date that the user has edited.
    writeChanges(master, { ...now, ...picked(readFields(calendar, master), OWN_FIELDS) }, now);
    dropOverrides(calendar, () => true);
    removeProperties(master, "rdate", "exrule", "exdate");
    writeFirstInstance(calendar, master, rebased);
  };
  // Another pattern may shift DTSTART, although the dates that remain have their times still.
  if (changesTime(edit)) reschedule(calendar, write);
  else write();
  if (changesRule(edit)) checkEnd(calendar, master);
  for (const event of eventsOf(calendar)) raiseSequence(event);
  return calendar;
}

/** Tells how the dates of a series follow the edit of its instance `id`, and the rule that they then have. */
function movementOf(calendar: Component, master: Component, id: number, edit: Edit) {
  const { before, after } = edit;
  const notation = notationAfter(calendar, master, edit);
  const [oldZone, newZone] = [zoneOf(calendar, notationFor(calendar, master)), zoneOf(calendar, notation)];
  const hasNewStart = after.when.start !== before.when.start || after.when.isAllDay !== before.when.isAllDay;
  const from = oldZone.clockOf(id);
  const shown = newZone.clockOf(hasNewStart ? after.when.start : id);
  // An instance that was moved alone must not take its series to its own day.
  const days = hasNewStart ? Math.floor(shown / DAY) - Math.floor(oldZone.clockOf(before.when.start) / DAY) : 0;
  const to = hasNewStart ? from - timeOfDay(from) + days * DAY + timeOfDay(shown) : shown;
  let rule = after.rule;
  const added = addedDatesOf(calendar, master);
  if (rule && !changesRule(edit)) {
    // The dates of a monthly or yearly series all go to the rule's new day, which is wrong for an RDATE.
    const losesDates = added.length > 0 && ["MONTHLY", "YEARLY"].includes(rule.freq);
    if (days !== 0 && (!isSimple(rule) || losesDates)) throw new ImmovableSeries();
    if (isSimple(rule)) rule = movedRule(rule, from, to);
  }
  // An RDATE may have another time of day than the series, and keeps its distance from that.
  const usual = timeOfDay(oldZone.clockOf(readWhen(calendar, master).start));
  const distanceOf = (instant: number) =>
    added.includes(instant) && !notation.isDate ? timeOfDay(oldZone.clockOf(instant)) - usual : 0;
  const clockOf = (instant: number) =>
    movedDay(rule, from, to, oldZone.clockOf(instant)) + timeOfDay(to) + distanceOf(instant) - distanceOf(id);
  return { notation, rule, to, clockOf, newZone, move: (instant: number) => newZone.instantOf(clockOf(instant)) };
}

function moveSeries(calendar: Component, master: Component, id: number, edit: Edit): void {
  const { before, after } = edit;
  const oldNotation = notationFor(calendar, master);
  const { notation, rule, to, clockOf, newZone, move } = movementOf(calendar, master, id, edit);
  const old = readWhen(calendar, master);
  const lengthOf = (when: When) => [when.isAllDay, startingAt(when, 0).end];
  const shape = isSame(lengthOf(before.when), lengthOf(after.when)) ? old : after.when;
  const followed = before.rule && movedRule(before.rule, zoneOf(calendar, oldNotation).clockOf(id), to);
  const hasNewPattern = changesRule(edit) && !isSamePattern(rule, followed);
  const hasNewEnd = changesRule(edit) && rule?.until !== before.rule?.until;
  let until = rule?.until ? untilOf(calendar, rule.until, notation) : undefined;
  if (until && rule?.until && (rule.until.includes("T") || !changesRule(edit))) {
    // The last instance must stay the last, so the end moves by as much as an instance at that time would. A rule that the
    // user has set keeps the last day that they saw in it.
    const oldZone = zoneOf(calendar, oldNotation);
    const last = oldZone.clockOf(untilOf(calendar, rule.until, oldNotation));
    const lastStart = last - timeOfDay(last - oldZone.clockOf(old.start));
    const shown = hasNewEnd ? newZone.clockOf(until) : lastStart;
    until = changesRule(edit)
      ? newZone.instantOf(shown - timeOfDay(shown) + timeOfDay(clockOf(old.start)))
      : move(oldZone.instantOf(lastStart));
  }
  const isBeyondEnd = (instant: number) => instant > (until ?? Infinity);

  for (const override of overridesOf(calendar)) {
    const own = readWhen(calendar, override.event);
    const isInStep = isSame(own, startingAt(old, override.id));
    const when = override.id === id ? after.when : isInStep && startingAt(shape, move(override.id));
    if (when) writeWhen(calendar, override.event, when, notation);
    setTime(calendar, override.event, "recurrence-id", move(override.id), notation);
  }
  const first = rule && hasNewPattern ? firstDayOf(rule, clockOf(old.start)) + timeOfDay(to) : clockOf(old.start);
  writeWhen(calendar, master, startingAt(shape, newZone.instantOf(first)), notation);
  mapDates(calendar, master, (its) => (hasNewEnd && isBeyondEnd(move(its)) ? undefined : move(its)));
  writeRule(calendar, master, rule && { ...rule, until: until ? untilText(until, notation) : undefined });
  if (changesRule(edit)) dropStrayOverrides(calendar, master, (its) => hasNewPattern || isBeyondEnd(its));
}

/** Drops the overrides of dates that the series no longer has. `isStray` decides if its rule is not simple. */
function dropStrayOverrides(calendar: Component, master: Component, isStray: (id: number) => boolean): void {
  const ids = overridesOf(calendar).map(({ id }) => id);
  if (ids.length === 0) return;
  const starts = startsByRule(calendar, master, { start: Math.min(...ids), end: Math.max(...ids) + 1 });
  const added = addedDatesOf(calendar, master);
  dropOverrides(calendar, (id) => !added.includes(id) && (starts ? !starts.includes(id) : isStray(id)));
}

/** Undefined if no event is left. An attendee must not raise SEQUENCE (RFC 6638 §3.2.2.1). */
export function removeInstance(original: Component, id: number, isOrganizer: boolean): Component | undefined {
  const calendar = structuredClone(original);
  const master = masterOf(calendar);
  dropOverrides(calendar, (its) => its === id);
  master?.[1].push(timeProperty(calendar, "exdate", id, notationFor(calendar, master)));
  if (master && isOrganizer) raiseSequence(master);
  return eventsOf(calendar).length > 0 ? calendar : undefined;
}
