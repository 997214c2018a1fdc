// Stores edits. Each is applied to the object as the server has it at that moment, and written only if that is still so.
// Two edits of different fields are therefore both kept, and two of the same field end in a Conflict.
import { get, isRefusal, put, remove } from "../dav/client";
import { type Component, parse, stringify, textOf } from "../dav/content_lines";
import { DAY } from "./days";
import { conflictsOf, essenceOf, type FieldName, type Fields, picked, TEXTS } from "./event";
import { editFollowing, editInPlace, endBefore } from "./following";
import { droppedDates, isShortened, nextUidOf, setNextUid, shiftOf } from "./meanwhile";
import { isSamePattern } from "./rule";
import {
  addedDatesOf,
  changesRule,
  changesTime,
  type Edit,
  editAll,
  editInstance,
  eventsOf,
  fieldsAt,
  isForAll,
  masterOf,
  newObject,
  removeInstance,
  type Scope,
} from "./series";
import type { fetchInstances, Occurrence } from "./server";
import { instantOf } from "./times";
import { forceReply, restored } from "./undo";

const ATTEMPTS_MAX = 5;
const CONTINUATIONS_MAX = 10;
/** So far from where it should have gone, a date of a moved series is looked for. */
const SOUGHT_DAYS = 31;

/** Somebody else has changed these fields. Without `theirs`, the event is gone, or its series has been moved. */
export class Conflict extends Error {
  constructor(
    readonly names: FieldName[] = [],
    readonly theirs?: Fields,
  ) {
    super(theirs && JSON.stringify(picked(theirs, names)));
  }
}

/** The object no longer has the occurrence. Without a `successor`, that was deleted. */
export class Missing extends Conflict {
  constructor(readonly successor?: Stored) {
    super();
  }
}

/** An edit would do what its user may not expect. Each kind has the text "calendar.warning.KIND". */
export class Warning extends Error {
  constructor(
    readonly kind: "shortened" | "drops_dates" | "asks_again",
    readonly events: Fields[] = [],
  ) {
    super(JSON.stringify([kind, events.map((one) => picked(one, ["when", "rule", ...TEXTS]))]));
  }
}

/** An occurrence with its zone and its rule, and the object that it was read from. */
export interface Stored {
  occurrence: Occurrence;
  object: Component;
}

/** An object that does not exist is undefined. */
export interface Write {
  href: string;
  from?: Component;
  to?: Component;
  /** That of `from`. */
  etag?: string;
  /** Whether the server has sent mail for it. Undefined for a deletion, and unless a response to the write has come. */
  hasSent?: boolean;
}

export const newHref = (calendar: string, name: string = crypto.randomUUID()) =>
  `${calendar}${encodeURIComponent(name)}.ics`;

const uidOf = (object: Component) => textOf(eventsOf(object)[0] ?? object, "uid");

async function read(href: string): Promise<{ object?: Component; etag?: string }> {
  const version = await get(href);
  return { object: version && parse(version.text), etag: version?.etag };
}

const isAlike = (a: Component | undefined, b: Component | undefined) => (a && essenceOf(a)) === (b && essenceOf(b));

async function writeOne(write: Write): Promise<void> {
  const { href, from, to, etag } = write;
  try {
    if (to) write.hasSent = await put(href, "text/calendar", stringify(to), etag);
    else await remove(href, etag);
  } catch (error) {
    // The response to an earlier attempt may have been lost. An answer looks alike before and after, and is just repeated.
    if (!isRefusal(error, "changed") || isAlike(from, to) || !isAlike((await read(href)).object, to)) throw error;
  }
}

/** Makes all the writes or none. */
async function writeAll(writes: Write[]): Promise<Write[]> {
  for (const [index, write] of writes.entries()) {
    try {
      await writeOne(write);
    } catch (error) {
      await undoWrites(writes.slice(0, index));
      throw error;
    }
  }
  return writes;
}

/** Plans again whenever another client was faster. */
async function persist(plan: () => Promise<Write[]>): Promise<Write[]> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await writeAll(await plan());
    } catch (error) {
      if (!isRefusal(error, "changed")) throw error;
      if (attempt === ATTEMPTS_MAX) throw new Conflict();
    }
  }
}

/** Throws a Conflict if somebody has changed one of the objects since, other than by answering. */
export async function undoWrites(writes: Write[], isOrganizer = true): Promise<void> {
  if (writes.length === 0) return;
  const invert = async ({ href, from, to }: Write): Promise<Write> => {
    const { object, etag } = await read(href);
    if (!isAlike(object, to)) throw new Conflict();
    return { href, from: object, to: from && restored(from, object, isOrganizer), etag };
  };
  await persist(() => Promise.all([...writes].reverse().map(invert)));
}

