import assert from "node:assert/strict";
import { test } from "node:test";
import { claim } from "./claims";

test("only the first command for a submission runs, unless it fails", async () => {
  const ran: string[] = [];
  const run = (id: string) => claim(id, () => Promise.resolve(ran.push(id)));
  await assert.rejects(claim("a", () => Promise.reject(new Error("refused"))));
  assert.deepEqual(await Promise.all([run("a"), run("a"), run("b")]), [true, false, true]);
  assert.equal(await run("a"), false);
  assert.deepEqual(ran, ["a", "b"]);
});
