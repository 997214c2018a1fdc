// Which parts of a message are its text, and which are files. Reading, printing, replying and forwarding all go by this.
import { downloadUrl } from "../jmap/client";
import type { BodyPart, Email, EmailBody, Id } from "../jmap/types";
import { withoutBidiControls } from "../ui/people";
import { imagesIn, isBlank, replaceImages, withoutEndlessTag } from "./html_source";
import { cidOf, isSafeImageType } from "./references";

export interface Text {
  key: string;
  isHtml: boolean;
  /** As much of `whole` as can be shown. */
  value: string;
  whole: string;
  contentType: string;
  isTruncated: boolean;
}

/** A text, or a picture that stands between texts. */
export type Piece = Text | { key: string; picture: BodyPart };

/** Each HTML part costs a frame. Those beyond are offered as files. */
const TEXTS_MAX = 12;
const PICTURE_BYTES_MAX = 12 << 20;
const PICTURES_MAX = 24;

/** More would keep the page busy for minutes. The largest newsletters have a tenth of that. */
export const TAGS_OR_LINES_MAX = 50_000;

function cutAtLimit(value: string, mark: string): string {
  let end = -1;
  for (let count = 0; count <= TAGS_OR_LINES_MAX; count++) {
    end = value.indexOf(mark, end + 1);
    if (end < 0) return value;
  }
  return value.slice(0, end);
}

const isText = ({ type }: BodyPart) => type.startsWith("text/");
const isHtml = ({ type }: BodyPart) => type === "text/html";
const valueOf = (body: EmailBody, { partId }: BodyPart) => body.bodyValues[partId ?? ""]?.value ?? "";

export const hasPlainAlternative = (body: EmailBody) =>
  body.textBody.some(
    (part) => !body.htmlBody.some(({ partId }) => partId === part.partId) && /\S/.test(valueOf(body, part)),
  );

/** In their order (RFC 8621 §4.1.4). Some programs send an empty HTML alternative beside the text. */
function bodyPartsOf(body: EmailBody): BodyPart[] {
  const hasHtml = body.htmlBody.some((part) => isHtml(part) && !isBlank(valueOf(body, part)));
  return !hasHtml && hasPlainAlternative(body) ? body.textBody : body.htmlBody;
}

/** Those that get a preview. */
export const picturesAmong = (parts: BodyPart[]) =>
  parts.filter(({ type, size }) => isSafeImageType(type) && size <= PICTURE_BYTES_MAX).slice(0, PICTURES_MAX);

/** All that the texts do not contain, also the images that they show. */
export function otherPartsOf(body: EmailBody): BodyPart[] {
  const parts = bodyPartsOf(body);
  const others = [...parts.filter((part) => !isText(part)), ...parts.filter(isText).slice(TEXTS_MAX)];
  const byId = new Map([...others, ...body.attachments].map((part) => [part.partId, part]));
  return [...byId.values()].filter((part) => part.blobId && !isUnpacked(part));
}

/** A winmail.dat or an opaque signature whose content the server lists as parts of their own. */
const isUnpacked = ({ partId }: BodyPart) => !!partId?.endsWith("-unpacked");

/** For a part that may have no Content-ID. */
const referenceTo = ({ partId }: BodyPart) => `cid:${partId}@part.invalid`;

const imagePartsOf = (body: EmailBody) =>
  [...body.htmlBody, ...body.attachments].filter(({ type }) => !/^text\/|svg/.test(type));

export const partWithCid = (body: EmailBody, cid: string) =>
  imagePartsOf(body).find((part) => part.cid === cid || referenceTo(part) === `cid:${cid}`);

/** RFC 2557: an image may be named by its Content-Location, also relative to that of the HTML. */
function withLocatedImages(html: string, base: string | null, body: EmailBody): string {
  const absolute = (url: string) => {
    try {
      return new URL(url, base ?? undefined).href;
    } catch {
      return url;
    }
  };
  const located = imagePartsOf(body).filter(({ location }) => location);
  const references = new Map(located.map((part) => [absolute(part.location ?? ""), referenceTo(part)]));
  return references.size > 0 ? replaceImages(html, (url) => references.get(absolute(url))) : html;
}

function textOf(body: EmailBody, part: BodyPart): Text {
  const key = part.partId ?? "";
  const whole = isHtml(part)
    ? withLocatedImages(withoutEndlessTag(valueOf(body, part)), part.location, body)
    : valueOf(body, part);
  const value = cutAtLimit(whole, isHtml(part) ? "<" : "\n");
  const isTruncated = !!body.bodyValues[key]?.isTruncated || value !== whole;
  return { key, isHtml: isHtml(part), value, whole, contentType: part["header:Content-Type"] ?? "", isTruncated };
}

