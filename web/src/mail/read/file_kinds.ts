// How a file is listed, and how the viewer shows it.
import { formatNumber } from "../../core/format";
import type { BodyPart } from "../jmap/types";
import { fileName } from "./parts";
import { isSafeImageType } from "./references";

export const extensionOf = (part: BodyPart) => /\.(\w{1,8})$/.exec(fileName(part))?.[1]?.toLowerCase() ?? "";

/** The name without its extension, and that extension with its dot. */
export function splitName(name: string): [start: string, end: string] {
  const [, start = "", end = ""] = /^(.*?)(\.\w{1,8})?$/s.exec(name) ?? [];
  return [start, end];
}

/** The hues that office programs have given to their files. */
const HUES: [RegExp, number][] = [
  [/^pdf$/, 27],
  [/^(pp[st][xm]?|odp|key)$/, 48],
  [/^(zip|7z|rar|t?gz|tar|bz2|xz|zst)$/, 80],
  [/^(xls[xmb]?|ods|[ct]sv|numbers)$/, 150],
  [/^(eml|msg|ics|vcf)$/, 205],
  [/^(do[ct][xm]?|odt|rtf|pages)$/, 258],
  [/^(png|jpe?g|gif|webp|avif|heic|bmp|tiff?|svg)$/, 305],
  [/^(mp[34g]|m4[av]|mov|avi|mkv|webm|wav|ogg|flac)$/, 350],
];

export const hueOf = (part: BodyPart) => HUES.find(([names]) => names.test(extensionOf(part)))?.[1];

const TEXT_BYTES_MAX = 2 << 20;

/** By the name too, since many programs call each file "application/octet-stream". Markup would only show as source. */
export function viewOf(part: BodyPart): "picture" | "pdf" | "text" | undefined {
  const extension = extensionOf(part);
  if (part.type === "application/pdf" || extension === "pdf") return "pdf";
  if (isSafeImageType(part.type) || isSafeImageType(`image/${extension}`)) return "picture";
  const isText =
    /^text\/(?!html|rtf)|^message\/.*(status|notification|report)$/.test(part.type) ||
    /^(txt|log|[ct]sv|md|json|xml|patch|diff)$/.test(extension);
  return isText && part.size <= TEXT_BYTES_MAX ? "text" : undefined;
}

/** As a file manager writes it. */
export function formatFileSize(bytes: number): string {
  const [kilobytes, megabytes] = [Math.max(Math.round(bytes / 1024), Math.sign(bytes)), bytes / 1024 ** 2];
  if (kilobytes < 1000) return `${formatNumber(kilobytes)}\u00a0KB`;
  return `${formatNumber(megabytes < 10 ? megabytes : Math.round(megabytes))}\u00a0MB`;
}

/** File systems take 255 bytes, and the extension and a number need room too. */
const STEM_BYTES_MAX = 230;
/** Windows drops dots and spaces at the end, and has devices with these names. */
const UNUSABLE = /[\\/:*?"<>|]|[. ]$|^(?=(?:con|prn|aux|nul|com\d|lpt\d) *(?:\.|$))/gi;

/** Names that each system can write, that lead into no other folder, and that differ also where case does not count. */
export function namesInArchive(names: string[]): string[] {
  const taken = new Set<string>();
  return names.map((name) => {
    const safe = name.normalize().replace(UNUSABLE, "_");
    const [start, end] = splitName(safe);
    const short = start.slice(0, new TextEncoder().encodeInto(start, new Uint8Array(STEM_BYTES_MAX)).read);
    let free = short + end;
    for (let number = 2; taken.has(free.toLowerCase()); number++) free = `${short} (${number})${end}`;
    taken.add(free.toLowerCase());
    return free;
  });
}
