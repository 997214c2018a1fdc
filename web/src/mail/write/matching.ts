// Finds people by the beginnings of words.

/** Unicode does not take these apart into a letter and an accent. */
export const PLAIN_LETTERS: Record<string, string> = {
  ø: "o",
  ł: "l",
  đ: "d",
  ð: "d",
  ı: "i",
  ß: "ss",
  æ: "ae",
  œ: "oe",
};

/** In lower case, and without accents. */
export const folded = (text: string) =>
  text
    .normalize("NFD")
    .toLowerCase()
    .replace(/[\p{M}øłđðıßæœ]/gu, (letter) => PLAIN_LETTERS[letter] ?? "");

/** It costs more than matching, so a long list keeps it. */
export const searchableText = (text: string) => folded(` ${text}`);

/** Each typed word must begin a word of the searchable text. Chinese and Japanese names have no spaces. */
export function matcherOf(typed: string): (searchable: string) => boolean {
  const patterns = folded(typed)
    .split(/\s+/)
    .map((word) => {
      const literal = word.replace(/[$()*+.?[\\\]^{|}]/g, "\\$&");
      return new RegExp(/^[\p{Cased}\d]/u.test(word) ? `[ .@_(+';-]${literal}` : literal);
    });
  return (searchable) => patterns.every((pattern) => pattern.test(searchable));
}
