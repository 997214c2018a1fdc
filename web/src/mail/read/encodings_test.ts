import assert from "node:assert/strict";
import { test } from "node:test";
import { readingsOf } from "./encodings";

const bytesOf = (text: string) => Uint8Array.from(text, (one) => one.charCodeAt(0));

test("each encoding is offered with the words that it changes, and impossible ones come last", () => {
  const readings = readingsOf([bytesOf("Plain"), bytesOf("<p class=a>No. 7: \xf3\xde\xa3\xd4</p>")]);
  const names = readings.map(({ encoding }) => encoding);
  assert.equal(readings[names.indexOf("KOI8-R")]?.sample, "Счёт");
  assert.ok(names.indexOf("KOI8-R") < names.indexOf("UTF-8"));
  assert.ok(!names.includes("KOI8-U"));
});

test("a text in ASCII has no other reading, unless it has the escapes of ISO-2022-JP", () => {
  assert.deepEqual(readingsOf([bytesOf("Plain")]), []);
  assert.equal(readingsOf([bytesOf("\x1b$BF|K\\\x1b(B")])[0]?.sample, "日本");
});
