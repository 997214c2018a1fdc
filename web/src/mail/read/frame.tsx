// Shows HTML in a frame in which no script runs, and whose own policy lets it load nothing (docs/design/webmail.md).
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { t } from "../../core/texts";
import { pauseAfter } from "../jmap/client";
import { handleShortcut } from "../ui/shortcuts";
import { compose } from "../write/composer";
import { adaptColours, fitWidth, foldHistory, FRAME_STYLE, heightOf, markLongWords } from "./frame_layout";
import type { HtmlContent } from "./html_content";

export const FRAME_URL = "frame.html";

/** Undefined if the frame has an error page instead, such as a load balancer's, which lacks the policy. */
export function emptyPageIn(frame: HTMLIFrameElement): Document | undefined {
  const page = frame.contentDocument;
  return page?.querySelector(`meta[http-equiv="Content-Security-Policy"][content^="default-src 'none'"]`)
    ? page
    : undefined;
}

export function addStyle(parent: ParentNode, css: string): void {
  parent.append(Object.assign(document.createElement("style"), { textContent: css }));
}

/** An address opens the composer. A link to a place in the message must scroll the page around the frame. */
export function followLink(event: MouseEvent): void {
  const link = (event.target as Partial<Element>).closest?.("a[href]");
  const href = link?.getAttribute("href") ?? "";
  if (!link || !/^(mailto:|#)/.test(href)) return;
  event.preventDefault();
  if (href.startsWith("mailto:")) return compose({ mailto: href });
  const name = href.slice(1);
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

interface Props {
  content: HtmlContent;
  title: string;
  foldsQuotes: boolean;
}

function fill(frame: HTMLIFrameElement, page: Document, { content, foldsQuotes }: Props, signal: AbortSignal): void {
  const { body, style, imageCount } = content;
  addStyle(page.head, FRAME_STYLE);
  page.head.append(style);
  page.body.replaceWith(body);
  page.documentElement.lang = document.documentElement.lang;
  body.dir ||= "auto";
  const isAdapted = adaptColours(body, imageCount);
  if (foldsQuotes) foldHistory(body, t("read.quoted"));
  markLongWords(body);
  frame.classList.toggle("read-paper", !isAdapted);
  followScheme(page.documentElement, isAdapted, signal);
  followSize(frame, body, signal);
  forwardInput(page);
}

export function Frame(props: Props) {
  const [attempt, setAttempt] = useState(0);
  const ending = useRef(new AbortController()).current;
  useLayoutEffect(() => () => ending.abort(), [ending]);
  const onLoad = (frame: HTMLIFrameElement) => {
    const page = emptyPageIn(frame);
    if (page) fill(frame, page, props, ending.signal);
    else void pauseAfter(undefined, attempt).then(() => setAttempt(attempt + 1));
  };
  return (
    <iframe
      key={attempt}
      class="read-frame"
      title={props.title}
      sandbox="allow-same-origin allow-popups allow-popups-to-escape-sandbox"
      src={FRAME_URL}
      onLoad={(event) => onLoad(event.currentTarget)}
    />
  );
}
