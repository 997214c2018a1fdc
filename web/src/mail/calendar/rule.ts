// Recurrence rules. The server expands those that are shown. The page only writes the patterns that Outlook can read too,
// tells their days, and keeps a rule in step with the day of its event. All dates here are clocks (see zones.ts).
import { DAY } from "./days";
import { isSame } from "./event";
import { isInLastWeek, WEEKDAYS, weekOfMonth } from "./zones";

/** An RRULE in jCal. */
export interface Rule {
  freq: string;
  interval?: number;
  count?: number;
  until?: string;
  wkst?: string | number;
  byday?: string | string[];
  bymonthday?: number | number[];
  bymonth?: number | number[];
  bysetpos?: number | number[];
}

export const weekdayOf = (clock: number) => WEEKDAYS[new Date(clock).getUTCDay()] ?? "";
export const weekdaysOf = (rule: Rule) => [rule.byday ?? []].flat();

/** The rule without its end. */
export const patternOf = (rule: Rule): Rule => ({ ...rule, count: undefined, until: undefined });

/** jCal can have no undefined parts, and has no list of one. */
export const tidy = (rule: Rule) =>
  Object.fromEntries(
    Object.entries(rule)
      .filter(([name, value]) => value !== undefined && !(name === "interval" && value === 1))
      .map(([name, value]: [string, unknown]) => [name, Array.isArray(value) && value.length === 1 ? value[0] : value]),
  ) as Rule;

export const isSamePattern = (a: Rule | undefined, b: Rule | undefined) =>
  isSame(a && tidy(patternOf(a)), b && tidy(patternOf(b)));

/** For "the second Tuesday" it is 2, and for "the last Tuesday" -1. */
export function positionOf(rule: Rule): number | undefined {
  const position = typeof rule.byday === "string" ? Number(rule.byday.slice(0, -2) || rule.bysetpos) : NaN;
  return position || undefined;
}

/** Whether the functions below understand it. */
export function isSimple(rule: Rule): boolean {
  const { freq, byday, bymonth, bymonthday, bysetpos } = rule;
  const parts = Object.keys(tidy(rule)).filter((name) => name.startsWith("by"));
  if (freq === "DAILY" || freq === "WEEKLY") return parts.every((name) => name === "byday");
  const isKnown = parts.every((name) => ["byday", "bymonth", "bymonthday", "bysetpos"].includes(name));
  const hasOneDay = byday ? !!positionOf(rule) && !bymonthday : !bysetpos && Number(bymonthday ?? 1) > 0;
  const hasOneMonth = freq === "YEARLY" ? typeof bymonth === "number" || !byday : freq === "MONTHLY" && !bymonth;
  return isKnown && hasOneDay && hasOneMonth && !Array.isArray(bymonth);
}

/** As "2TU". A fifth Tuesday becomes the last, which each month has. */
export function positionedWeekday(clock: number, prefersLast: boolean): string {
  const date = new Date(clock);
  const isLast = isInLastWeek(date) && (prefersLast || weekOfMonth(date) === 5);
  return `${isLast ? -1 : weekOfMonth(date)}${weekdayOf(clock)}`;
}

const dayNumber = (clock: number) => Math.floor(clock / DAY);
const monthNumber = (clock: number) => new Date(clock).getUTCFullYear() * 12 + new Date(clock).getUTCMonth();
const shiftedWeekday = (code: string, days: number) => WEEKDAYS.at((WEEKDAYS.indexOf(code) + days) % 7) ?? code;
const weekStartOf = ({ wkst }: Rule) => (typeof wkst === "number" ? WEEKDAYS[wkst - 1] : wkst) ?? "MO";

/** The simple rule of a series whose event has moved from one day to another. */
export function movedRule(rule: Rule, from: number, to: number): Rule {
  const days = dayNumber(to) - dayNumber(from);
  if (days === 0) return rule;
  if (rule.freq === "DAILY" || rule.freq === "WEEKLY") {
    const byday = rule.byday && weekdaysOf(rule).map((code) => shiftedWeekday(code, days));
    // With an interval, the week must move with its days, or they would fall into different weeks.
    const spansWeeks = weekdaysOf(rule).length > 1 && (rule.interval ?? 1) > 1;
    return tidy({ ...rule, byday, wkst: spansWeeks ? shiftedWeekday(weekStartOf(rule), days) : rule.wkst });
  }
  return tidy({
    ...rule,
    byday: rule.byday && positionedWeekday(to, positionOf(rule) === -1),
    bysetpos: undefined,
    bymonthday: rule.bymonthday && new Date(to).getUTCDate(),
    bymonth: rule.bymonth && new Date(to).getUTCMonth() + 1,
  });
}

