// Makes the HTML of a stranger harmless. DOMPurify leaves only listed elements and attributes. It does not look at CSS
// or at where an image comes from, so that is done here, in a document that is not shown and therefore loads nothing.
import DOMPurify from "dompurify";
import { safeValue, specificityOf } from "./css_values";
import { hold, imageReference, isEmbeddedImage, linkTarget, replaceHeld } from "./references";
import { standInFor } from "./stand_ins";

const TAGS = `a abbr acronym address article aside b bdi bdo big blockquote br caption center cite code col colgroup dd del
  details dfn div dl dt em figcaption figure font footer h1 h2 h3 h4 h5 h6 header hr i img ins kbd li mark nobr ol p pre q
  rp rt ruby s samp section small span strike strong sub summary sup table tbody td tfoot th thead time tr tt u ul var wbr`;
const ATTRIBUTES = `align alt background bgcolor border cellpadding cellspacing class clear color colspan dir face height
  hidden href hspace id lang name noshade nowrap open reversed rowspan scope size span src srcset start style text title
  type valign value vspace width`;
/** Their content is no text of the message. */
const DROPPED_WHOLE = "iframe math noembed noframes script select style svg template textarea title xml";
const INLINED_RULES_MAX = 1000;

const listOf = (names: string) => names.split(/\s+/);

type ImageUrl = (url: string) => string | undefined;

interface Purified {
  body: HTMLElement;
  sheets: string[];
  base?: string;
}

function purify(html: string): Purified {
  const found: Omit<Purified, "body"> = { sheets: [] };
  DOMPurify.addHook("uponSanitizeElement", (node, { tagName }) => {
    const standIn = standInFor(node as Element, tagName);
    if (standIn) (node as Element).after(standIn);
    if (tagName === "base") found.base ??= linkTarget((node as Element).getAttribute("href") ?? "");
    if (tagName !== "style") return;
    const media = (node as Element).getAttribute("media");
    found.sheets.push(media ? `@media ${media} {${node.textContent}}` : (node.textContent ?? ""));
  });
  try {
    const root = DOMPurify.sanitize(html, {
      ALLOWED_TAGS: listOf(TAGS),
      ALLOWED_ATTR: listOf(ATTRIBUTES),
      FORBID_CONTENTS: listOf(DROPPED_WHOLE),
      ADD_URI_SAFE_ATTR: ["src", "srcset", "background"], // Checked below, more strictly.
      ALLOW_DATA_ATTR: false,
      ALLOW_ARIA_ATTR: false,
      WHOLE_DOCUMENT: true,
      RETURN_DOM: true,
    });
    return { ...found, body: root?.querySelector("body") ?? document.createElement("body") };
  } finally {
    DOMPurify.removeAllHooks();
  }
}

/** Built anew from what is allowed, so that nothing remains that this browser has not understood. */
function safeDeclarations(style: CSSStyleDeclaration, imageUrl: ImageUrl): string {
  const safe = scratchStyle();
  for (const property of style) {
    const value = safeValue(property, style.getPropertyValue(property), imageUrl);
    if (value) safe.setProperty(property, value, style.getPropertyPriority(property));
  }
  return safe.cssText;
}

let inertDocument: Document | undefined;
const scratchStyle = () => (inertDocument ??= document.implementation.createHTMLDocument()).createElement("p").style;

/** A constructed style sheet ignores @import, and loads nothing while no document uses it. */
function rulesOf(css: string): CSSRule[] {
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(css);
  return [...sheet.cssRules];
}

/** Rules for a dark screen go too, because the frame chooses the colours for that. */
function safeRule(rule: CSSRule, imageUrl: ImageUrl): string {
  if (rule instanceof CSSStyleRule) return `${rule.selectorText}{${safeDeclarations(rule.style, imageUrl)}}`;
  if (!(rule instanceof CSSMediaRule) || /dark|height|orientation|aspect/.test(rule.conditionText)) return "";
  return `@media ${rule.conditionText}{${[...rule.cssRules].map((one) => safeRule(one, imageUrl)).join("")}}`;
}

function setOrRemove(element: Element, name: string, value: string | undefined): void {
  if (value) element.setAttribute(name, value);
  else element.removeAttribute(name);
}

function cleanLink(link: Element, base?: string): void {
  const href = link.getAttribute("href")?.trim();
  if (href?.startsWith("#")) return;
  const target = href && linkTarget(href, base);
  setOrRemove(link, "href", target);
  setOrRemove(link, "target", target && "_blank");
  setOrRemove(link, "rel", target && "noopener noreferrer");
}

