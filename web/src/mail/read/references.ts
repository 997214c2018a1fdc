// The addresses in a message: those of links, and those of images, which are held back until somebody asks for them.

const HELD_PREFIX = "data:,held/";
const HELD = /data:,held\/([\w%.~-]*)/g;

const percentEncoded = (character: string) => `%${character.charCodeAt(0).toString(16).padStart(2, "0")}`;

/** A URL that loads nothing, is valid in HTML and CSS alike, and still tells what it stands for. */
export const hold = (reference: string) =>
  HELD_PREFIX + encodeURIComponent(reference).replace(/[!'()*]/g, percentEncoded);

export function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

function parse(text: string, base?: string): URL | undefined {
  try {
    return new URL(text.trim().replace(/^\/\//, "https://"), base);
  } catch {
    return undefined;
  }
}

/** As "cid:…" or an absolute http or https URL, without a character that could end an attribute or a CSS string. */
export function imageReference(text: string, base?: string): string | undefined {
  const url = parse(text.startsWith(HELD_PREFIX) ? decoded(text.slice(HELD_PREFIX.length)) : text, base);
  if (!url || !["cid:", "http:", "https:"].includes(url.protocol)) return undefined;
  return url.href.replace(/["'<>\\\s]/g, percentEncoded);
}

/** Replaces the held references in HTML or CSS. Those for which `replacement` gives nothing stay held. */
export const replaceHeld = (text: string, replacement: (reference: string) => string | undefined) =>
  text.replace(HELD, (held) => {
    const reference = imageReference(held);
    return (reference && replacement(reference)) ?? held;
  });

export const heldIn = (text: string) => (text.match(HELD) ?? []).flatMap((held) => imageReference(held) ?? []);

/** Undefined for a remote image. */
export const cidOf = (reference: string) => (reference.startsWith("cid:") ? decoded(reference.slice(4)) : undefined);

/** Formats that are only pixels. SVG is not among them, because it is a document when it is opened by itself. */
export const isSafeImageType = (type: string) => /^image\/(png|p?jpe?g|gif|webp|avif|bmp)$/i.test(type);

export const isEmbeddedImage = (url: string) =>
  isSafeImageType(/^data:([^;,]*);base64,[\w+/=%\s]*$/i.exec(url)?.[1] ?? "");

/** Undefined for a link that would run something, or lead into the webmail by a relative address. */
export function linkTarget(text: string, base?: string): string | undefined {
  const url = parse(text.trim().replace(/^www\./i, "http://$&"), base);
  return url && ["http:", "https:", "mailto:", "tel:"].includes(url.protocol) ? url.href : undefined;
}
