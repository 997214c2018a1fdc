import assert from "node:assert/strict";
import { test } from "node:test";
import { writerOf } from "./writer";

const ann = { name: null, email: "ann@example.test" };
const bob = { name: null, email: "bob@example.test" };

test("the server's Sender field counts, and not one that the author has written", () => {
  assert.deepEqual(writerOf({ "header:Sender:asAddresses:all": [[ann], [bob]] }), ann);
});

test("a received mail names no writer", () => {
  assert.equal(writerOf({ "header:Sender:asAddresses:all": [[bob]], "header:Return-Path": " <>" }), undefined);
});
