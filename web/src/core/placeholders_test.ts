import assert from "node:assert/strict";
import { test } from "node:test";
import { fillIn } from "./placeholders";

test("a number is written as the region writes it, and a value is never filled in itself", () => {
  assert.equal(fillIn("{count} in {name}", { count: 1234, name: "{count}" }, "de"), "1.234 in {count}");
});

test("a plural follows the rules of the language", () => {
  const forms = (locale: string) =>
    [0, 1, 2, 1e6].map((count) => fillIn("{count|one:a|b}", { count }, locale)).join("");
  assert.deepEqual(["de", "fr", "es", "ja"].map(forms), ["babb", "aabb", "babb", "bbbb"]);
});
