import assert from "node:assert/strict";
import { test } from "node:test";
import type { Filter } from "../jmap/types";
import { parseSearch, type Search } from "./search_query";

const FOLDERS: Record<string, string> = { inbox: "F1", "work/big plans": "F2" };
const parse = (text: string) =>
  parseSearch(text, { findFolder: (name) => FOLDERS[name], now: new Date(2026, 2, 15, 13), myAddress: "me@x.test" });
const not = (condition: Filter): Filter => ({ operator: "NOT", conditions: [condition] });

test("a search becomes conditions", () => {
  const cases: [string, ...Filter[]][] = [
    ["  red  bus ", { text: "red" }, { text: "bus" }],
    ['"red bus" -tram', { text: '"red bus"' }, not({ text: "tram" })],
    ['From:ann to:"Bob Lee" -subject:re:plan', { from: "ann" }, { to: '"Bob Lee"' }, not({ subject: "re:plan" })],
    ['in:"Work/Big plans" -in:inbox', { inMailbox: "F2" }, not({ inMailbox: "F1" })],
    [
      "is:unread -is:Flagged has:attachment",
      { notKeyword: "$seen" },
      not({ hasKeyword: "$flagged" }),
      { hasAttachment: true },
    ],
    ["after:2026/1/31 before:2026-03", { after: "2026-01-31T00:00:00Z" }, { before: "2026-03-01T00:00:00Z" }],
    ["after:2w before:yesterday", { after: "2026-03-01T00:00:00Z" }, { before: "2026-03-14T00:00:00Z" }],
    ["from:ann OR from:bob or", { operator: "OR", conditions: [{ from: "ann" }, { from: "bob" }] }, { text: "or" }],
    [
      "https://a.test/x e-mail - info:x",
      { text: "https://a.test/x" },
      { text: "e-mail" },
      { text: "-" },
      { text: "info:x" },
    ],
    ["subject：“年度 报告” 東京", { subject: '"年度 报告"' }, { text: "東京" }],
    ["Label:inbox older_than:1y", { inMailbox: "F1" }, { before: "2025-03-15T00:00:00Z" }],
    ["larger:1.5M smaller:20kb size:7", { minSize: 1_572_864 }, { maxSize: 20_480 }, { minSize: 7 }],
    ["filename:pdf", { attachmentName: "pdf" }],
    ['from:Me to:"me" me', { from: '"me@x.test"' }, { to: '"me"' }, { text: "me" }],
    ['from: "still typ', { text: '"still typ"' }],
  ];
  for (const [text, ...conditions] of cases) assert.deepEqual((parse(text) as Search).conditions, conditions, text);
});

test("what is not understood is a mistake, and no condition", () => {
  for (const text of [
    "is:new",
    "is:constructor",
    "has:pdf",
    "larger:big",
    "in:nowhere",
    "before:soon",
    "after:2026-02-30",
    "after:26-1-1",
  ])
    assert.ok("mistake" in parse(`word ${text}`), text);
});

test("a search tells where it looks, and for which words", () => {
  const facts = (text: string) => {
    const { namesFolder, mailboxId, words } = parse(text) as Search;
    return [namesFolder, mailboxId, words];
  };
  assert.deepEqual(facts("from:ann plan -old is:read to:bob"), [false, undefined, "ann plan"]);
  assert.deepEqual(facts("in:inbox"), [true, "F1", ""]);
  assert.deepEqual(facts("in:anywhere"), [true, undefined, ""]);
  assert.deepEqual(facts("-in:inbox"), [false, undefined, ""]);
});
