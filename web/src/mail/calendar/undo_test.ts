import assert from "node:assert/strict";
import { test } from "node:test";
import { stringify } from "../dav/content_lines";
import { HOUR } from "./days";
import { editAll, removeInstance } from "./series";
import { answersOf, at, editOf, guest, inStep, objectOf, series, shiftedBy } from "./series_testing";
import { restored } from "./undo";

const MARCH_15 = at("03-15T08:00");
const meeting = (usual: string, own: string) =>
  objectOf(series("FREQ=WEEKLY", guest(usual)), inStep("0315", guest(own)));

test("a deleted date comes back declined, or else unanswered", () => {
  for (const [given, expected] of [
    ["DECLINED", "DECLINED"],
    ["TENTATIVE", "NEEDS-ACTION"],
  ] as const) {
    const older = meeting("ACCEPTED", given);
    assert.deepEqual(answersOf(restored(older, removeInstance(older, MARCH_15, true), true)), ["ACCEPTED", expected]);
  }
});

test("a deleted meeting comes back without its acceptances", () => {
  assert.deepEqual(answersOf(restored(meeting("ACCEPTED", "DECLINED"), undefined, true)), ["NEEDS-ACTION", "DECLINED"]);
});

test("an answer for the new time does not count for the old one", () => {
  const older = meeting("ACCEPTED", "ACCEPTED");
  const moved = editAll(older, MARCH_15, editOf(older, MARCH_15, shiftedBy(HOUR)));
  for (const [, parameters] of moved[2].flatMap((event) => event[1]))
    if (parameters.partstat) parameters.partstat = "ACCEPTED";
  assert.deepEqual(answersOf(restored(older, moved, true)), ["NEEDS-ACTION", "NEEDS-ACTION"]);
});

test("a date that was declined after its edit stays declined", () => {
  const older = objectOf(series("FREQ=WEEKLY", guest("ACCEPTED")));
  assert.deepEqual(answersOf(restored(older, meeting("ACCEPTED", "DECLINED"), true)), ["ACCEPTED", "DECLINED"]);
});

test("a guest who undoes a deletion sends the old answer again, and otherwise nothing", () => {
  const older = meeting("NEEDS-ACTION", "TENTATIVE");
  for (const current of [undefined, removeInstance(older, MARCH_15, false), older]) {
    const object = restored(older, current, false);
    assert.deepEqual(answersOf(object), ["NEEDS-ACTION", "TENTATIVE"]);
    assert.equal(stringify(object).includes("ORGANIZER;SCHEDULE-FORCE-SEND=REPLY:"), current !== older);
  }
});