/** Pictures that only follow the text are left to the list of files. */
export function piecesOf(body: EmailBody): Piece[] {
  const parts = bodyPartsOf(body);
  const texts = parts
    .filter(isText)
    .slice(0, TEXTS_MAX)
    .filter((part) => /\S/.test(valueOf(body, part)));
  const pictures = picturesAmong(parts);
  const isMixed = pictures.some((picture) => texts.some((text) => parts.indexOf(text) > parts.indexOf(picture)));
  return parts.flatMap((part): Piece | [] => {
    if (texts.includes(part)) return textOf(body, part);
    return isMixed && pictures.includes(part) ? { key: part.partId ?? "", picture: part } : [];
  });
}

/** For paper and for the editor, a picture is HTML that shows it. */
export function asText(piece: Piece): Text {
  if ("value" in piece) return piece;
  const value = `<div><img src="${referenceTo(piece.picture)}" alt="" style="max-width:100%"></div>`;
  return { key: piece.key, isHtml: true, value, whole: value, contentType: "text/html", isTruncated: false };
}

export const textsOf = (body: EmailBody) => piecesOf(body).filter((piece) => "value" in piece);

/** Without the images that the HTML shows. It cannot show all that it names: a PDF or a TIFF file, for example. */
export function filesOf(body: EmailBody): BodyPart[] {
  const others = otherPartsOf(body);
  const wrappers = body.attachments.filter(isUnpacked);
  if (others.length === 0) return wrappers;
  const shown = new Set(
    textsOf(body)
      .flatMap((text) => (text.isHtml ? imagesIn(text.value) : []))
      .flatMap((url) => cidOf(url.replace(/^cid:/i, "cid:")) ?? [])
      .map((cid) => partWithCid(body, cid))
      .flatMap((part) => (part && isSafeImageType(part.type) ? part.partId : [])),
  );
  return [...others.filter((part) => !shown.has(part.partId) || part.disposition === "attachment"), ...wrappers];
}

const TEXT_FILE_BYTES_MAX = 256 << 10;

/** What a message without a text has in its place, such as the report of a bounce. */
export const textFileOf = (body: EmailBody) =>
  body.attachments.find(
    ({ type, size }) =>
      /^(message\/(global-)?(delivery-status|disposition-notification)|text\/(enriched|(x-)?markdown))$/.test(type) &&
      size <= TEXT_FILE_BYTES_MAX,
  );

/** RFC 3156 §4, RFC 8551 §3.2.2, and the armour of RFC 4880 §6.2 in a plain text. */
export function encryptionOf(body: EmailBody): "OpenPGP" | "S/MIME" | undefined {
  const has = (type: RegExp) => body.attachments.some((part) => type.test(part["header:Content-Type"] ?? part.type));
  if (has(/^\s*application\/(x-)?pkcs7-mime\b[^]*smime-type="?(auth)?enveloped-data/i)) return "S/MIME";
  const isArmoured = body.textBody.some((part) => /^-----BEGIN PGP MESSAGE-----\s*$/m.test(valueOf(body, part)));
  return isArmoured || has(/^\s*application\/pgp-encrypted/i) ? "OpenPGP" : undefined;
}

const USUAL_NAMES: Record<string, string> = {
  "message/rfc822": "message.eml",
  "message/global": "message.eml",
  "message/delivery-status": "delivery-status.txt",
  "text/rfc822-headers": "headers.txt",
  "text/calendar": "invite.ics",
  "application/ics": "invite.ics",
  "application/pdf": "document.pdf",
  "text/markdown": "text.md",
  "text/html": "text.html",
  "text/vcard": "contact.vcf",
};

export function fileName({ name, type }: BodyPart): string {
  const usual = isSafeImageType(type) ? type.replace("/", ".") : USUAL_NAMES[type];
  const fallback = type.startsWith("text/") ? "text.txt" : type.replace(/.*\//, "");
  return (
    withoutBidiControls(name ?? "")
      .replace(/\p{Cc}/gu, " ")
      .trim() ||
    (usual ?? fallback)
  );
}

/** A browser never shows or runs a file of this type. */
export const fileUrl = (accountId: Id, blobId: Id | null, name: string) =>
  downloadUrl(accountId, blobId ?? "", name, "application/octet-stream");

export const isMessage = ({ type, name }: BodyPart) =>
  /^(message\/(rfc822|global(-headers)?)|text\/rfc822-headers)$/.test(type) || /\.eml$/i.test(name ?? "");

export const calendarPartOf = (body: EmailBody) =>
  body.attachments.find(({ type }) => type === "text/calendar") ??
  body.attachments.find(({ type, name }) => type === "application/ics" || /\.ics$/i.test(name ?? ""));

/** In a forwarded message, the quote is what matters. */
export const isAnswer = ({ subject }: Email, body: EmailBody) =>
  !/^(\[.{0,60}\] ?)?(fwd?|wg|tr|rv|enc|转发|轉寄|転送) ?[:：]/i.test(subject ?? "") &&
  (body.inReplyTo !== null || /^(\[.{0,60}\] ?)?(re|aw|sv|回复|答复) ?[:：]/i.test(subject ?? ""));
