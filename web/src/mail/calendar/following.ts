// Edits of "this and following" instances of a series. These functions return new objects, and make no request.
import { type Component, setValue, stringify } from "../dav/content_lines";
import { type Fields, guestsOf, raiseSequence, resetAnswer, ruleOf } from "./event";
import { isSamePattern } from "./rule";
import {
  addedDatesOf,
  datesOf,
  dropOverrides,
  type Edit,
  editAll,
  eventsOf,
  fieldsAt,
  mapDates,
  masterOf,
  overrideAt,
  overridesOf,
  startingAt,
  startsByRule,
  timeOfDay,
  untilOf,
  untilText,
  writeRule,
} from "./series";
import { notationFor, readWhen, timeProperty, writeWhen, zoneOf } from "./times";

/** The instances before `id`, also excluded ones. `earlierIds` are those that the server has found. */
function instancesBefore(calendar: Component, master: Component, id: number, earlierIds: number[]) {
  const overridden = overridesOf(calendar).map((one) => one.id);
  const all = [...new Set([...earlierIds, ...datesOf(calendar, master, "exdate"), ...overridden])].filter(
    (its) => its < id,
  );
  const added = addedDatesOf(calendar, master);
  return { all, byRule: all.filter((its) => !added.includes(its)), isAdded: added.includes(id) };
}

/** The UNTIL of a series that ends before `id`. Clients name its day as the last one, so it is not that of `id`. */
function lastStartBefore(calendar: Component, master: Component, id: number, isAdded: boolean): number {
  const last = startsByRule(calendar, master, { start: readWhen(calendar, master).start, end: id })?.at(-1);
  if (last !== undefined) return last;
  const zone = zoneOf(calendar, notationFor(calendar, master));
  const mayShareDay = isAdded || Object.keys(ruleOf(master) ?? {}).some((name) => /^by(hour|minute|second)/.test(name));
  return (mayShareDay ? id : zone.instantOf(zone.clockOf(id) - timeOfDay(zone.clockOf(id)))) - 1000;
}

/** The series without the instances from `id` on. */
export function endBefore(original: Component, id: number, earlierIds: number[]): Component {
  const calendar = structuredClone(original);
  const master = masterOf(calendar);
  dropOverrides(calendar, (its) => its >= id);
  if (!master) return calendar;
  const [rule, notation] = [ruleOf(master), notationFor(calendar, master)];
  const { byRule, isAdded } = instancesBefore(calendar, master, id, earlierIds);
  // The rule may have ended before an RDATE, and a later end would give it more instances.
  const hasEnded = rule?.until
    ? untilOf(calendar, rule.until, notation) < id
    : byRule.length >= (rule?.count ?? Infinity);
  mapDates(calendar, master, (instant) => (instant < id ? instant : undefined));
  if (rule && !(isAdded && hasEnded)) {
    const until = untilText(lastStartBefore(calendar, master, id, isAdded), notation);
    writeRule(calendar, master, { ...rule, count: undefined, until });
  }
  raiseSequence(master);
  return calendar;
}

/**
 * A rule takes its day and time from DTSTART, which an RDATE would therefore shift. For an RDATE, a series that keeps its
 * pattern starts with the rule's last instance before it, and excludes that.
 */
function startWith(calendar: Component, master: Component, id: number, earlierIds: number[], keepsPattern: boolean) {
  const [rule, old, notation] = [ruleOf(master), readWhen(calendar, master), notationFor(calendar, master)];
  const { all, byRule, isAdded } = instancesBefore(calendar, master, id, earlierIds);
  const start =
    rule && isAdded && keepsPattern ? Math.max(old.start, ...byRule.filter((its) => earlierIds.includes(its))) : id;
  if (rule?.count) rule.count = Math.max(1, rule.count - byRule.filter((its) => its < start).length);
  writeWhen(calendar, master, startingAt(old, start), notation);
  mapDates(calendar, master, (instant) => (instant >= id ? instant : undefined));
  for (const its of new Set([start, ...all]))
    if (its >= start && its < id) master[1].push(timeProperty(calendar, "exdate", its, notation));
}

/** A new series with the instances from `id` on. */
function continueFrom(original: Component, id: number, earlierIds: number[], keepsPattern: boolean): Component {
  const calendar = structuredClone(original);
  const master = masterOf(calendar);
  if (master) startWith(calendar, master, id, earlierIds, keepsPattern);
  dropOverrides(calendar, (its) => its < id);
  const uid = crypto.randomUUID();
  for (const event of eventsOf(calendar)) {
    setValue(event, "uid", uid);
    // The answers were given for the old series.
    guestsOf(event).forEach(resetAnswer);
  }
  return calendar;
}

/** The changed instances from `id` on, as a new series. A COUNT that the user has left alone goes on counting. */
export function editFollowing(
  original: Component,
  id: number,
  earlierIds: number[],
  { before, after }: Edit,
): Component {
  const keepsPattern = isSamePattern(before.rule, after.rule);
  const rest = continueFrom(original, id, earlierIds, keepsPattern);
  const count = fieldsAt(rest, id)?.rule?.count;
  const continued = (fields: Fields) =>
    fields.rule?.count && fields.rule.count === before.rule?.count
      ? { ...fields, rule: { ...fields.rule, count } }
      : fields;
  return editAll(rest, id, { before: continued(before), after: continued(after) });
}

/** Each invitation carries all overrides. */
const OVERRIDES_MAX = 100;
const OVERRIDDEN_CHARACTERS_MAX = 250_000;

/**
 * Edits the instances from `id` on without a split, if no date moves: the earlier ones keep their fields as overrides. The
 * series keeps its UID, and so its answers. Undefined if the earlier instances are too many, or not known.
 */
export function editInPlace(original: Component, id: number, earlierIds: number[], edit: Edit): Component | undefined {
  const earlier = earlierIds.filter((its) => its < id);
  if (earlierIds.length === 0 || earlier.length > OVERRIDES_MAX) return undefined;
  const calendar = structuredClone(original);
  for (const its of earlier) overrideAt(calendar, its);
  return stringify(calendar).length > OVERRIDDEN_CHARACTERS_MAX ? undefined : editAll(calendar, id, edit, id);
}
