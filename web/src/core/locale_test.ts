import assert from "node:assert/strict";
import { test } from "node:test";
import { localeFor } from "./locale";

test("the browser's region decides the formats, also without texts in its language", () => {
  const clock = (...wishes: string[]) =>
    new Date("2030-01-01T15:05").toLocaleTimeString(localeFor("en", wishes), { timeStyle: "short" });
  for (const first of ["de", "de-DE", "fr-FR", "ja"]) assert.equal(clock(first, "en-US", "en"), "15:05", first);
  assert.match(clock("en-US", "de"), /^3:05\sPM$/);
  assert.equal((1234.5).toLocaleString(localeFor("en", ["de"])), "1.234,5");
  assert.equal(localeFor("en", ["zh-CN", "en-GB"]), "en-GB");
  assert.equal(localeFor("zh", ["en-GB", "zh-TW"]), "zh-TW");
});

test("a wish that is no language tag is passed over", () => {
  for (const odd of ["C", "en-US@posix", ""]) assert.equal((1234).toLocaleString(localeFor("en", [odd])), "1,234", odd);
});
