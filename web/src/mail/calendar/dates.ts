// The dates of a series that the server cannot expand, because it is only planned or only mailed.
import type { Component } from "../dav/content_lines";
import { DAY, overlaps, type When } from "./days";
import { readFields, ruleOf } from "./event";
import { datesOf, masterOf, overridesOf, startingAt, startsByRule } from "./series";
import { readWhen } from "./times";

const CHECKED_DAYS = 366;

/** Gives a year of the series' dates in their order, from `from` or its beginning on. Undefined if its rule is not simple. */
export function comingDates(object: Component, from: number): When[] | undefined {
  const [master, overrides] = [masterOf(object), overridesOf(object)];
  if (!master) return undefined;
  const first = readWhen(object, master);
  const start = Math.max(from, first.start);
  const period = { start, end: start + CHECKED_DAYS * DAY };
  const byRule = ruleOf(master) ? startsByRule(object, master, period) : [first.start];
  if (!byRule) return undefined;
  const replaced = new Set([...datesOf(object, master, "exdate"), ...overrides.map(({ id }) => id)]);
  const usual = [...new Set([...byRule, ...datesOf(object, master, "rdate")])].filter((id) => !replaced.has(id));
  const own = overrides.map(({ event }) => readFields(object, event)).filter((one) => !one.isCancelled);
  return [...usual.map((id) => startingAt(first, id)), ...own.map(({ when }) => when)]
    .filter((when) => overlaps(when, period))
    .sort((a, b) => a.start - b.start)
    .slice(0, CHECKED_DAYS);
}
