import assert from "node:assert/strict";
import { test } from "node:test";
import { shortTime, snoozeChoices } from "./times";

test("a row has the day of the week for six days, and then the date", () => {
  Object.defineProperty(globalThis, "navigator", { value: { languages: ["en-GB"] } });
  const shown = ["2027-01-02T23:59", "2026-12-28T00:00", "2026-12-27T23:59", "2027-01-04T08:00"].map((time) =>
    shortTime(new Date(time), new Date("2027-01-03T10:00")),
  );
  assert.deepEqual(shown, ["Sat", "Mon", "27 Dec 2026", "4 Jan"]);
});

test("a snooze offers the times that suit the hour and the day", () => {
  const offered = (now: string) =>
    snoozeChoices(new Date(now)).map(({ name, time }) => `${name} ${time.toISOString().slice(5, 13)}`);
  assert.deepEqual(offered("2026-03-04T10:20"), [
    "later 03-04T13",
    "evening 03-04T18",
    "tomorrow 03-05T08",
    "weekend 03-07T08",
    "next_week 03-09T08",
    "next_month 04-01T08",
  ]);
  assert.deepEqual(offered("2026-03-27T22:00"), ["tomorrow 03-28T08", "next_week 03-30T08"]);
});

test("at any hour of a year, each choice is later than now and than the one before", () => {
  for (let hour = 0; hour < 366 * 24; hour++) {
    const now = new Date(2026, 0, 1, hour, 59);
    const times = [now, ...snoozeChoices(now).map(({ time }) => time)];
    assert.ok(
      times.every((time, index) => time > (times[index - 1] ?? 0)),
      now.toISOString(),
    );
  }
});
