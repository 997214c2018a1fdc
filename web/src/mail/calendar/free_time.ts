// When people and rooms are busy, and the first times that suit them all.
import { childrenOf, type Component, parameterOf, propertiesOf } from "../dav/content_lines";
import { atMinute, dayAfter, MINUTE, overlaps, type Period, startOfDay, startOfMonth } from "./days";
import { durationOf } from "./times";

/** Minutes of the day. A meeting is only suggested between them, from Monday to Friday. */
export const WORK_START = 9 * 60;
export const WORK_END = 17 * 60;
const STEP_MINUTES = 30;

/** The periods of a VFREEBUSY reply (RFC 5545 §3.8.2.6). */
export function busyPeriodsOf(reply: Component): Period[] {
  return childrenOf(reply, "vfreebusy")
    .flatMap((one) => propertiesOf(one, "freebusy"))
    .filter((property) => !/^free$/i.test(parameterOf(property, "fbtype")))
    .flatMap((property) => property.slice(3) as [string, string][])
    .map(([from, to]) => {
      const start = Date.parse(from);
      return { start, end: to.includes("P") ? start + (durationOf(to) ?? 0) : Date.parse(to) };
    });
}

export const isBusyAt = (busy: Period[], period: Period) => busy.some((one) => overlaps(one, period));

/** The dates on which any of the people is busy, with those people. */
export function clashesOf<Person>(dates: Period[], people: Person[], busyOf: (person: Person) => Period[]) {
  return dates
    .map((date) => ({ date, people: people.filter((one) => isBusyAt(busyOf(one), date)) }))
    .filter((clash) => clash.people.length > 0);
}

/** The whole months of dates that are in their order, so that a small change needs no other request. */
export const monthsAround = (dates: Period[]): Period => ({
  start: startOfMonth(dates[0]?.start ?? 0),
  end: startOfMonth(dates.at(-1)?.start ?? 0, 1),
});

/** The first periods of this length in `range` at which nobody is busy. They do not overlap each other. */
export function freeSlots(busy: Period[], range: Period, length: number, countMax: number): Period[] {
  const slots: Period[] = [];
  for (let day = startOfDay(range.start); day < range.end; day = dayAfter(day)) {
    if (new Date(day).getDay() % 6 === 0) continue;
    for (let minute = WORK_START; minute + length / MINUTE <= WORK_END; minute += STEP_MINUTES) {
      const slot = { start: atMinute(day, minute), end: atMinute(day, minute) + length };
      if (slot.start < range.start || slot.end > range.end || isBusyAt(busy, slot) || isBusyAt(slots, slot)) continue;
      if (slots.push(slot) === countMax) return slots;
    }
  }
  return slots;
}