function cleanElement(element: HTMLElement, imageUrl: ImageUrl, base?: string): void {
  const source = element.getAttribute("src") ?? element.getAttribute("srcset")?.trim().split(/,?\s/)[0];
  const background = element.getAttribute("background");
  element.removeAttribute("srcset");
  setOrRemove(element, "src", source && element.localName === "img" ? imageUrl(source) : undefined);
  setOrRemove(element, "background", background ? imageUrl(background) : undefined);
  if (element.hasAttribute("style")) setOrRemove(element, "style", safeDeclarations(element.style, imageUrl));
  if (element.localName === "a") cleanLink(element, base);
  else element.removeAttribute("href");
}

export const elementsOf = (root: HTMLElement) => [root, ...root.querySelectorAll<HTMLElement>("*")];

function imageUrlFor(base: string | undefined, shown?: ImageUrl): ImageUrl {
  return (url) => {
    if (isEmbeddedImage(url)) return url;
    const reference = imageReference(url, base);
    return shown?.(reference ?? url) ?? (reference && hold(reference));
  };
}

/** For a frame of its own, since it has a style sheet, classes and ids. All images but embedded ones are held. */
export function sanitiseForFrame(html: string): { body: HTMLElement; css: string } {
  const { body, sheets, base } = purify(html);
  const imageUrl = imageUrlFor(base);
  for (const element of elementsOf(body)) cleanElement(element, imageUrl, base);
  const rules = sheets.flatMap(rulesOf);
  return { body, css: rules.map((rule) => safeRule(rule, imageUrl)).join("\n") };
}

function matching(body: HTMLElement, selector: string): HTMLElement[] {
  try {
    return [...(body.matches(selector) ? [body] : []), ...body.querySelectorAll<HTMLElement>(selector)];
  } catch {
    return []; // A list of selectors that was split inside of brackets.
  }
}

/** The strongest rule comes first, and none replaces what an element has already. */
function inlineRules(body: HTMLElement, rules: CSSRule[]): void {
  const selected = rules
    .filter((rule) => rule instanceof CSSStyleRule)
    .flatMap(({ selectorText, style }) => selectorText.split(",").map((selector) => ({ selector, style })))
    .slice(0, INLINED_RULES_MAX)
    .sort((a, b) => specificityOf(a.selector) - specificityOf(b.selector));
  for (const { selector, style } of selected.reverse()) {
    for (const element of matching(body, selector)) {
      const missing = [...style].filter((property) => !element.style.getPropertyValue(property));
      for (const property of missing) element.style.setProperty(property, style.getPropertyValue(property));
    }
  }
}

/** What the body's attributes say goes to an element around its content. */
function contentOf(body: HTMLElement): Node[] {
  const [color, background] = [body.getAttribute("text"), body.getAttribute("bgcolor")];
  if (color) body.style.color ||= color;
  if (background) body.style.backgroundColor ||= background;
  for (const property of ["height", "min-height", "margin"]) body.style.removeProperty(property);
  if (!body.style.length && !body.dir) return [...body.childNodes];
  const wrapper = body.ownerDocument.createElement("div");
  for (const name of ["style", "dir"]) setOrRemove(wrapper, name, body.getAttribute(name) ?? undefined);
  wrapper.append(...body.childNodes);
  return [wrapper];
}

export interface EditorOptions {
  /** What to show for "cid:…", or for a URL of the editor's own. Other images are held, or lose their source. */
  imageUrl?: ImageUrl;
  /** The editor's own. Others go, since the page's style sheet would apply to them. */
  keptClasses?: string[];
}

/** For quoting and pasting in the page itself. Style sheets become style attributes, and nothing is positioned. */
export function sanitiseForEditor(html: string, { imageUrl, keptClasses = [] }: EditorOptions = {}): DocumentFragment {
  const { body, sheets, base } = purify(html);
  inlineRules(body, sheets.flatMap(rulesOf));
  for (const element of elementsOf(body)) {
    cleanElement(element, imageUrlFor(base, imageUrl), base);
    setOrRemove(element, "class", keptClasses.filter((name) => element.classList.contains(name)).join(" "));
    for (const name of ["id", "name"]) element.removeAttribute(name);
    if (element.getAttribute("href")?.startsWith("#")) element.removeAttribute("href");
    element.style.removeProperty("position");
  }
  const fragment = document.createDocumentFragment();
  fragment.append(...contentOf(body));
  return fragment;
}

/** For sending: the images that were held get their addresses back. */
export const withHeldImages = (html: string) => replaceHeld(html, (reference) => reference.replace(/&/g, "&amp;"));
