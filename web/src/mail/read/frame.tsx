// Shows sanitised HTML in a frame, which is as high as its content and follows the page's theme.
import { useLayoutEffect, useRef } from "preact/hooks";
import { t } from "../../core/texts";
import { pauseAfter } from "../jmap/client";
import { handleShortcut } from "../ui/shortcuts";
import { compose } from "../write/composer";
import { htmlToText } from "../write/conversion";
import { addFrameTo, addStyle, emptyPageIn } from "./empty_frame";
import type { FoldReview } from "./fold_review";
import { adaptColours, fitWidth, foldHistory, FRAME_STYLE, heightOf, markLongWords, pinFlow } from "./frame_layout";
import type { HtmlContent } from "./html_content";
import { decoded } from "./references";

/** An address opens the composer. A link to a place in the message must scroll the page around the frame. */
export function followLink(event: MouseEvent): void {
  const link = (event.target as Partial<Element>).closest?.("a[href]");
  const href = link?.getAttribute("href") ?? "";
  if (!link || !/^(mailto:|#)/.test(href)) return;
  event.preventDefault();
  if (href.startsWith("mailto:")) return compose({ mailto: href });
  const name = decoded(href.slice(1));
  (link.ownerDocument.getElementById(name) ?? link.ownerDocument.getElementsByName(name)[0])?.scrollIntoView();
}

export const isPrintKey = (event: KeyboardEvent) => event.key === "p" && (event.ctrlKey || event.metaKey);

/** The page around the frame has the shortcuts, and keeps the session alive while the user is active. */
function forwardInput(page: Document): void {
  page.addEventListener("click", followLink);
  page.addEventListener("keydown", (event) => {
    if (!isPrintKey(event)) return handleShortcut(event);
    event.preventDefault();
    dispatchEvent(new KeyboardEvent("keydown", event));
  });
  for (const type of ["pointerdown", "keydown"])
    page.addEventListener(type, () => dispatchEvent(new Event("pointerdown")));
}

function followScheme(root: HTMLElement, isAdapted: boolean, signal: AbortSignal): void {
  const system = matchMedia("(prefers-color-scheme: dark)");
  const apply = () => {
    const { theme } = document.documentElement.dataset;
    const scheme = theme === "light" || theme === "dark" ? theme : system.matches ? "dark" : "light";
    if (isAdapted) root.style.setProperty("color-scheme", scheme);
    else root.dataset.paper = scheme;
  };
  apply();
  system.addEventListener("change", apply, { signal });
  const observer = new MutationObserver(apply);
  observer.observe(document.documentElement, { attributeFilter: ["data-theme"] });
  signal.addEventListener("abort", () => observer.disconnect());
}

function followSize(frame: HTMLIFrameElement, body: HTMLElement, signal: AbortSignal): void {
  let fittedWidth = 0;
  let request = 0;
  const update = () => {
    const root = body.ownerDocument.documentElement;
    if (signal.aborted || frame.clientWidth === 0) return;
    if (frame.clientWidth !== fittedWidth || root.scrollWidth > root.clientWidth + 1) fitWidth(body);
    fittedWidth = frame.clientWidth;
    frame.style.height = `${heightOf(body)}px`;
  };
  const updateSoon = () => {
    cancelAnimationFrame(request);
    request = requestAnimationFrame(update);
  };
  const observer = new ResizeObserver(updateSoon);
  for (const element of [frame, body]) observer.observe(element);
  body.addEventListener("load", updateSoon, { capture: true });
  signal.addEventListener("abort", () => observer.disconnect());
  update();
}

/** What A4 and Letter leave for a message between their usual margins. */
const PAPER_PIXELS = 600;

/** The browser's own Print keeps the frame's height and cannot scroll it, so the layout must stay as wide as it is. */
function shrinkWhilePrinted(root: HTMLElement, signal: AbortSignal): void {
  const shrink = () => (root.style.zoom = String(Math.min(1, PAPER_PIXELS / root.scrollWidth)));
  addEventListener("beforeprint", shrink, { signal });
  addEventListener("afterprint", () => root.style.removeProperty("zoom"), { signal });
}

interface Props {
  content: HtmlContent;
  title: string;
  /** Without it, nothing is folded. */
  reviewFold?: FoldReview;
}

/** Once for a message, and only when it is in a frame, where it has its colours. True if they suit both schemes now. */
function arrange({ content: { body, imageCount }, reviewFold }: Props): boolean {
  body.dir ||= "auto";
  const isAdapted = adaptColours(body, imageCount);
  const fold = reviewFold && foldHistory(body, t("read.quoted"));
  if (fold) reviewFold(fold, htmlToText(fold.innerHTML));
  markLongWords(body);
  return isAdapted;
}

function show(holder: Element, props: Props, signal: AbortSignal): void {
  const { body, style } = props.content;
  const frame = Object.assign(addFrameTo(holder), { className: "read-frame", title: props.title });
  let isAdapted: boolean | undefined;
  let attempts = 0;
  const fill = (page: Document) => {
    addStyle(page.head, FRAME_STYLE);
    page.head.append(style);
    page.body.replaceWith(body);
    page.documentElement.lang = document.documentElement.lang;
    pinFlow(body);
    isAdapted ??= arrange(props);
    frame.classList.toggle("read-paper", !isAdapted);
    followScheme(page.documentElement, isAdapted, signal);
    followSize(frame, body, signal);
    shrinkWhilePrinted(page.documentElement, signal);
    forwardInput(page);
  };
  // A frame loads its page again whenever it is inserted, also as a part of a message that changes its place.
  frame.onload = () => {
    const page = emptyPageIn(frame);
    if (!page) void pauseAfter(undefined, attempts++).then(() => signal.aborted || holder.append(frame));
    else if (page.body !== body) fill(page);
  };
  signal.addEventListener("abort", () => frame.remove());
  const ready = emptyPageIn(frame);
  if (ready) fill(ready);
}

export function Frame(props: Props) {
  const holder = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const ending = new AbortController();
    if (holder.current) show(holder.current, props, ending.signal);
    return () => ending.abort();
    // eslint-disable-next-line react-hooks/exhaustive-deps -- The others belong to the same message.
  }, [props.content]);
  return <div ref={holder} />;
}
