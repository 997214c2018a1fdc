import assert from "node:assert/strict";
import { test } from "node:test";
import { fitsEnvelope } from "./message";

test("a message fits only an envelope with its own sender and all its recipients", () => {
  const at = (local: string) => ({ name: null, email: `${local}@example.test` });
  const content = { from: at("me"), to: [at("Kim")], cc: [at("kim")], bcc: [at("al")] };
  const fits = (from: string, ...to: string[]) => fitsEnvelope(content, { mailFrom: at(from), rcptTo: to.map(at) });
  assert.ok(fits("me", "al", "kim"));
  assert.deepEqual(
    [fits("me", "kim"), fits("me", "al", "kim", "jo"), fits("team", "al", "kim")],
    [false, false, false],
  );
  assert.ok(!fitsEnvelope(content, null));
});
