import assert from "node:assert/strict";
import { test } from "node:test";
import { type Timing, timingPatch } from "./schedule";

test("a new time replaces the hold and keeps the other parameters", () => {
  const envelope = { mailFrom: { email: "a@x.test", parameters: { holdFor: "60", RET: "HDRS" } }, rcptTo: [] };
  const parameters = (timing: Timing) => timingPatch({ envelope }, timing)["envelope/mailFrom/parameters"];
  assert.deepEqual(parameters({ undoSeconds: 0 }), { RET: "HDRS" });
  assert.deepEqual(parameters({ undoSeconds: 10 }), { RET: "HDRS", HOLDFOR: "10" });
  assert.deepEqual(parameters({ at: 1500, undoSeconds: 0 }), { RET: "HDRS", HOLDUNTIL: "1970-01-01T00:00:01Z" });
});
