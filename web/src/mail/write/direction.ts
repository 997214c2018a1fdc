// The direction of a text. The editor takes it from the first letter, but not every recipient's program can do that.
import { htmlToText } from "./conversion";

const RIGHT_TO_LEFT = /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc]/;

export const directionOf = (html: string) =>
  RIGHT_TO_LEFT.test(/\p{L}/u.exec(htmlToText(html))?.[0] ?? "") ? "rtl" : "ltr";

// Webmail drops the attributes of html and body, so there is an element within them.
const [START, END] = ['<!DOCTYPE html><html dir="rtl"><body><div dir="rtl">', "</div></body></html>"];

/** The HTML part for the editor's content. */
export const documentOf = (html: string) =>
  directionOf(html) === "rtl" ? START + html + END : `<!DOCTYPE html><html><body>${html}</body></html>`;

/** For a draft that is edited again, which would otherwise gain an element each time. */
export const withoutDirection = (html: string) =>
  html.startsWith(START) && html.trimEnd().endsWith(END) ? html.trimEnd().slice(START.length, -END.length) : html;
