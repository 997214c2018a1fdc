import assert from "node:assert/strict";
import { test } from "node:test";
import { hasNewText } from "./new_text";

const ASKED = "Hello Kim,\n\nCan you ship the crates in May? See https://a.test/list.\nIs the rate still 40?\n\nBob";
const OUTLOOK =
  "From: Bob <b@a.test>\nSent: Monday, 1 May 2030 10:00\nTo: Kim <k@a.test>; Jo\n<j@a.test>; Al\nSubject: Crates\n\n";

test("a quotation is old however a program heads, marks and wraps it", () => {
  for (const quoted of [
    `-----Original Message-----\n${OUTLOOK}${ASKED}`,
    `On Mon, 1 May 2030 at 10:00, Bob Baker\n<b@a.test> wrote:\n${ASKED.replace(/^/gm, "> ")}`,
    "Am 01.05.30 um 10:00 schrieb Bob:\n> Can you *ship* the\n> crates in\n> May? See https://safe.test/?u=1 [logo]",
    "Bob writes:\n> Is the rate still 40?",
  ])
    assert.ok(!hasNewText(quoted, ["Something else", ASKED]), quoted);
  assert.ok(!hasNewText("> 请问五月\n> 可以发货吗？", ["请问五月可以发货吗？"]));
  assert.ok(!hasNewText("> Tea?", ["Tea?"]));
});

test("answers, changes and whatever the conversation lacks are new", () => {
  for (const quoted of [
    OUTLOOK + ASKED.replace("Is the", "No\nIs the"),
    OUTLOOK + ASKED.replace("40?", "40? Yes"),
    OUTLOOK + ASKED.replace("40", "45"),
    "> 5 kg: 12 euros",
    "Date: the ninth",
  ])
    assert.ok(hasNewText(quoted, [ASKED]), quoted);
  assert.ok(hasNewText(ASKED, []));
});

test("odd and long input is judged", () => {
  for (const piece of ["<", "[", "@", "1:11", "-", "a ", "on 1\n", ">\n"]) {
    const text = piece.repeat(50_000);
    assert.ok(!hasNewText(text, [text]), piece);
  }
  assert.ok(hasNewText("a ".repeat(200_000), ["a a a"]));
});
