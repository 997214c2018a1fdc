// The HTML of a draft. All of it has passed the sanitiser.
import { sanitiseForEditor } from "../read/sanitise";
import { QUOTE_CLASS, SIGNATURE_CLASS, signatureOf } from "./quoting";
import type { Identity } from "./types";

type ImageUrl = (reference: string) => string | undefined;

/** By these the editor finds a colour or a size again, to change or remove it. */
export const STYLE_CLASSES = {
  color: "write-color",
  highlight: "write-highlight",
  fontSize: "write-size",
  fontFamily: "write-font",
};

/** For what may have the editor's own classes. */
export function ownFragment(html: string, imageUrl?: ImageUrl): DocumentFragment {
  const keptClasses = [SIGNATURE_CLASS, QUOTE_CLASS, ...Object.values(STYLE_CLASSES)];
  const fragment = sanitiseForEditor(html, { imageUrl, keptClasses });
  // Squire would unwrap these, and most newsletters are centred by them.
  for (const center of fragment.querySelectorAll("center")) {
    const block = document.createElement("div");
    block.setAttribute("align", "center");
    block.style.cssText = center.getAttribute("style") ?? "";
    block.append(...center.childNodes);
    center.replaceWith(block);
  }
  for (const image of fragment.querySelectorAll("img:not([alt])")) image.setAttribute("alt", "");
  return fragment;
}

export function serialised(fragment: DocumentFragment): string {
  const holder = document.createElement("div");
  holder.append(fragment);
  return holder.innerHTML;
}

export const foreignHtml = (html: string, imageUrl?: ImageUrl) => serialised(sanitiseForEditor(html, { imageUrl }));

export const safeSignatureOf = (identity: Identity | undefined, isRich: boolean) =>
  identity ? signatureOf({ ...identity, htmlSignature: foreignHtml(identity.htmlSignature) }, isRich) : "";

export function swapHtmlSignature(html: string, signature: string): string {
  const body = ownFragment(html);
  const [old, ...rest] = [...body.children].filter((one) => one.matches(`.${SIGNATURE_CLASS}`));
  const quote = [...body.children].find((one) => one.matches(`.${QUOTE_CLASS}`));
  const gap = signature && "<div><br></div>";
  for (const one of rest) one.remove();
  if (old) old.replaceWith(ownFragment(signature));
  else if (quote) quote.before(ownFragment(signature + gap));
  else body.append(ownFragment(gap + signature));
  return serialised(body);
}
