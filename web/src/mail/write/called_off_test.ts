import assert from "node:assert/strict";
import { test } from "node:test";
import { isCalledOff } from "./called_off";

const lyingIn = (id: string) => ({ mailboxIds: { [id]: true }, receivedAt: "2030-01-01T10:00:00Z" });
const TOMORROW = { sendAt: "2030-01-02T08:00:00Z", isHeld: false };
const AFTER_UNDO = { sendAt: "2030-01-01T10:00:30Z", isHeld: false };

test("scheduled or held mail is called off when nothing is left of it outside of Trash", () => {
  assert.ok(isCalledOff(TOMORROW, lyingIn("trash"), "trash"));
  assert.ok(isCalledOff(TOMORROW, undefined, "trash"));
  assert.ok(isCalledOff({ ...AFTER_UNDO, isHeld: true }, lyingIn("trash"), "trash"));
  assert.ok(!isCalledOff(TOMORROW, lyingIn("sent"), "trash"));
});

test("mail that only waits for the time to undo it is still sent", () => {
  assert.ok(!isCalledOff(AFTER_UNDO, lyingIn("trash"), "trash"));
});
