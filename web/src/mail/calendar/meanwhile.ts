// What others have done to a series while an editor was open, and what an edit would take away. No function makes a request.
import { type Component, parameterOf, type Property } from "../dav/content_lines";
import { type Fields, isSame, readFields, ruleOf, TEXTS } from "./event";
import { isSamePattern, type Rule } from "./rule";
import { type Edit, eventsOf, masterOf, overridesOf } from "./series";
import { readWhen } from "./times";

/** RFC 9253 §4: a series that was split names the one that goes on. */
const isLink = (property: Property) => property[0] === "related-to" && /^next$/i.test(parameterOf(property, "reltype"));

export const nextUidOf = (object: Component) => masterOf(object)?.[1].find(isLink)?.[3] as string | undefined;

export function setNextUid(object: Component, uid: string): void {
  const master = masterOf(object);
  if (master)
    master[1] = [...master[1].filter((one) => !isLink(one)), ["related-to", { reltype: "NEXT" }, "text", uid]];
}

/** Whether a series may have lost dates at its end. */
export function isShortened(seen: Rule | undefined, now: Rule | undefined): boolean {
  if (!seen || !now) return !!seen;
  if (now.until) return !seen.until || now.until < seen.until;
  return !!now.count && now.count < (seen.count ?? Infinity);
}

/** By how much the series has moved. Undefined if it has its time and its pattern still, so a missing date was deleted. */
export function shiftOf(seen: Component, now: Component): number | undefined {
  const [old, master] = [masterOf(seen), masterOf(now)];
  if (!old || !master) return undefined;
  const shift = readWhen(now, master).start - readWhen(seen, old).start;
  return shift === 0 && isSamePattern(ruleOf(old), ruleOf(master)) ? undefined : shift;
}

/** The dates of `from` with a text of their own that none of the `results` has. `edit` was made in the date `id`. */
export function droppedDates(from: Component, results: Component[], id: number | undefined, edit: Edit): Fields[] {
  const master = masterOf(from);
  const usual = master && readFields(from, master);
  const kept = results.flatMap((object) => eventsOf(object).map((event) => readFields(object, event)));
  return overridesOf(from).flatMap((override) => {
    const own = readFields(from, override.event);
    const isEdited = (name: keyof Fields) => override.id === id && !isSame(edit.before[name], edit.after[name]);
    const names = TEXTS.filter((name) => own[name] !== "" && own[name] !== usual?.[name] && !isEdited(name));
    return kept.some((one) => names.every((name) => one[name] === own[name])) ? [] : [own];
  });
}
