// What is done to a message in its frame: its history is folded, its colours suit a dark screen, and it fits the width.
import { elementsOf } from "./sanitise";

/** Mail is written for clients that add few styles. */
export const FRAME_STYLE = `
html { font: 15px/1.5 system-ui, sans-serif; color: light-dark(#1b2433, #e4e8ee); text-size-adjust: none }
body { overflow-wrap: break-word }
:where(a:any-link) { color: light-dark(#1558c0, #8ab8ff) }
:where(pre) { white-space: pre-wrap }
:where(body > :first-child, body > div:first-child > :first-child) { margin-top: 0 }
:where(blockquote[type=cite]) { margin: .5em 0; padding-left: .8em; border-left: 2px solid #8886 }
:where(html[data-paper] body) { line-height: normal }
:where(html[data-paper=dark] body) { padding: 8px }
:where(html:not([data-paper]) img:not([src^="data:image/svg"])) { background: light-dark(transparent, #fff) }
[data-wide][data-wide] { min-width: 0 !important; max-width: 100% !important; box-sizing: border-box !important }
[data-long] { overflow-wrap: anywhere }
:is(table, div, body)[data-wide][data-wide] { width: 100% !important }
:is(td, th, col)[data-wide][data-wide] { width: auto !important }
img[data-wide][data-wide] { height: auto !important }
[data-fold] > summary { display: block; width: 32px; margin: 8px 2px; padding: 4px 0; cursor: pointer; text-align: center;
  font: 700 11px/16px sans-serif; letter-spacing: 1px; color: light-dark(#566173, #a3adbd); border-radius: 12px;
  background: #8883 content-box }
[data-fold] > summary::before { content: "•••" }`;

/**
 * The frame is as high as its content. If the content's height could follow the frame's, both would grow without end.
 * These are style attributes, because the message's style sheet could override any rule.
 */
export function pinFlow(body: HTMLElement): void {
  const inFlow = "height: auto; min-height: 0; max-height: none; margin: 0;";
  for (const [element, css] of [
    [body.ownerDocument.documentElement, `${inFlow} position: static; overflow: auto hidden;`],
    [body, `${inFlow} position: relative; overflow: visible; display: flow-root;`],
  ] as const)
    element.style.cssText += css.replace(/;/g, " !important;");
}

const QUOTES = ".gmail_quote, .yahoo_quoted, .protonmail_quote, blockquote[type=cite]";
/** After these, the earlier mail follows without a mark. */
const HISTORY_STARTS = `#appendonsend, #divRplyFwdMsg, .OutlookMessageHeader, #isReplyContent,
  div[style*="rgb(225, 225, 225)"]:has(b), div[style*="rgb(181, 196, 223)"]:has(b)`;
const SIGNATURE_CHARACTERS_MAX = 400;

/** The text before and after the nodes. */
function textAround(body: HTMLElement, first: Node, last: Node): [string, string] {
  const [before, after] = [body.ownerDocument.createRange(), body.ownerDocument.createRange()];
  for (const range of [before, after]) range.selectNodeContents(body);
  before.setEndBefore(first);
  after.setStartAfter(last);
  return [before.toString().trim(), after.toString().trim()];
}

function historyIn(body: HTMLElement): ChildNode[] {
  let start = body.querySelector(HISTORY_STARTS);
  if (start && !start.closest(QUOTES)) {
    while (!start.nextElementSibling && start.parentElement && start.parentElement !== body) {
      if (start.previousElementSibling) break;
      start = start.parentElement;
    }
    const siblings = [...(start.parentNode?.childNodes ?? [])];
    return siblings.slice(siblings.indexOf(start));
  }
  const quote = [...body.querySelectorAll(QUOTES)].filter((one) => !one.parentElement?.closest(QUOTES)).pop();
  // Gmail also puts answers between the quoted lines into its element.
  if (!quote || quote.querySelectorAll(":scope > blockquote").length > 1) return [];
  const inner = quote.localName === "div" && quote.querySelector(":scope > blockquote");
  const [, after] = textAround(body, quote, inner || quote);
  if (after && !(after.startsWith("--") && after.length < SIGNATURE_CHARACTERS_MAX)) return [];
  const attribution = quote.previousElementSibling;
  const isOnlyAttribution = attribution?.matches(".moz-cite-prefix") && !attribution.querySelector("br ~ br");
  return attribution && isOnlyAttribution ? [attribution, quote] : [quote];
}

/** With an element that needs no script. Nothing is folded if nothing else would be left to read. */
export function foldHistory(body: HTMLElement, label: string): HTMLDetailsElement | undefined {
  const nodes = historyIn(body);
  const [first] = nodes;
  if (!first || !textAround(body, first, first)[0]) return undefined;
  const [fold, summary] = [document.createElement("details"), document.createElement("summary")];
  fold.dataset.fold = "";
  summary.title = summary.ariaLabel = label;
  first.before(fold);
  fold.append(summary, ...nodes);
  return fold;
}

