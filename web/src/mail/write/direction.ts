// The direction of a text and of its paragraphs. The editor takes it from the first letter, but not every recipient's
// program can do that.
import { htmlToText, TOKEN, VOID } from "./conversion";

const RIGHT_TO_LEFT = /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc]/;

/** `usual` is for a text without letters. */
export function directionOf(html: string, usual = "ltr"): string {
  const letter = /\p{L}/u.exec(htmlToText(html))?.[0];
  return !letter ? usual : RIGHT_TO_LEFT.test(letter) ? "rtl" : "ltr";
}

/** Tells a direction that follows from the letters from one that somebody has chosen. */
const MARK = "data-by-letter";
const MARKED = new RegExp(`(<\\w+) dir="\\w+" ${MARK}(?=[ >])`, "g");

/** Each paragraph that runs against `usual` says so, but in lists, tables, and what has a direction already. */
function withTurnedParagraphs(html: string, usual: string): string {
  const open: { start: number; isFixed: boolean }[] = [];
  let [done, copied, lastStart] = ["", 0, -1];
  for (const { 1: slash, 2: name, 3: attributes = "", index } of html.matchAll(TOKEN)) {
    if (!name || VOID.test(name)) continue;
    const isParagraph = name === "div" || name === "p";
    if (!slash) {
      const isFixed = !!open.at(-1)?.isFixed || name === "li" || name === "table" || /\sdir="/.test(attributes);
      open.push({ start: index, isFixed });
      if (isParagraph || name === "li" || name === "table") lastStart = index;
      continue;
    }
    const tag = open.pop();
    if (!isParagraph || tag?.start !== lastStart || tag.isFixed) continue;
    const direction = directionOf(html.slice(tag.start, index), usual);
    if (direction === usual) continue;
    const nameEnd = tag.start + 1 + name.length;
    done += `${html.slice(copied, nameEnd)} dir="${direction}" ${MARK}`;
    copied = nameEnd;
  }
  return done + html.slice(copied);
}

// Webmail drops the attributes of html and body, so there is an element within them.
const [START, END] = ['<!DOCTYPE html><html dir="rtl"><body><div dir="rtl">', "</div></body></html>"];

/** The HTML part for the editor's content. */
export function documentOf(html: string): string {
  const direction = directionOf(html);
  const body = withTurnedParagraphs(html, direction);
  return direction === "rtl" ? START + body + END : `<!DOCTYPE html><html><body>${body}</body></html>`;
}

/** For a draft that is edited again, which would otherwise gain an element each time, and no longer follow its letters. */
export function withoutDirection(html: string): string {
  const isWrapped = html.startsWith(START) && html.trimEnd().endsWith(END);
  return (isWrapped ? html.trimEnd().slice(START.length, -END.length) : html).replace(MARKED, "$1");
}
