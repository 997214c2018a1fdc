import assert from "node:assert/strict";
import { test } from "node:test";
import { linkify, needsFixedWidth, parseText, unflowed } from "./plain_text";

const links = (text: string) => linkify(text).flatMap((piece) => (typeof piece === "string" ? [] : piece.href));
const parse = (...lines: string[]) => parseText(lines.join("\n"), "text/plain", true);
const quote = (...blocks: unknown[]) => ({ kind: "quote", blocks });
const folded = (...blocks: unknown[]) => ({ kind: "folded", blocks });

test("a link ends before the punctuation of its sentence", () => {
  assert.deepEqual(links("See (https://a.test/x_(y)), <http://b.test/?q=1>, or www.c.test."), [
    "https://a.test/x_(y)",
    "http://b.test/?q=1",
    "http://www.c.test/",
  ]);
  assert.deepEqual(links("请看https://a.test/页。写信给 ann+x@b.test。"), [
    "https://a.test/%E9%A1%B5",
    "mailto:ann+x@b.test",
  ]);
  assert.deepEqual(links("javascript:alert(1) file:///etc/passwd http://... a@b"), []);
});

test("linkify loses no text, also of odd and long input", () => {
  for (const text of ["", "http://a.test" + ")".repeat(5000), "a".repeat(200_000), "a@".repeat(50_000), "www.!?"])
    assert.equal(
      linkify(text)
        .map((piece) => (typeof piece === "string" ? piece : piece.text))
        .join(""),
      text,
    );
});

test("the history below an answer is folded with its attribution, and the signature stays", () => {
  assert.deepEqual(parse("Yes.", "", "On 1 May, Ann", "<a@b.test> wrote:", "> Tea?", ">> Hi", "", "-- ", "Bob"), [
    "Yes.",
    folded("On 1 May, Ann\n<a@b.test> wrote:", quote("Tea?", quote("Hi"))),
    "-- \nBob",
  ]);
  assert.deepEqual(parse("Yes.", "-----Original Message-----", "Tea?"), [
    "Yes.",
    folded("-----Original Message-----\nTea?"),
  ]);
});

test("quotes between answers stay open, but for the beginning of a long one", () => {
  assert.deepEqual(parse("> Tea?", "Yes.", "> Milk?", "No."), [quote("Tea?"), "Yes.", quote("Milk?"), "No."]);
  assert.deepEqual(parse(...Array<string>(20).fill("> x"), "Yes."), [
    folded(quote(Array(14).fill("x").join("\n"))),
    quote(Array(6).fill("x").join("\n")),
    "Yes.",
  ]);
});

test("nothing is folded if nothing else would be left, or in a forwarded message", () => {
  assert.deepEqual(parse("Ann wrote:", "> Tea?"), ["Ann wrote:", quote("Tea?")]);
  assert.deepEqual(parseText("Look.\n> Tea?", "", false), ["Look.", quote("Tea?")]);
});

test("flowed text becomes paragraphs", () => {
  const text = "One \r\ntwo.\r\n >three\r\n> four \r\n> five \r\n-- \r\nBob";
  assert.deepEqual(parseText(text, 'text/plain; format="flowed"', false), [
    "One two.\n>three",
    quote("four five"),
    "-- \nBob",
  ]);
  assert.deepEqual(parseText("東 \n京", "text/plain; format=flowed; delsp=yes", false), ["東京"]);
});

test("flowed text is quoted as it is read", () => {
  const text = "https://a.test/lo \r\nng\r\n >own\r\n>> deep  \r\n>> er";
  assert.equal(unflowed(text, "text/plain; format=flowed; delsp=yes"), "https://a.test/long\n >own\n>> deep er");
  assert.equal(unflowed(text, "text/plain"), text);
});

test("only patches and tables get a fixed width", () => {
  assert.ok(needsFixedWidth("--- a\n+++ b\n@@ -1 +1 @@\n"));
  assert.ok(needsFixedWidth("tea    2\n".repeat(4)));
  assert.ok(!needsFixedWidth("Dear Ann.   How are you?\n".repeat(9)));
});
