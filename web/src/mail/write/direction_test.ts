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

test("a quotation keeps its own direction", () => {
  for (const isForward of [false, true]) {
    assert.match(quotation({ heading: "Kim wrote:", body: "תודה", isForward }, true), /dir="rtl">תודה/);
    assert.match(quotation({ heading: "Kim wrote:", body: "Thanks", isForward }, true), /dir="ltr">Thanks/);
  }
});
