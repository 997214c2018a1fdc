import assert from "node:assert/strict";
import { test } from "node:test";
import { parseSearch } from "../list/search_query";
import { hasSoughtText } from "./hit";

test("a text has what a search seeks in texts, and not what it excludes or seeks elsewhere", () => {
  const cases: [search: string, isFound: boolean][] = [
    ["HERON", true],
    ['"grey heron"', true],
    ["stork OR heron", true],
    ["stork", false],
    ["stork -heron", false],
    ["subject:heron", false],
    ["is:flagged", false],
  ];
  for (const [text, isFound] of cases) {
    const search = parseSearch(text, { myAddress: "", findFolder: () => undefined, now: new Date() });
    const filter = { operator: "AND" as const, conditions: "conditions" in search ? search.conditions : [] };
    assert.equal(hasSoughtText({ emailId: "e1", filter }, "A grey\nHeron."), isFound, text);
  }
});
