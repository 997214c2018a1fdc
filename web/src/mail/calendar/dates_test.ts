import assert from "node:assert/strict";
import { test } from "node:test";
import ICAL from "ical.js";
import { comingDates } from "./dates";
import { DAY } from "./days";
import { clashesOf } from "./free_time";
import { daysOf, type Rule } from "./rule";
import { at, berlin, inStep, objectOf, series } from "./series_testing";

test("the days of a simple rule are those that ical.js finds", () => {
  const rows = [
    ["2027-03-01", "FREQ=DAILY;INTERVAL=3"],
    ["2027-03-01", "FREQ=DAILY;BYDAY=MO,FR;COUNT=9"],
    ["2027-03-03", "FREQ=WEEKLY;INTERVAL=3"],
    ["2027-03-02", "FREQ=WEEKLY;INTERVAL=2;BYDAY=TU,SU"],
    ["2027-03-02", "FREQ=WEEKLY;INTERVAL=2;BYDAY=TU,SU;WKST=SU"],
    ["2027-03-31", "FREQ=MONTHLY;BYMONTHDAY=31"],
    ["2027-03-09", "FREQ=MONTHLY;INTERVAL=5;BYDAY=2TU"],
    ["2027-03-19", "FREQ=MONTHLY;BYDAY=-2FR"],
    ["2027-03-29", "FREQ=MONTHLY;BYDAY=MO;BYSETPOS=-1"],
    ["2027-03-01", "FREQ=YEARLY;INTERVAL=2"],
    ["2027-11-25", "FREQ=YEARLY;BYMONTH=11;BYDAY=4TH"],
  ] as const;
  for (const [first, text] of rows) {
    const [recur, start] = [ICAL.Recur.fromString(text), Date.parse(first)];
    const [iterator, end, expected] = [
      recur.iterator(ICAL.Time.fromDateString(first)),
      start + 1500 * DAY,
      [] as number[],
    ];
    for (let next = iterator.next(); next && Date.parse(next.toString()) <= end; next = iterator.next())
      expected.push(Date.parse(next.toString()));
    assert.deepEqual(
      daysOf(recur.toJSON() as Rule, start, start + 9 * DAY, end),
      expected.filter((day) => day >= start + 9 * DAY),
      text,
    );
  }
});

test("the coming dates follow the zone, the exclusions, the added dates and the overrides", () => {
  const object = objectOf(
    series("FREQ=WEEKLY;COUNT=6", `${berlin("EXDATE", "0308T0900")} ${berlin("RDATE", "0317T1500")}`),
    inStep("0315", "STATUS:CANCELLED"),
    `${berlin("RECURRENCE-ID", "0322T0900")} ${berlin("DTSTART", "0323T1200")}`,
  );
  assert.deepEqual(
    comingDates(object, at("03-02T00:00"))?.map(({ start }) => start),
    ["03-17T14:00", "03-23T11:00", "03-29T07:00", "04-05T07:00"].map(at),
  );
});

test("an endless series has a year of dates, and a hostile one has none", () => {
  assert.equal(comingDates(objectOf(series("FREQ=WEEKLY")), 0)?.length, 53);
  for (const text of [series("FREQ=SECONDLY"), "DTSTART:10000101T090000Z RRULE:FREQ=DAILY;COUNT=999999999"])
    assert.equal(comingDates(objectOf(text), at("03-01T00:00")), undefined, text);
});

test("each date on which somebody is busy is a clash", () => {
  const dates = comingDates(objectOf(series("FREQ=WEEKLY;COUNT=6")), 0) ?? [];
  const hour = (day: string) => ({ start: at(`${day}T07:30`), end: at(`${day}T08:30`) });
  const busy: Record<string, ReturnType<typeof hour>[]> = {
    ann: [hour("03-15"), hour("03-16")],
    room: [hour("03-15"), hour("04-05")],
  };
  assert.deepEqual(
    clashesOf(dates, ["ann", "bob", "room"], (name) => busy[name] ?? []),
    [
      { date: dates[2], people: ["ann", "room"] },
      { date: dates[5], people: ["room"] },
    ],
  );
});
