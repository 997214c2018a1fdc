import assert from "node:assert/strict";
import { test } from "node:test";
import { geometryOf, headingsOf } from "./days";

const NOW = new Date("2026-03-10T09:00:00Z");
const headings = (start: number, ...days: (string | undefined)[]) =>
  headingsOf(
    start,
    days.map((day) => day && `2026-${day}:00:00Z`),
    NOW,
  )
    .map(({ position, age }) => `${position} ${age}`)
    .join(", ");

test("each age gets one heading, and a time in the future counts as today", () =>
  assert.equal(
    headings(0, "03-11T08", "03-10T00", "03-09T23", "03-08T23", "03-04T00", "03-03T23", "02-08T23", "01-01T00"),
    "0 today, 2 yesterday, 3 week, 5 month, 6 older",
  ));

test("a window in the middle of an age does not begin with a heading", () =>
  assert.equal(headings(50, undefined, "03-09T10", undefined, "01-01T00"), "53 older"));

test("each offset belongs to the row that is there, or that follows the heading there", () => {
  const { topOf, positionAt } = geometryOf(headingsOf(0, ["2026-03-10", "2026-03-09", "2026-03-09"], NOW), 30, 20);
  assert.deepEqual([0, 1, 2].map(topOf), [20, 70, 100]);
  assert.deepEqual([0, 49, 50, 99, 100, 3040].map(positionAt), [0, 0, 1, 1, 2, 100]);
});
