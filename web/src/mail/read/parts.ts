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

export function textsOf({ htmlBody, bodyValues }: EmailBody): Text[] {
  return htmlBody.slice(0, TEXTS_MAX).flatMap((part) => {
    const key = part.partId ?? "";
    const { value, isTruncated = false } = bodyValues[key] ?? {};
    const contentType = part["header:Content-Type"] ?? "";
    return value?.trim() ? [{ key, isHtml: part.type === "text/html", value, contentType, isTruncated }] : [];
  });
}

const partsOf = (body: EmailBody) => [...body.htmlBody, ...body.attachments];

export const partWithCid = (body: EmailBody, cid: string) =>
  partsOf(body).find((part) => part.cid === cid && !/^text\/|svg/.test(part.type));

/** Without the images that the HTML shows. */
export function filesOf(body: EmailBody): BodyPart[] {
  const cids = textsOf(body).flatMap(({ isHtml, value }) => (isHtml && value.match(/\bcid:[^\s"'<>)]+/gi)) || []);
  const shown = new Set(cids.map((cid) => partWithCid(body, decoded(cid.slice(4)))?.partId));
  const others = body.htmlBody.filter((part, i) => i >= TEXTS_MAX || !part.type.startsWith("text/"));
  const byId = new Map([...others, ...body.attachments].map((part) => [part.partId, part]));
  return [...byId.values()].filter(
    (part) => part.blobId && (!shown.has(part.partId) || part.disposition === "attachment"),
  );
}

const USUAL_NAMES: Record<string, string> = {
  "message/rfc822": "message.eml",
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

export const calendarPartOf = (body: EmailBody) =>
  body.attachments.find(({ type }) => type === "text/calendar") ??
  body.attachments.find(({ type, name }) => type === "application/ics" || /\.ics$/i.test(name ?? ""));

/** In a forwarded message, the quote is what matters. */
export const isAnswer = ({ subject }: Email, body: EmailBody) =>
  !/^(\[.{0,60}\] ?)?(fwd?|wg|tr|rv|enc|转发|轉寄|転送) ?[:：]/i.test(subject ?? "") &&
  (body.inReplyTo !== null || /^(\[.{0,60}\] ?)?(re|aw|sv|回复|答复) ?[:：]/i.test(subject ?? ""));
