import assert from "node:assert/strict";
import { test } from "node:test";
import type { Condition } from "../../core/api_types";
import { type Headers, matches } from "./rule_matches";

const HEADERS: Headers = {
  from: [{ name: "The Shop", email: "News@shop.test" }],
  to: null,
  cc: [{ name: null, email: "bob@example.test" }],
  subject: "Übersicht of offers",
};

test("a condition holds as it does in Sieve", () => {
  const cases: [Condition["field"], Condition["test"], string, boolean][] = [
    ["from", "is", "news@SHOP.test", true],
    ["from", "is", "s@shop.test", false],
    ["from", "is", "The Shop", false],
    ["from", "contains", "he sho", true],
    ["to", "is", "bob@example.test", true],
    ["subject", "contains", "ffer", true],
    ["subject", "contains", "übersicht", false],
    ["subject", "lacks", "offers", false],
    ["list", "lacks", "news", true],
    ["body", "lacks", "news", false],
  ];
  for (const [field, test, value, holds] of cases)
    assert.equal(matches({ match: "all", conditions: [{ field, test, value }] }, HEADERS), holds, `${field} ${value}`);
});

test("a rule needs all of its conditions, or any", () => {
  const conditions = ["offers", "bills"].map<Condition>((value) => ({ field: "subject", test: "contains", value }));
  assert.equal(matches({ match: "all", conditions }, HEADERS), false);
  assert.equal(matches({ match: "any", conditions }, HEADERS), true);
});
