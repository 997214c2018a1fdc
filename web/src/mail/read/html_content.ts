// The sanitised HTML of a message, and the images that it waits for.
import type { EmailBody, Id } from "../jmap/types";
import { fetchImagePart, fetchRemoteImage, urlOf } from "./downloads";
import { partWithCid } from "./parts";
import { cidOf, heldIn, replaceHeld } from "./references";
import { elementsOf, sanitiseForFrame } from "./sanitise";

const IMAGES_MAX = 200;
const ALT_CHARACTERS_MAX = 60;

/** What an image says, in pixels if it says so. */
function sizeOf(image: HTMLElement, name: "width" | "height"): number | undefined {
  const pixels = /^([\d.]+)(px)?$/.exec(image.style[name] || (image.getAttribute(name) ?? ""))?.[1];
  return pixels === undefined ? undefined : Number(pixels);
}

/** It only tells its sender that the message was opened, or keeps a distance, so it is never fetched. */
const isInvisible = (image: HTMLElement) => Math.min(sizeOf(image, "width") ?? 9, sizeOf(image, "height") ?? 9) <= 1;

/** Keeps the image's place and shows its description, where a browser would draw a broken picture. */
function placeholderFor(image: HTMLElement): string {
  const letters = isInvisible(image) ? [] : [...(image.getAttribute("alt")?.trim() ?? "")].slice(0, ALT_CHARACTERS_MAX);
  const textWidth = letters.reduce((sum, letter) => sum + (letter > "\u2e7f" ? 13 : 8), 0);
  const width = sizeOf(image, "width") ?? (image.style.width || image.hasAttribute("width") ? 600 : textWidth + 1);
  const height = sizeOf(image, "height") ?? (letters.length ? 28 : 1);
  const text = letters.map((letter) => (letter < " " ? " " : `&#${letter.codePointAt(0)};`)).join("");
  const fontSize = Math.min(13, (13 * width) / (textWidth || 1));
  const box = Math.min(width, height) > 8 ? `<rect width="100%" height="100%" rx="3" fill="#888" opacity=".12"/>` : "";
  const label = `<text x="50%" y="50%" dy=".35em" text-anchor="middle" fill="#6b7482" font-family="sans-serif" font-size="${fontSize}">${text}</text>`;
  const svg = `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}">${box}${fontSize > 8 ? label : ""}</svg>`;
  return `data:image/svg+xml,${encodeURIComponent(svg)}`;
}

export class HtmlContent {
  readonly body: HTMLElement;
  readonly style = document.createElement("style");
  /** For each image, what puts it in its places. */
  private readonly places = new Map<string, ((url: string) => void)[]>();
  /** Those that are being fetched or are shown. */
  private readonly requested = new Set<string>();
  private readonly failed = new Set<string>();
  readonly imageCount: number;
  readonly hasRemoteImages: boolean;

  constructor(html: string) {
    const { body, css } = sanitiseForFrame(html);
    this.body = body;
    this.style.textContent = css;
    this.watch(this.style.firstChild);
    for (const element of elementsOf(body)) {
      this.watch(element.getAttributeNode("style"));
      this.watch(element.getAttributeNode("background"));
      if (element.localName === "img") this.watchImage(element);
      if (element.hasAttribute("target")) element.title = element.getAttribute("href") ?? "";
    }
    this.imageCount = this.places.size;
    this.hasRemoteImages = [...this.places.keys()].some((reference) => cidOf(reference) === undefined);
  }

  get failedCount(): number {
    return this.failed.size;
  }

  /** The next call tries again what has failed. */
  async loadImages(accountId: Id, body: EmailBody, mayLoadRemote: boolean, signal: AbortSignal): Promise<void> {
    const loads: Promise<void>[] = [];
    let [partCount, remoteCount] = [0, 0];
    for (const reference of this.places.keys()) {
      const cid = cidOf(reference);
      const part = cid === undefined ? undefined : partWithCid(body, cid);
      if (part && partCount++ < IMAGES_MAX)
        loads.push(this.load(reference, () => fetchImagePart(accountId, part, signal), signal));
      else if (cid === undefined && mayLoadRemote && remoteCount++ < IMAGES_MAX)
        loads.push(this.load(reference, () => fetchRemoteImage(reference, signal), signal));
    }
    await Promise.all(loads);
  }

  private async load(reference: string, fetchImage: () => Promise<Blob>, signal: AbortSignal): Promise<void> {
    if (this.requested.has(reference)) return;
    this.requested.add(reference);
    this.failed.delete(reference);
    try {
      const url = urlOf(await fetchImage(), signal);
      for (const place of this.places.get(reference) ?? []) place(url);
    } catch {
      this.requested.delete(reference);
      this.failed.add(reference);
    }
  }

  private expect(reference: string, place: (url: string) => void): void {
    const places = this.places.get(reference) ?? [];
    places.push(place);
    this.places.set(reference, places);
  }

  /** An attribute, or the text of the style sheet. */
  private watch(node: Node | null): void {
    if (!node) return;
    for (const reference of new Set(heldIn(node.nodeValue ?? ""))) {
      this.expect(reference, (url) => {
        node.nodeValue = replaceHeld(node.nodeValue ?? "", (one) => (one === reference ? url : undefined));
      });
    }
  }

  private watchImage(image: HTMLElement): void {
    const source = image.getAttribute("src");
    const [reference] = heldIn(source ?? "");
    if (!image.hasAttribute("alt")) image.setAttribute("alt", "");
    if (source && !reference) return;
    if (reference && !isInvisible(image)) this.expect(reference, (url) => image.setAttribute("src", url));
    image.setAttribute("src", placeholderFor(image));
  }
}
