import assert from "node:assert/strict";
import { test } from "node:test";
import { type Click, fieldValuesOf, outcomeOf, queryOf, whenOfFields } from "./click";
import type { Receipt } from "./standing";

declare const process: { env: { TZ: string } };
process.env.TZ = "Asia/Tokyo";

test("a click names its sender, and encodes what the user has typed", () => {
  assert.equal(queryOf({ action: "apply", sender: "a+b@far.test" }), "invitation=apply&sender=a%2Bb%40far.test");
  assert.equal(queryOf({ action: "declined", comment: "A & B" }), "invitation=declined&comment=A%20%26%20B");
  assert.equal(queryOf({ action: "declined", comment: "" }), "invitation=declined");
});

test("a proposal has times in UTC, or the user's own days with an end after the last", () => {
  const cases = [
    ["2030-01-07T08:00", "2030-01-07T09:30", false, "20300106T230000Z", "20300107T003000Z"],
    ["2030-01-07", "2030-01-07", true, "20300107", "20300108"],
  ] as const;
  for (const [first, last, isAllDay, start, end] of cases) {
    const when = whenOfFields(first, last, isAllDay);
    assert.deepEqual(when && fieldValuesOf(when), [first, last]);
    const query = queryOf({ action: "tentative", when, instance: when });
    assert.equal(query, `invitation=tentative&start=${start}&end=${end}&instance=${start}`);
  }
});

test("a proposal needs an end after its start", () => {
  assert.equal(whenOfFields("2030-01-07T08:00", "2030-01-07T08:00", false), undefined);
  assert.equal(whenOfFields("2030-01-07", "2030-01-06", true), undefined);
  assert.equal(whenOfFields("", "2030-01-07T08:00", false), undefined);
});

test("the outcome claims only the mail that was sent", () => {
  const update = (...to: string[]) => ({ method: "REQUEST" as const, to });
  const cases: [Click["action"], Receipt["sent"], string, string[]][] = [
    ["accepted", [{ method: "REPLY", to: ["a"] }], "read.event.sent", ["a"]],
    ["accepted", [{ method: "COUNTER", to: ["a"] }], "invitation.sent.proposal", ["a"]],
    ["accepted", [], "invitation.sent.nothing", []],
    ["take", [update("a", "b"), update("b", "c")], "invitation.sent.update", ["a", "b", "c"]],
    ["take", [], "invitation.applied", []],
    ["refuse", [{ method: "DECLINECOUNTER", to: ["a"] }], "invitation.sent.refusal", ["a"]],
    ["refuse", [], "invitation.sent.nothing", []],
  ];
  for (const [action, sent, key, to] of cases) assert.deepEqual(outcomeOf({ action }, { sent }), { key, to });
});
