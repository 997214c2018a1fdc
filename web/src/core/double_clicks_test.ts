import assert from "node:assert/strict";
import { test } from "node:test";
import { isSurplus, type Press } from "./double_clicks";

const click: Press = { count: 1, isTouch: false, time: 1000, x: 100, y: 100 };
const tap: Press = { ...click, isTouch: true };

test("a mouse's further clicks are surplus as the browser counts them, also on a new page", () => {
  assert.deepEqual(
    [1, 2, 3].map((count) => isSurplus({ ...click, count }, click)),
    [false, true, true],
  );
  assert.equal(isSurplus({ ...click, count: 2 }), true);
});

test("a tap is surplus soon after another and near it, whatever the browser counts", () => {
  assert.equal(isSurplus(tap), false);
  assert.equal(isSurplus({ ...tap, time: 1300, x: 110 }, tap), true);
  assert.equal(isSurplus({ ...tap, time: 1600 }, tap), false);
  assert.equal(isSurplus({ ...tap, time: 1200, y: 160, count: 2 }, tap), false);
});

test("a control that turns pages counts each press, unless the first was meant for something else", () => {
  for (const first of [click, tap]) {
    const second = { ...first, count: 2, stepper: "next" };
    assert.equal(isSurplus(second, { ...first, stepper: "next" }), false);
    assert.equal(isSurplus(second, first), true);
  }
});
