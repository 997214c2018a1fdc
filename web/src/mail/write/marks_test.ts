import assert from "node:assert/strict";
import { test } from "node:test";
import { fieldsOfMarks, marksOf } from "./marks";

test("marks are read as they were written", () => {
  for (const importance of ["high", "low", undefined] as const)
    for (const wantsReceipt of [true, false]) {
      const marks = { importance, wantsReceipt };
      assert.deepEqual(marksOf(fieldsOfMarks(marks, [{ name: null, email: "bob@example.test" }])), marks);
    }
});

test("a message without marks gets no fields", () => assert.deepEqual(fieldsOfMarks({}, []), {}));

test("the draft of a program that writes only X-Priority keeps its importance", () => {
  const read = (value: string) => marksOf({ "header:X-Priority:asText": value }).importance;
  assert.deepEqual(["2 (High)", "3 (Normal)", "4"].map(read), ["high", undefined, "low"]);
});
