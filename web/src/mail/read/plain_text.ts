// The structure of a plain text: its paragraphs as the sender wrote them, its quotes and its links.
import { WHEN } from "./new_text";
import { linkTarget } from "./references";

export interface Link {
  text: string;
  href: string;
}

// A URL ends at a space, a quotation mark, or the punctuation of Chinese and Japanese, which no space follows.
const LINK =
  /\b(?:https?:\/\/|www\.|mailto:)[^\s<>"“”«»\u3000-\u303f\uff00-\uffef]{2,2000}|\b[\w.+-]{1,64}@[a-z\d-]{1,63}(?:\.[a-z\d-]{1,63}){1,8}/gi;
const OPENING: Record<string, string> = { ")": "(", "]": "[", "}": "{" };
const CLOSING_MARKS_MAX = 8;

function withoutPunctuation(url: string, marksLeft = CLOSING_MARKS_MAX): string {
  const [body, last] = [url.slice(0, -1), url.slice(-1)];
  const opening = OPENING[last];
  const isPaired = opening && body.split(opening).length > body.split(last).length;
  return marksLeft > 0 && /[.,;:!?'*)\]}]/.test(last) && !isPaired ? withoutPunctuation(body, marksLeft - 1) : url;
}

export function linkify(text: string): (string | Link)[] {
  const pieces: (string | Link)[] = [];
  let end = 0;
  for (const { 0: found, index } of text.matchAll(LINK)) {
    const shown = withoutPunctuation(found);
    const href = linkTarget(/^(https?:|www\.|mailto:)/i.test(shown) ? shown : `mailto:${shown}`);
    if (!href) continue;
    pieces.push(text.slice(end, index), { text: shown, href });
    end = index + shown.length;
  }
  return [...pieces, text.slice(end)].filter(Boolean);
}

export type Block = string | { kind: "quote" | "folded"; blocks: Block[] };

interface Line {
  depth: number;
  text: string;
}

const DEPTH_MAX = 12;
/** A longer quote between a sender's own lines is folded too, but for its end, to which the answer refers. */
const OPEN_QUOTE_LINES_MAX = 16;
const CONTEXT_LINES = 6;
const SIGNATURE_OR_FOOTER = /^(-- ?|_{20,})$/;
const ORIGINAL_MESSAGE =
  /^ ?-{2,} ?(original message|ursprüngliche nachricht|message d'origine|原始邮件|元のメッセージ)/i;

function lineOf(text: string): Line {
  const marks = /^>( ?>){0,40} ?/.exec(text)?.[0] ?? "";
  return { depth: Math.min(marks.split(">").length - 1, DEPTH_MAX), text: text.slice(marks.length) };
}

/** RFC 3676: a line that ends with a space goes on in the next one. */
function unflow(lines: Line[], deletesSpace: boolean): Line[] {
  const joined: Line[] = [];
  let open: Line | undefined;
  for (const { depth, text } of lines) {
    const own = depth === 0 ? text.replace(/^ /, "") : text;
    const flows = own.endsWith(" ") && own !== "-- ";
    const content = flows && deletesSpace ? own.slice(0, -1) : own;
    if (open?.depth === depth && own !== "-- ") open.text += content;
    else joined.push({ depth, text: content });
    open = flows ? joined.at(-1) : undefined;
  }
  return joined;
}

/** Neighbours that are all quoted more deeply than `depth`, or all not. */
function runsOf(lines: Line[], depth: number): Line[][] {
  const runs: Line[][] = [];
  for (const line of lines) {
    const last = runs.at(-1);
    if (last?.[0] && last[0].depth > depth === line.depth > depth) last.push(line);
    else runs.push([line]);
  }
  return runs;
}

function blocksOf(lines: Line[], depth = 0): Block[] {
  return runsOf(lines, depth).flatMap((run): Block[] => {
    if (run[0]?.depth !== depth) return [{ kind: "quote", blocks: blocksOf(run, depth + 1) }];
    const text = run.map((line) => line.text).join("\n");
    return text.trim() ? [text.replace(/^\n+/, "").trimEnd()] : [];
  });
}

const folded = (lines: Line[]): Block => ({ kind: "folded", blocks: blocksOf(lines) });
const isOwnText = (line: Line) => line.depth === 0 && line.text.trim() !== "";

/** The first half of an attribution. A sentence of the answer may begin alike, but it has an end. */
const isCutOff = (line?: Line) => line?.depth === 0 && WHEN.test(line.text) && !/[.!?。]\s*$/.test(line.text);

/** Where the earlier mail below an answer begins and ends, with the line that says who wrote it. */
function historyIn(lines: Line[]): [start: number, end: number] | undefined {
  const marked = lines.findIndex((line) => line.depth === 0 && ORIGINAL_MESSAGE.test(line.text));
  if (marked >= 0) return [marked, lines.length];
  const end = lines.map((line) => line.depth > 0).lastIndexOf(true) + 1;
  const after = lines.slice(end).find(isOwnText);
  if (end === 0 || (after && !SIGNATURE_OR_FOOTER.test(after.text))) return undefined;
  const own = lines.slice(0, end).map(isOwnText).lastIndexOf(true);
  if (!/[:：]$/.test(lines[own]?.text.trimEnd() ?? "")) return [own + 1, end];
  const isWrapped = isCutOff(lines[own - 1]);
  return [own - Number(isWrapped), end];
}

const withLongQuotesFolded = (lines: Line[]) =>
  runsOf(lines, 0).flatMap((run) =>
    run[0]?.depth && run.length > OPEN_QUOTE_LINES_MAX
      ? [folded(run.slice(0, -CONTEXT_LINES)), ...blocksOf(run.slice(-CONTEXT_LINES))]
      : blocksOf(run),
  );

const isFlowed = (contentType: string) => /format="?flowed/i.test(contentType);

function linesOf(text: string, contentType: string): Line[] {
  const raw = text.split(/\r?\n/).map(lineOf);
  return isFlowed(contentType) ? unflow(raw, /delsp="?yes/i.test(contentType)) : raw;
}

/** The lines that the reader sees, as a text that is not flowed. */
export function unflowed(text: string, contentType: string): string {
  if (!isFlowed(contentType)) return text;
  // The space keeps a sender's own ">" from becoming the mark of a quote.
  const written = ({ depth, text }: Line) =>
    depth > 0 || text.startsWith(">") ? `${">".repeat(depth)} ${text}` : text;
  return linesOf(text, contentType).map(written).join("\n");
}

export const textOfBlock = (block: Block): string =>
  typeof block === "string" ? block : block.blocks.map(textOfBlock).join("\n\n");

export function parseText(text: string, contentType: string, foldsQuotes: boolean): Block[] {
  const lines = linesOf(text, contentType);
  if (!foldsQuotes) return blocksOf(lines);
  const [start, end] = historyIn(lines) ?? [lines.length, lines.length];
  if (!lines.slice(0, start).some(isOwnText)) return blocksOf(lines);
  const history = start < end ? [folded(lines.slice(start, end))] : [];
  return [...withLongQuotesFolded(lines.slice(0, start)), ...history, ...blocksOf(lines.slice(end))];
}

/** A patch or a table, which only a font of fixed width shows properly. */
export const needsFixedWidth = (text: string) =>
  /^(> ?){0,9}@@ -\d/m.test(text) || (text.match(/^.{0,80}[^\s.>] {3,60}\S/gm)?.length ?? 0) >= 4;
