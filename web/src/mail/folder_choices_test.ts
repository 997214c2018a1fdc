import assert from "node:assert/strict";
import { test } from "node:test";
import type { Choice } from "../core/choices";
import { chooseFor, chosenFor } from "./folder_choices";

function emptyChoice() {
  const choice = { value: "", set: (value: string) => void (choice.value = value) };
  return choice as unknown as Choice;
}

test("each folder of each account has its own value, until that is taken back", () => {
  const choice = emptyChoice();
  chooseFor(choice, "ba", "1", "red");
  chooseFor(choice, "a", "11", "blue");
  chooseFor(choice, "a", "11", "green");
  const values = () => [chosenFor(choice, "ba", "1"), chosenFor(choice, "a", "11"), chosenFor(choice, "a", "1")];
  assert.deepEqual(values(), ["red", "green", undefined]);
  chooseFor(choice, "ba", "1");
  assert.deepEqual(values(), [undefined, "green", undefined]);
});

test("when the choice is full, the oldest values go", () => {
  const choice = emptyChoice();
  for (let id = 0; id < 1000; id++) chooseFor(choice, "a", String(id), "red");
  assert.deepEqual([chosenFor(choice, "a", "0"), chosenFor(choice, "a", "999")], [undefined, "red"]);
});