const channelsOf = (colour: string) => colour.match(/[\d.]+/g)?.map(Number) ?? [];
const isClear = (colour: string) => channelsOf(colour)[3] === 0;
const isTinted = (colour: string) => !isClear(colour) && channelsOf(colour).some((value, i) => i < 3 && value < 250);

/** The same hue, light enough for a dark ground. Black and dark grey become the colour of other text. */
const lightened = (colour: string) => `oklch(from ${colour} max(0.76, min(0.92, 1.1 - l * 0.6), l) min(c, 0.13) h)`;

const ADAPTED_ELEMENTS_MAX = 4000;

/**
 * Gives a letter colours for both schemes. What has a background of its own, such as a marked word, keeps its colours.
 * False for a message with a design, whose pictures and colours only work on the white that its sender assumed.
 */
export function adaptColours(body: HTMLElement, imageCount: number): boolean {
  const elements = elementsOf(body);
  const isLaidOut = body.querySelector("table table, table[width] img") !== null;
  if (elements.length > ADAPTED_ELEMENTS_MAX || (isLaidOut && imageCount > 0)) return false;
  const looks = new Map<Element | null, { color: string; background: string }>();
  for (const element of elements) {
    const { color, backgroundColor, backgroundImage } = getComputedStyle(element);
    if (backgroundImage !== "none") return false;
    looks.set(element, { color, background: backgroundColor });
  }
  if ([body.ownerDocument.documentElement, body].some((one) => isTinted(getComputedStyle(one).backgroundColor)))
    return false;
  const kept = new Set<Element | null>();
  for (const element of elements) {
    const { color = "", background = "" } = looks.get(element) ?? {};
    const set = (property: string, value: string) => element.style.setProperty(property, value, "important");
    if (kept.has(element.parentElement)) {
      kept.add(element);
    } else if (isTinted(background)) {
      kept.add(element);
      set("color-scheme", "light");
      set("color", color);
    } else {
      const isParents = color === looks.get(element.parentElement)?.color;
      set("color", isParents ? "inherit" : `light-dark(${color}, ${lightened(color)})`);
      if (!isClear(background)) set("background-color", "transparent");
    }
  }
  return true;
}

/** The small print of a design can still be read at this size. What is wider then scrolls sideways. */
const DESIGN_ZOOM_MIN = 0.7;
/** Below this, a letter's table is hard to read, so it keeps its size and the frame scrolls sideways. */
const LETTER_ZOOM_MIN = 0.75;

/** A design that is only a little too wide keeps its layout. */
const UNNOTICED_ZOOM = 0.88;

/** Only these may break in a word. If all could, a table would squeeze its columns to one letter. */
export function markLongWords(body: HTMLElement): void {
  const walker = document.createTreeWalker(body, NodeFilter.SHOW_TEXT);
  while (walker.nextNode()) {
    const { nodeValue, parentElement } = walker.currentNode;
    if (parentElement && /[^ \t\n]{28}/.test(nodeValue ?? "")) parentElement.dataset.long = "";
  }
}

/** First what is too wide gives up its width, and then all shrinks. */
export function fitWidth(body: HTMLElement): void {
  const root = body.ownerDocument.documentElement;
  const width = root.clientWidth;
  const overflows = () => root.scrollWidth > width + 1;
  body.style.removeProperty("zoom");
  for (const element of root.querySelectorAll("[data-wide]")) element.removeAttribute("data-wide");
  // Twice, since the padding of what has been narrowed leaves less room for what is in it.
  for (const share of [1, 0.8]) {
    if (!overflows() || ("paper" in root.dataset && width / root.scrollWidth >= UNNOTICED_ZOOM)) break;
    for (const element of elementsOf(body).filter((one) => one.offsetWidth > width * share)) element.dataset.wide = "";
  }
  const zoom = width / root.scrollWidth;
  if (overflows() && ("paper" in root.dataset || zoom >= LETTER_ZOOM_MIN))
    body.style.setProperty("zoom", String(Math.max(DESIGN_ZOOM_MIN, zoom)), "important");
}

export function heightOf(body: HTMLElement): number {
  const root = body.ownerDocument.documentElement;
  const scrollBar = (body.ownerDocument.defaultView?.innerHeight ?? 0) - root.clientHeight;
  const content = body.scrollHeight * Number(body.style.zoom || 1);
  return Math.ceil(Math.max(root.getBoundingClientRect().height, content)) + scrollBar;
}
