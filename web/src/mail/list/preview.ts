// The beginning of a message, as its row shows it.

const OPENING = String.raw`\b(?:On|Am|Le|El|Il|Op) \D{0,16}\d`;
const CLOSING = String.raw` (?:wrote|a écrit|escribió|ha scritto)\s?:| (?:schrieb|schreef) [^:]{1,100}:`;
const JAPANESE = String.raw`\d{4}/\d[^、]{1,24}、.{1,100}?書きました[:：]`;
/** Nothing tells where a name before "于" begins, so that stays. */
const CHINESE = String.raw`(?:在 |<?[\w.+-]+@\S+ 于 )\d{4}.{1,120}?写道[:：]`;
/** An answer may begin with a date too, so the last opening counts. */
const ATTRIBUTION = new RegExp(`${OPENING}(?:(?!${OPENING}).){4,140}?(?:${CLOSING})|${JAPANESE}|${CHINESE}`, "g");
const YEAR_OR_CLOCK = /\d{4}|\d:\d\d/;

/** The server leaves out a quotation, but not the line that introduces it. */
export const withoutAttribution = (preview: string) =>
  preview.replace(ATTRIBUTION, (line) => (YEAR_OR_CLOCK.test(line) ? "" : line)).trim();
