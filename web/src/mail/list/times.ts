// The times that a list shows, and those that a snooze offers.
import { locale } from "../../core/texts";

const formats = new Map<string, Intl.DateTimeFormat>();

/** Making a format takes far longer than using it, and a list needs one for each row. */
export function formatDate(date: Date, options: Intl.DateTimeFormatOptions): string {
  const key = locale() + JSON.stringify(options);
  const format = formats.get(key) ?? new Intl.DateTimeFormat(locale(), options);
  formats.set(key, format);
  return format.format(date);
}

/** As exact as its age calls for. */
export function shortTime(date: Date, now = new Date()): string {
  if (date.toDateString() === now.toDateString()) return formatDate(date, { timeStyle: "short" });
  const isOfLastWeek = date < now && date >= new Date(now.getFullYear(), now.getMonth(), now.getDate() - 6);
  if (isOfLastWeek) return formatDate(date, { weekday: "short" });
  const year = date.getFullYear() === now.getFullYear() ? undefined : "numeric";
  return formatDate(date, { year, month: "short", day: "numeric" });
}

export type SnoozeName = "later" | "evening" | "morning" | "tomorrow" | "weekend" | "next_week" | "next_month";

const [MORNING, EVENING] = [8, 18];
const [SUNDAY, MONDAY, FRIDAY, SATURDAY] = [0, 1, 5, 6];

/** Those that make sense at this hour and on this day, each later than the one before. */
export function snoozeChoices(now: Date): { name: SnoozeName; time: Date }[] {
  const at = (days: number, hour: number) => new Date(now.getFullYear(), now.getMonth(), now.getDate() + days, hour);
  const [hour, day] = [now.getHours(), now.getDay()];
  const daysUntil = (weekday: number) => ((weekday - day + 6) % 7) + 1;
  const all: [SnoozeName, Date | false][] = [
    ["morning", hour < 5 && at(0, MORNING)],
    ["later", hour >= 5 && hour < 20 && hour + 3 !== EVENING && at(0, hour + 3)],
    ["evening", hour <= EVENING - 3 && at(0, EVENING)],
    ["tomorrow", at(1, MORNING)],
    ["weekend", day !== SUNDAY && day < FRIDAY && at(daysUntil(SATURDAY), MORNING)],
    ["next_week", at(daysUntil(MONDAY) + (day === SUNDAY ? 7 : 0), MORNING)],
    ["next_month", daysUntilNextMonth(now) > 8 && at(daysUntilNextMonth(now), MORNING)],
  ];
  return all.flatMap(([name, time]) => (time ? { name, time } : []));
}

const daysUntilNextMonth = (now: Date) =>
  new Date(now.getFullYear(), now.getMonth() + 1, 0).getDate() - now.getDate() + 1;
