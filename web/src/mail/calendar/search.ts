// Which events a search finds. The server compares one text with its accents, so it only narrows the search down by the
// longest word, and the page decides.
import { element, type Markup } from "../dav/xml";
import { folded, PLAIN_LETTERS } from "../write/matching";
import type { Fields } from "./event";

export const SHORT_PROPERTIES = ["SUMMARY", "LOCATION"];
const PROPERTIES = [...SHORT_PROPERTIES, "DESCRIPTION", "ATTENDEE"];
/** A filter may have 50 elements. */
const LETTERS_MAX = 10;

const wordsOf = (text: string) => text.split(/\s+/).filter((word) => folded(word) !== "");

export const longestWordOf = (text: string) => wordsOf(text).sort((a, b) => b.length - a.length)[0];

/** Each word must occur somewhere in the event, whatever its case and accents. */
export function eventMatcherOf(text: string): (event: Fields) => boolean {
  const words = wordsOf(text).map(folded);
  return ({ title, location, description, attendees }) => {
    const people = attendees.map(({ name, email }) => `${name ?? ""} ${email}`);
    const whole = folded([title, location, description, ...people].join(" "));
    return words.every((word) => whole.includes(word));
  };
}

const containing = (text: string) => element("c:text-match", text, { collation: "i;unicode-casemap" });

/** Any of them finds the word as it is typed, or without its accents. */
export const exactTests = (word: string): Markup[] =>
  [...new Set([word.toLowerCase(), folded(word)])].flatMap((text) => [
    ...PROPERTIES.map((name) => element("c:prop-filter", [containing(text)], { name })),
    element("c:prop-filter", [element("c:param-filter", [containing(text)], { name: "CN" })], { name: "ATTENDEE" }),
  ]);

/**
 * A text that has the word with any accents has all of `letters`, since the server writes "ü" as "u" and a mark. Or it has
 * one of `others`, which the server cannot take apart, such as "ø".
 */
export function lettersOf(word: string): { letters: string[]; others: string[] } {
  const plain = folded(word);
  const others = Object.entries(PLAIN_LETTERS).filter(([letter, its]) => letter !== "ı" && plain.includes(its));
  return { letters: [...new Set(plain)].slice(0, LETTERS_MAX), others: others.map(([letter]) => letter) };
}

/** Any of them finds what may have the word with other accents. A description would nearly always pass. */
export function looseTests(word: string): Markup[] {
  const { letters, others } = lettersOf(word);
  return SHORT_PROPERTIES.flatMap((name) => [
    element("c:prop-filter", letters.map(containing), { name }),
    ...(others.length > 0 ? [element("c:prop-filter", others.map(containing), { name, test: "anyof" })] : []),
  ]);
}

const FOUND_INSTANCES_MAX = 5;

type Found = Fields & { href: string; recurrenceId?: number };

/**
 * `found` are the stored events that match, and `instances` those coming dates of their series that do. A series shows as
 * its next dates, or else as what `firstOf` gives. A date that matches while its series does not shows alone.
 */
export function shownOf<One extends Found>(found: One[], instances: One[], firstOf: (series: One) => One): One[] {
  const isSeries = (one: One) => !!one.rule && one.recurrenceId === undefined;
  const series = new Set(found.filter(isSeries).map(({ href }) => href));
  return found.flatMap((one) => {
    if (!isSeries(one)) return series.has(one.href) ? [] : [one];
    const next = instances.filter(({ href }) => href === one.href).sort((a, b) => a.when.start - b.when.start);
    return next.length > 0 ? next.slice(0, FOUND_INSTANCES_MAX) : [firstOf(one)];
  });
}