/** The midnight of the first day from `clock` on that has the rule's weekday, and its place in the month. */
export function firstDayOf(rule: Rule, clock: number): number {
  const position = positionOf(rule);
  const fits = (date: Date) =>
    (!rule.byday || weekdaysOf(rule).some((code) => code.endsWith(weekdayOf(date.getTime())))) &&
    (!position || (position < 0 ? isInLastWeek(date) : weekOfMonth(date) === position)) &&
    (!rule.bymonthday || date.getUTCDate() === rule.bymonthday) &&
    (!rule.bymonth || date.getUTCMonth() + 1 === rule.bymonth);
  const first = dayNumber(clock) * DAY;
  if (!isSimple(rule)) return first;
  for (let day = first; day <= first + 366 * DAY; day += DAY) if (fits(new Date(day))) return day;
  return first;
}

/** The midnight to which a date of a series goes when its event moves from one day to another. `rule` is the new one. */
export function movedDay(rule: Rule | undefined, from: number, to: number, clock: number): number {
  const days = dayNumber(to) - dayNumber(from);
  if (days === 0 || !rule || !["MONTHLY", "YEARLY"].includes(rule.freq)) return (dayNumber(clock) + days) * DAY;
  const month = monthNumber(clock) + monthNumber(to) - monthNumber(from);
  const dateIn = (day: number) => Date.UTC(Math.floor(month / 12), month % 12, day);
  return rule.byday ? firstDayOf(rule, dateIn(1)) : dateIn(new Date(to).getUTCDate());
}

/** RFC 5545 §3.3.10, for a simple rule that begins on the day `first`. Its end does not count. */
function hasDay(rule: Rule, first: number, day: number): boolean {
  const [start, date] = [new Date(first), new Date(day)];
  const isDue = (numberOf: (clock: number) => number) => (numberOf(day) - numberOf(first)) % (rule.interval ?? 1) === 0;
  const hasWeekday = weekdaysOf(rule).some((code) => code.endsWith(weekdayOf(day)));
  if (rule.freq === "DAILY") return isDue(dayNumber) && (!rule.byday || hasWeekday);
  if (rule.freq === "WEEKLY") {
    // The day 0 is a Thursday.
    const weekNumber = (clock: number) => Math.floor((dayNumber(clock) + 4 - WEEKDAYS.indexOf(weekStartOf(rule))) / 7);
    return isDue(weekNumber) && (rule.byday ? hasWeekday : weekdayOf(day) === weekdayOf(first));
  }
  const daysLeft = (Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + 1) - day) / DAY;
  const isItsDay = rule.byday
    ? hasWeekday && [weekOfMonth(date), -Math.ceil(daysLeft / 7)].includes(positionOf(rule) ?? 0)
    : date.getUTCDate() === (rule.bymonthday ?? start.getUTCDate());
  if (rule.freq === "MONTHLY") return isDue(monthNumber) && isItsDay;
  const month = rule.bymonth ?? (rule.bymonthday ? date : start).getUTCMonth() + 1;
  return isDue((clock) => new Date(clock).getUTCFullYear()) && date.getUTCMonth() + 1 === month && isItsDay;
}

const TESTED_DAYS_MAX = 40_000;

/**
 * The midnights, from the day of `from` to that of `to`, of a series that begins at `start`. UNTIL does not count. Each day
 * is tested once, so a stranger's rule cannot stop the page. Undefined if the rule is not simple, or the days are too many.
 */
export function daysOf(rule: Rule, start: number, from: number, to: number): number[] | undefined {
  const [first, wanted] = [dayNumber(start) * DAY, dayNumber(from) * DAY];
  const begin = rule.count ? first : Math.max(first, wanted);
  if (!isSimple(rule) || to - begin > TESTED_DAYS_MAX * DAY) return undefined;
  const days = [];
  for (let day = begin; day <= to && days.length < (rule.count ?? Infinity); day += DAY)
    if (day === first || hasDay(rule, first, day)) days.push(day);
  return days.filter((day) => day >= wanted);
}
