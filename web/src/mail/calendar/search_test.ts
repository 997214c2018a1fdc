import assert from "node:assert/strict";
import { test } from "node:test";
import { blankFields, type Fields } from "./event";
import { eventMatcherOf, exactTests, lettersOf, longestWordOf, looseTests, shownOf } from "./search";

const eventWith = (some: Partial<Fields> & { recurrenceId?: number }, start = 0) => ({
  ...blankFields({ isAllDay: false, start, end: start + 1 }, ""),
  href: "a",
  ...some,
});

test("all words must occur, in any field and order, with any accents", () => {
  const event = eventWith({ title: "Lunch with José Müller", location: "Zürich", description: "Søren pays" });
  for (const text of ["Muller", "zurich", "lunch José", "JOSE zür", "soren"])
    assert.ok(eventMatcherOf(text)(event), text);
  assert.ok(!eventMatcherOf("lunch Bern")(event));
  assert.deepEqual([longestWordOf(" a lunch José"), longestWordOf(" ")], ["lunch", undefined]);
});

test("the loose tests pass what has the word with other accents", () => {
  // As the server's i;unicode-casemap.
  const has = (text: string, letter: string) => text.normalize("NFKD").toLowerCase().includes(letter);
  const rows = [
    ["Muller", "Müller"],
    ["Müller", "Muller"],
    ["dvorak", "Dvořák"],
    ["lodz", "Łódź"],
    ["strasse", "Straße"],
    ["søren", "Soren"],
  ] as const;
  for (const [word, text] of rows) {
    const { letters, others } = lettersOf(word);
    assert.ok(letters.every((one) => has(text, one)) || others.some((one) => has(text, one)), word);
  }
});

test("a filter stays within the server's 50 elements", () => {
  for (const tests of [exactTests, looseTests]) {
    const markup = tests("Ölbissaeoedichtungswerk").map((one) => one.markup);
    assert.ok(markup.join("").split("<c:").length - 1 + 2 <= 50);
  }
});

test("a renamed date is found alone, and a series as its next dates or its first", () => {
  const [series, renamed, first] = [
    eventWith({ rule: { freq: "DAILY" } }),
    eventWith({ recurrenceId: 9 }, 9),
    eventWith({}),
  ];
  const instances = [7, 6, 5, 4, 3, 2].map((id) => eventWith({ recurrenceId: id }, id));
  assert.deepEqual(
    shownOf([renamed], [], () => first),
    [renamed],
  );
  assert.deepEqual(
    shownOf([series, renamed], instances, () => first).map(({ recurrenceId }) => recurrenceId),
    [2, 3, 4, 5, 6],
  );
  assert.deepEqual(
    shownOf([series], [], () => first),
    [first],
  );
});
