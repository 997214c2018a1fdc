// What a user has written, as the Email that Email/set creates.
import type { BodyPart, EmailAddress, Id } from "../jmap/types";
import { withHeldImages } from "../read/sanitise";
import { htmlToText } from "./conversion";
import { documentOf } from "./direction";
import { fieldsOfMarks } from "./marks";
import type { Attachment, Content, EmailSubmission } from "./types";

export const cidOfAttachment = ({ key }: Attachment) => `${key}@posthorn`;

/** Without inline images that have been deleted from the text. */
export const usedAttachments = ({ attachments, isRich, body }: Content) =>
  attachments.filter(({ isInline, key }) => !isInline || (isRich && body.includes(key)));

export const recipientsOf = ({ to, cc, bcc }: Pick<Content, "to" | "cc" | "bcc">) => [...to, ...cc, ...bcc];

/** Whether it would go from and to just the addresses of that envelope. Another program may have chosen others. */
export function fitsEnvelope(
  content: Pick<Content, "from" | "to" | "cc" | "bcc">,
  envelope: EmailSubmission["envelope"],
): boolean {
  const listed = (all: { email: string }[]) => [...new Set(all.map(({ email }) => email.toLowerCase()))].sort().join();
  return (
    !!envelope &&
    listed([content.from]) === listed([envelope.mailFrom]) &&
    listed(recipientsOf(content)) === listed(envelope.rcptTo)
  );
}

/** Base64 with its line ends. */
const ENCODED_GROWTH = 78 / 57;
const HEADER_BYTES = 4096;

/** How many bytes of attachments fit beside the text, which is sent twice, into a message of `limit` bytes. */
export const attachmentBytesMax = ({ body }: Content, limit: number) =>
  Math.max(0, Math.floor((limit - HEADER_BYTES - 2 * body.length) / ENCODED_GROWTH));

/** With the offset of the user's time zone, which the Date field shows to the recipient. */
function localDate(date: Date): string {
  const minutes = -date.getTimezoneOffset();
  const offset = new Date(Math.abs(minutes) * 60_000).toISOString().slice(11, 16);
  return new Date(date.getTime() + minutes * 60_000).toISOString().slice(0, 19) + (minutes < 0 ? "-" : "+") + offset;
}

const storedAttachments = (content: Content) => usedAttachments(content).filter(({ blobId }) => blobId);

function bodyOf(content: Content): object {
  const { isRich, body } = content;
  const text = { partId: "text", type: "text/plain" };
  if (content.report) {
    const subParts = [text, { partId: "report", type: "message/disposition-notification" }];
    return {
      bodyStructure: { "header:Content-Type": " multipart/report; report-type=disposition-notification", subParts },
      bodyValues: { text: { value: body }, report: { value: content.report } },
    };
  }
  const attachments = storedAttachments(content).map((one) => ({
    blobId: one.blobId,
    name: one.name,
    ...(one.method ? { "header:Content-Type": ` ${one.type}; method=${one.method}` } : { type: one.type }),
    charset: one.charset,
    disposition: one.isInline ? "inline" : "attachment",
    cid: one.isInline ? cidOfAttachment(one) : null,
  }));
  if (!isRich) return { textBody: [text], attachments, bodyValues: { text: { value: body } } };
  return {
    textBody: [text],
    htmlBody: [{ partId: "html", type: "text/html" }],
    attachments,
    bodyValues: {
      text: { value: htmlToText(body) },
      html: { value: documentOf(withHeldImages(body)) },
    },
  };
}

/** The server refuses control characters, which the message that is answered may have had. */
const oneLine = (text: string) => text.replace(/\p{Cc}+/gu, " ").trim();
const written = (addresses: EmailAddress[]) =>
  addresses.map(({ name, email }) => ({ name: name && oneLine(name), email: oneLine(email) }));

export function emailOf(content: Content, mailboxId: Id, date: Date): object {
  const { from, to, cc, bcc, replyTo, subject, messageId, inReplyTo, references } = content;
  return {
    mailboxIds: { [mailboxId]: true },
    keywords: { $draft: true, $seen: true },
    ...{ from: written([from]), to: written(to), cc: written(cc), bcc: written(bcc), replyTo: written(replyTo) },
    ...{ messageId: [messageId], inReplyTo, references },
    subject: oneLine(subject),
    sentAt: localDate(date),
    ...fieldsOfMarks(content, written([from])),
    ...bodyOf(content),
  };
}

/** By key, the blob ids that the attachments have in the Email that was made of `content`. */
export function newBlobIds(content: Content, parts: Pick<BodyPart, "blobId" | "cid">[]): Map<string, Id | undefined> {
  const files = parts.filter(({ cid }) => !cid);
  const partOf = (one: Attachment) =>
    one.isInline ? parts.find(({ cid }) => cid === cidOfAttachment(one)) : files.shift();
  return new Map(storedAttachments(content).map((one) => [one.key, partOf(one)?.blobId ?? undefined]));
}
