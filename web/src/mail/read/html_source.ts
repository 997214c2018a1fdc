// What the source of an HTML part tells before it is parsed. This decides what is listed, and never what is safe.

/** Each alternative also ends at the end of the text, so that no search goes back. */
const UNSHOWN = String.raw`<!--[^]*?(?:-->|$)|<(script|template|title|xml)\b[^]*?(?:<\/\1\s*>|$)`;
const SPACE = String.raw`[\s\u200b-\u200d.…_-]+|&(?:nbsp|zwnj|#160|#xa0|#8203);`;
const NO_TEXT = new RegExp(String.raw`${UNSHOWN}|<style\b[^]*?(?:<\/style\s*>|$)|(<[a-z/!?][^>]*>?)|${SPACE}`, "iy");
const DRAWS = /^<(img|hr|li|video|audio)\b|\bbackground\s?=|url\(/i;
const ONE_PIXEL = /\s(width|height)\s?=\s?["']?[01](px)?["'\s/>]/i;

/** Whether it has neither a word nor a picture. */
export function isBlank(html: string): boolean {
  for (NO_TEXT.lastIndex = 0; NO_TEXT.lastIndex < html.length;) {
    const found = NO_TEXT.exec(html);
    const tag = found?.[2] ?? "";
    if (!found || (DRAWS.test(tag) && !ONE_PIXEL.test(tag))) return false;
  }
  return true;
}

/** A browser drops all that follows a quotation mark that no other closes. Such a tag becomes text instead. */
export function withoutEndlessTag(html: string): string {
  const quote = html.lastIndexOf('"');
  const start = html.lastIndexOf("<", quote);
  const isEndless = start >= 0 && /^<[a-z][^">]*("[^"]*"[^">]*){0,40}"$/i.test(html.slice(start, quote + 1));
  return isEndless && html[quote - 1] === "=" ? `${html.slice(0, start)}&lt;${html.slice(start + 1)}` : html;
}

const IMAGE = /((?:\b(?:src|background)\s?=\s?|url\()["']?)([^\s"'<>)]+)/gi;

/** The addresses of its images, without those that only Outlook's comments name. */
export const imagesIn = (html: string) =>
  [...html.replace(new RegExp(UNSHOWN, "gi"), "").matchAll(IMAGE)].map(([, , url = ""]) => url);

/** An image keeps its address if `replacement` gives none. */
export const replaceImages = (html: string, replacement: (url: string) => string | undefined) =>
  html.replace(IMAGE, (_, start: string, url: string) => start + (replacement(url.replaceAll("&amp;", "&")) ?? url));