export const createEvent = (href: string, fields: Fields) => writeAll([{ href, to: newObject(fields) }]);

/** The occurrence as it is stored now. */
export async function loadEvent(occurrence: Occurrence): Promise<Stored> {
  const { object, etag = "" } = await read(occurrence.href);
  const fields = object && fieldsAt(object, occurrence.recurrenceId);
  if (!fields) throw new Conflict();
  // The server knows more zones than the browser, so its times are preferred.
  const when = etag === occurrence.etag ? occurrence.when : fields.when;
  return { occurrence: { ...occurrence, ...fields, etag, when }, object };
}

export interface Target {
  occurrence: Occurrence;
  scope: Scope;
  /** Asks the server for the instances of a series. */
  expand: typeof fetchInstances;
  /** The object as an editor has loaded it. Without it, no Warning is raised, and no successor sought. */
  seen?: Component;
  /** The messages of the Conflicts and Warnings after which the user has saved again. */
  overruled?: string[];
  /** The edit is an answer that the calendar has already. It is sent again. */
  repeatsAnswer?: boolean;
}

function raise({ overruled }: Target, objection: Conflict | Warning): void {
  if (!overruled?.includes(objection.message)) throw objection;
}

/** The series that have been split off `object` since it was seen, in their order. */
async function continuationsOf({ occurrence, seen }: Target, object: Component) {
  const found: { href: string; from: Component; etag?: string }[] = [];
  let uid = nextUidOf(object);
  while (seen && uid && uid !== nextUidOf(seen) && found.length < CONTINUATIONS_MAX) {
    const href = newHref(occurrence.calendar, uid);
    const { object: from, etag } = await read(href);
    // The link in an invitation is a stranger's, and must not lead to another of the user's events.
    if (!from || fieldsAt(from, undefined)?.organizer?.email !== fieldsAt(object, undefined)?.organizer?.email) break;
    if (uidOf(from) !== uid || uid === uidOf(object) || found.some((one) => one.href === href)) break;
    found.push({ href, from, etag });
    uid = nextUidOf(from);
  }
  return found;
}

/** The date that has taken the place of the occurrence, since its series was moved or split. */
async function findSuccessor(target: Target, object: Component): Promise<Stored | undefined> {
  const { occurrence, seen, expand } = target;
  const shift = seen && shiftOf(seen, object);
  const later = (await continuationsOf(target, object)).map(({ href }) => href);
  const hrefs = shift === undefined ? later : [occurrence.href, ...later];
  const near = (occurrence.recurrenceId ?? occurrence.when.start) + (shift ?? 0);
  const distanceOf = (one: Occurrence) => Math.abs((one.recurrenceId ?? one.when.start) - near);
  const around = { start: near - SOUGHT_DAYS * DAY, end: near + SOUGHT_DAYS * DAY };
  const [nearest] = (await expand(occurrence.calendar, hrefs, around)).sort((a, b) => distanceOf(a) - distanceOf(b));
  return nearest && loadEvent(nearest);
}

/**
 * Reads the object. With `needsDate` it makes sure that this still has the occurrence. "following" from the first instance
 * is "all".
 */
async function open(target: Target, needsDate = true) {
  const { occurrence, scope, expand } = target;
  const { calendar, href, recurrenceId: id } = occurrence;
  const { object, etag } = await read(href);
  const theirs = object && fieldsAt(object, id);
  if (!object || !theirs) throw new Missing();
  const isUnchanged = etag === occurrence.etag;
  const hasDate = async () =>
    id === undefined
      ? !theirs.rule || !!occurrence.rule
      : isUnchanged ||
        !needsDate ||
        (await expand(calendar, [href], theirs.when)).some((one) => one.recurrenceId === id);
  if (!(await hasDate())) throw new Missing(await findSuccessor(target, object));
  const master = masterOf(object);
  const start = (master && instantOf(object, master, "dtstart")) ?? Infinity;
  /** Only COUNT and an RDATE always need them, and another series may have more than a response can hold. */
  const findEarlierIds = async (isWanted = false) => {
    if (id === undefined || !master) return [];
    const isNeeded = isWanted || (theirs.rule && (theirs.rule.count || addedDatesOf(object, master).includes(id)));
    return (isNeeded ? await expand(calendar, [href], { start, end: id }) : []).flatMap(
      (one) => one.recurrenceId ?? [],
    );
  };
  const opened = { href, object, etag, id, theirs, isUnchanged, findEarlierIds };
  if (id === undefined) return { ...opened, scope: "all" };
  return { ...opened, scope: !master ? "this" : scope === "following" && start >= id ? "all" : scope };
}

