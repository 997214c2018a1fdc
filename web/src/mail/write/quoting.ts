// The first text of a new message: its signature, and what it quotes or forwards.
import { withoutOutsideTag } from "../read/outside";
import { escapeHtml, htmlToText, QUOTE_STYLE, quoteText, textToHtml } from "./conversion";
import { directionOf } from "./direction";
import type { Identity } from "./types";

export const SIGNATURE_CLASS = "write-signature";
export const QUOTE_CLASS = "write-quote";

// The prefixes are never translated when written, since other programs would not know them.
const REPLY_PREFIXES = /^(\s*(re|aw|sv|antw|回复|回覆|答复)(\[\d+\])?\s*[:：])*\s*/i;
const FORWARD_PREFIXES = /^(\s*(fwd?|wg|转发|轉寄)\s*[:：])*\s*/i;

export const isForwardSubject = (subject: string) => subject.replace(FORWARD_PREFIXES, "") !== subject.trimStart();
export const replySubject = (subject: string) => `Re: ${withoutOutsideTag(subject).replace(REPLY_PREFIXES, "")}`;
export const forwardSubject = (subject: string) => `Fwd: ${withoutOutsideTag(subject).replace(FORWARD_PREFIXES, "")}`;

const GAP = "<div><br></div>";
const REFERENCES_MAX = 20;

interface Ancestry {
  messageId: string[] | null;
  inReplyTo: string[] | null;
  references: string[] | null;
}

/** The server refuses to write ids that are malformed. */
export const writableIds = (ids: string[] | null) => (ids ?? []).filter((id) => /^[!#-'*-;=?-~]{1,900}$/.test(id));

/** RFC 5322 §3.6.4. A long chain keeps its first and its latest ids. */
export function referencesAfter({ messageId, inReplyTo, references }: Ancestry): string[] {
  const all = writableIds([...(references ?? (inReplyTo?.length === 1 ? inReplyTo : [])), ...(messageId ?? [])]);
  return all.filter((_, at) => at === 0 || at > all.length - REFERENCES_MAX);
}

/** `body` is in the format of the new message. */
export interface Quoted {
  heading: string;
  body: string;
  isForward: boolean;
}

export function quotation({ heading, body, isForward }: Quoted, isRich: boolean): string {
  if (!isRich) return isForward ? `${heading}\n\n${body}` : `${heading}\n${quoteText(body)}`;
  const lines = heading.split("\n").map((line) => `<div>${escapeHtml(line)}</div>`);
  const dir = `dir="${directionOf(body)}"`;
  const rest = isForward
    ? `<div><br></div><div ${dir}>${body}</div>`
    : `<blockquote type="cite" style="${QUOTE_STYLE}" ${dir}>${body}</blockquote>`;
  return `<div class="${QUOTE_CLASS}">${lines.join("")}${rest}</div>`;
}

type Signatures = Pick<Identity, "textSignature" | "htmlSignature">;

/** Empty if there is none. The HTML must have been sanitised. */
export function signatureOf({ textSignature, htmlSignature }: Signatures, isRich: boolean): string {
  const text = (textSignature || htmlToText(htmlSignature)).replace(/^-- ?\r?\n/, "").trimEnd();
  if (!isRich) return text && `-- \n${text}`;
  const html = htmlSignature || (text && textToHtml(text));
  return html && `<div class="${SIGNATURE_CLASS}">${html}</div>`;
}

/** The text comes first, then the signature, then the quotation, with empty lines between them. */
export function firstBody(text: string, signature: string, quoted: string, isRich: boolean): string {
  const parts = [isRich ? textToHtml(text) : text, ...[signature, quoted].filter(Boolean)];
  return parts.join(isRich ? GAP : "\n\n");
}

const TEXT_QUOTE = /\n\n(.*[:：]\n>|-{5,} .* -{5,}\n)|$/;

/** What stands before the quotation at the end of a body, and that quotation with the empty line above it. */
export function splitAtQuote(body: string, isRich: boolean): [own: string, quote: string] {
  const start = isRich ? body.lastIndexOf(`<div class="${QUOTE_CLASS}">`) : body.search(TEXT_QUOTE);
  if (start < 0) return [body, ""];
  const at = isRich && start > GAP.length && body.endsWith(GAP, start) ? start - GAP.length : start;
  return [body.slice(0, at), body.slice(at)];
}

/** A signature that the user has edited stays. */
export function swapTextSignature(text: string, before: string, after: string): string {
  if (before) return text.replace(`\n\n${before}`, () => after && `\n\n${after}`);
  const quoteAt = text.search(TEXT_QUOTE);
  return after ? `${text.slice(0, quoteAt)}\n\n${after}${text.slice(quoteAt)}` : text;
}

/** The body in the other format. An unedited signature takes that format's form, so that it can still be exchanged. */
export function convertedBody(body: string, wasRich: boolean, signature: { text: string; html: string }): string {
  if (wasRich) {
    const [text, converted] = [htmlToText(body), htmlToText(signature.html)];
    return converted ? swapTextSignature(text, converted, signature.text) : text;
  }
  const at = signature.text ? `${body}\n`.indexOf(`\n${signature.text}\n`) : -1;
  if (at < 0) return textToHtml(body);
  const rest = body.slice(at + 1 + signature.text.length);
  return textToHtml(body.slice(0, at)) + signature.html + (rest && textToHtml(rest.slice(1)));
}
