// Which parts of a message are its text, and which are files.
import { downloadUrl } from "../jmap/client";
import type { BodyPart, Email, EmailBody, Id } from "../jmap/types";
import { withoutBidiControls } from "../ui/people";
import { decoded, isSafeImageType } from "./references";

export interface Text {
  key: string;
  isHtml: boolean;
  value: string;
  contentType: string;
  isTruncated: boolean;
}

/** Each HTML part costs a frame. Those beyond are offered as files. */
const TEXTS_MAX = 12;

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

function textsIn(parts: BodyPart[], { bodyValues }: EmailBody): Text[] {
  return parts.slice(0, TEXTS_MAX).flatMap((part) => {
    const key = part.partId ?? "";
    const { value: whole = "", isTruncated = false } = bodyValues[key] ?? {};
    const isHtml = part.type === "text/html";
    const value = cutAtLimit(whole, isHtml ? "<" : "\n");
    const contentType = part["header:Content-Type"] ?? "";
    return whole.trim() ? [{ key, isHtml, value, contentType, isTruncated: isTruncated || value !== whole }] : [];
  });
}

/** Some programs send an empty HTML alternative beside the text. */
export function textsOf(body: EmailBody): Text[] {
  const texts = textsIn(body.htmlBody, body);
  return texts.length > 0 ? texts : textsIn(body.textBody, body);
}

const partsOf = (body: EmailBody) => [...body.htmlBody, ...body.attachments];

export const partWithCid = (body: EmailBody, cid: string) =>
  partsOf(body).find((part) => part.cid === cid && !/^text\/|svg/.test(part.type));

const CID_OF_IMAGE = /(?:\b(?:src|background)\s?=\s?|url\()["']?cid:([^\s"'<>)]+)/gi;

/** Without the images that the HTML shows. It cannot show all that it names: a PDF or a TIFF file, for example. */
export function filesOf(body: EmailBody): BodyPart[] {
  const shown = new Set(
    textsOf(body)
      .flatMap(({ isHtml, value }) => (isHtml ? [...value.matchAll(CID_OF_IMAGE)] : []))
      .map(([, cid = ""]) => partWithCid(body, decoded(cid)))
      .flatMap((part) => (part && isSafeImageType(part.type) ? part.partId : [])),
  );
  const others = body.htmlBody.filter((part, i) => i >= TEXTS_MAX || !part.type.startsWith("text/"));
  const byId = new Map([...others, ...body.attachments].map((part) => [part.partId, part]));
  return [...byId.values()].filter(
    (part) => part.blobId && (!shown.has(part.partId) || part.disposition === "attachment"),
  );
}

const USUAL_NAMES: Record<string, string> = {
  "message/rfc822": "message.eml",
  "message/global": "message.eml",
  "message/delivery-status": "delivery-status.txt",
  "text/rfc822-headers": "headers.txt",
  "text/calendar": "invite.ics",
  "text/plain": "text.txt",
  "text/html": "text.html",
};

export function fileName({ name, type }: BodyPart): string {
  const usual = isSafeImageType(type) ? type.replace("/", ".") : USUAL_NAMES[type];
  return withoutBidiControls(name ?? "").trim() || (usual ?? type.replace(/.*\//, ""));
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
