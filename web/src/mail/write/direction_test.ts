import assert from "node:assert/strict";
import { test } from "node:test";
import { documentOf, withoutDirection } from "./direction";
import { quotation } from "./quoting";

test("the first letter gives the direction that is sent", () => {
  for (const html of ["<div>1. <b>مرحبا</b> PDF</div>", "<div><br></div><div>תודה</div>"]) {
    assert.match(documentOf(html), /<body><div dir="rtl">/);
    assert.equal(withoutDirection(`${documentOf(html)}\n`), html);
  }
  for (const html of ["<div>Hello תודה</div>", "<div>12</div>"]) assert.doesNotMatch(documentOf(html), /dir=/);
});

test("a paragraph that runs the other way says so, until it is edited again", () => {
  const html = '<div>תודה</div><div>12</div><div class="write-signature"><p align="center"><b>Kim</b><br></p></div>';
  assert.match(documentOf(html), /<div>12<.div><div class="write-signature"><p dir="ltr" [\w-]+ align="center">/);
  assert.equal(withoutDirection(documentOf(html)), html);
  assert.match(
    documentOf("<div>Hello</div><div>שלום?</div><div>Bye</div>"),
    /<div dir="rtl"[^>]*>שלום\?<.div><div>Bye/,
  );
});

test("lists, tables and chosen directions stay as they are", () => {
  for (const rest of [
    '<div dir="ltr">שלום</div>',
    '<blockquote dir="ltr"><div>שלום</div></blockquote>',
    "<div><ul><li>שלום</li></ul></div>",
    "<table><tbody><tr><td><p>שלום</p></td></tr></tbody></table>",
  ])
    assert.ok(documentOf(`<div>Hello</div>${rest}`).includes(rest), rest);
});

test("a quotation keeps its own direction", () => {
  for (const isForward of [false, true]) {
    assert.match(quotation({ heading: "Kim wrote:", body: "תודה", isForward }, true), /dir="rtl">תודה/);
    assert.match(quotation({ heading: "Kim wrote:", body: "Thanks", isForward }, true), /dir="ltr">Thanks/);
  }
});