type Opened = Awaited<ReturnType<typeof open>>;

export const saveEdit = (target: Target, edit: Edit) =>
  persist(async () => {
    const { seen } = target;
    const scope = isForAll(edit) ? "all" : target.scope;
    const keepsDates = !changesTime(edit) && !changesRule(edit);
    const opened = await open({ ...target, scope }, !(seen && scope === "all" && keepsDates));
    const { object, id, theirs, isUnchanged } = opened;
    const conflicts = isUnchanged ? [] : conflictsOf(edit.before, edit.after, theirs);
    if (conflicts.length > 0) raise(target, new Conflict(conflicts, theirs));
    const isOfSeries = id !== undefined && opened.scope !== "this";
    const later = isOfSeries && !isUnchanged ? await catchUp(target, object, edit) : [];
    const writes = await writesFor(target, opened, edit);
    for (const { to } of writes) if (to && target.repeatsAnswer) forceReply(to);
    const dropped =
      seen && isOfSeries && changesRule(edit)
        ? droppedDates(
            object,
            writes.flatMap(({ to }) => (to ? [to] : [])),
            id,
            edit,
          )
        : [];
    if (dropped.length > 0) raise(target, new Warning("drops_dates", dropped));
    return [...writes, ...later];
  });

/** Checks an edit of a series against what has become of it, and gives the writes for the parts that were split off. */
async function catchUp(target: Target, object: Component, edit: Edit): Promise<Write[]> {
  const [seen, now] = [target.seen && fieldsAt(target.seen, undefined), fieldsAt(object, undefined)];
  if (!seen || !now) return [];
  const later = changesTime(edit) || changesRule(edit) ? [] : await continuationsOf(target, object);
  if (later.length === 0 && !changesRule(edit) && isShortened(seen.rule, now.rule))
    raise(target, new Warning("shortened", [now]));
  // The edited date may have texts of its own, which hide that those of the series have changed.
  const edited = TEXTS.filter((name) => edit.before[name] !== edit.after[name]);
  for (const theirs of [now, ...later.flatMap(({ from }) => fieldsAt(from, undefined) ?? [])]) {
    const conflicts = conflictsOf(seen, { ...seen, ...picked(edit.after, edited) }, theirs);
    if (conflicts.length > 0) raise(target, new Conflict(conflicts, theirs));
  }
  return later.map((part) => ({ ...part, to: editAll(part.from, undefined, edit) }));
}

async function writesFor(target: Target, opened: Opened, edit: Edit): Promise<Write[]> {
  const { href, object: from, etag, id, scope, theirs } = opened;
  if (id === undefined || scope === "all") return [{ href, from, etag, to: editAll(from, id, edit) }];
  if (scope === "this") return [{ href, from, etag, to: editInstance(from, id, edit) }];
  const keepsAnswers = !!theirs.organizer && !changesTime(edit) && isSamePattern(edit.before.rule, edit.after.rule);
  const earlierIds = await opened.findEarlierIds(keepsAnswers);
  const whole = keepsAnswers && editInPlace(from, id, earlierIds, edit);
  if (whole) return [{ href, from, etag, to: whole }];
  if (keepsAnswers && target.seen) raise(target, new Warning("asks_again"));
  const [ended, continued] = [endBefore(from, id, earlierIds), editFollowing(from, id, earlierIds, edit)];
  setNextUid(ended, uidOf(continued));
  const rest = { href: newHref(target.occurrence.calendar, uidOf(continued)), to: continued };
  const ending = { href, from, etag, to: ended };
  // With the new series first, an interruption loses nothing. But a room would decline it while the old one holds it.
  return theirs.attendees.some((one) => one.isRoom) ? [ending, rest] : [rest, ending];
}

export const removeEvent = (target: Target, isOrganizer: boolean) =>
  persist(async () => {
    const { href, object: from, etag, id, scope, findEarlierIds } = await open(target);
    if (id === undefined || scope === "all") return [{ href, from, etag }];
    const to = scope === "this" ? removeInstance(from, id, isOrganizer) : endBefore(from, id, await findEarlierIds());
    return [{ href, from, etag, to }];
  });
