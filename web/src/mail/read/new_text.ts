// Whether what looks like a quotation has words that the earlier messages lack. Programs wrap, mark and head a quotation
// in their own ways, so only runs of words are compared.

/** A word is old if it stands in an old run of this many. A lone "No" below a quoted question is new. */
const RUN_WORDS = 3;
/** Of each text. What is longer counts as new. */
const CHARACTERS_MAX = 300_000;

const ADDRESSES = /<[^<>]{0,2000}>|\[[^[\]\n]{0,200}\]|\b(https?:\/\/|www\.|mailto:)\S*/g;
const WORD =
  /[\p{sc=Han}\p{sc=Hira}\p{sc=Kana}\p{sc=Thai}]|[^\P{L}\p{sc=Han}\p{sc=Hira}\p{sc=Kana}\p{sc=Thai}]+|\p{N}+/gu;

const FIELD =
  /^(from|sent|date|to|cc|subject|reply-to|importance|von|gesendet|datum|an|betreff|de|envoyé|à|objet|enviado( el)?|fecha|para|asunto|发件人|发送时间|收件人|抄送|主题|差出人|送信日時|宛先|件名)\*?\s?[:：]/;
const RULE = /^-{2,}[^-]{1,40}-{2,}$/;
const WROTE = /(wrote|writes|schrieb.*|a écrit|escribió|ha scritto|schreef.*|写道|\d:\d\d.*|@.*)\s?[:：]$/;
/** How the line begins that says who wrote and when. */
export const WHEN = /^((on|am|le|el|il|op|在) .*\d|\d{4}\/\d.*、)/i;
const HEADING_CHARACTERS_MAX = 300;

const linesOf = (text: string) =>
  text
    .slice(0, CHARACTERS_MAX)
    .toLowerCase()
    .split("\n")
    .map((line) => line.replace(/^[\s>*]+/, "").trimEnd());

/** The quoting program has written these: who wrote and when, or a copy of the header with its wrapped lines. */
function withoutHeadings(lines: string[]): string[] {
  const saysWho = (line = "") => line.length < HEADING_CHARACTERS_MAX && WROTE.test(line);
  let isInHeader = false;
  return lines.map((line, at) => {
    const next = lines[at + 1] ?? "";
    isInHeader = FIELD.test(line)
      ? isInHeader || /^(from|von|de|发件人|差出人)\*?\s?[:：]/.test(line)
      : isInHeader && line !== "" && (/[@;]/.test(line) || FIELD.test(next));
    const isWrapped = line.length < HEADING_CHARACTERS_MAX && WHEN.test(line) && saysWho(next);
    return isInHeader || isWrapped || saysWho(line) || RULE.test(line) ? "" : line;
  });
}

/** The words of each line that has any. */
const wordsOf = (text: string) =>
  withoutHeadings(linesOf(text))
    .join("\n")
    .replace(ADDRESSES, " ")
    .split("\n")
    .map((line): string[] => line.match(WORD) ?? [])
    .filter((words) => words.length > 0);

const runAt = (words: string[], at: number) => words.slice(at, at + RUN_WORDS).join(" ");

/** `earlier` is read only as far as it is needed. */
export function hasNewText(quoted: string, earlier: Iterable<string>): boolean {
  if (quoted.length > CHARACTERS_MAX) return true;
  const lines = wordsOf(quoted);
  const words = lines.flat();
  const isOld = words.map(() => false);
  for (const text of earlier) {
    const itsLines = wordsOf(text);
    const itsWords = itsLines.flat();
    const old = new Set([...itsLines.map((line) => line.join(" ")), ...itsWords.map((_, at) => runAt(itsWords, at))]);
    let start = 0;
    for (const line of lines) {
      if (old.has(line.join(" "))) isOld.fill(true, start, start + line.length);
      start += line.length;
    }
    for (let at = 0; at + RUN_WORDS <= words.length; at++)
      if (old.has(runAt(words, at))) isOld.fill(true, at, at + RUN_WORDS);
    if (!isOld.includes(false)) break;
  }
  return isOld.includes(false);
}
