import assert from "node:assert/strict";
import { test } from "node:test";
import { withoutCommandHints } from "./command_hints";

test("an error loses the hints at commands that the console replaces", () => {
  for (const [error, shown] of [
    ["there is no account a@x.test; `posthorn user list` shows all", "there is no account a@x.test"],
    ["nothing was searched; see `posthorn status`", "nothing was searched"],
    ["it is in use; `posthorn alias remove a@x.test` frees it; or wait", "it is in use; or wait"],
  ] as const)
    assert.equal(withoutCommandHints(error), shown);
});

test("an error keeps its other advice, and what is wrong", () => {
  for (const error of [
    "there is no address a@x.test here; check its spelling",
    "it is damaged; see `posthorn mffs scrub`",
    "start it with `posthorn migrate add a@x.test`",
  ])
    assert.equal(withoutCommandHints(error), error);
});
