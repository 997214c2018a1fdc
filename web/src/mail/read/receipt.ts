// Whether a message's request for a read receipt is put to the user, and the receipt's report (RFC 8098).
import type { Email, EmailAddress, EmailBody, Role } from "../jmap/types";
import { distinct, isValidAddress, keyOf } from "../write/addresses";
import { writableIds } from "../write/quoting";

/** RFC 3503: it is set also if the user declines, so that no program asks again. */
export const ANSWERED = "$mdnsent";

/** The header fields that only a receipt needs. */
export const RECEIPT_FIELDS = [
  "header:Content-Type",
  "header:Precedence",
  "header:Disposition-Notification-Options",
  "header:Original-Recipient",
] as const;

export type Requesting = Email & EmailBody & Partial<Record<(typeof RECEIPT_FIELDS)[number], string | null>>;

/** More is no request of a person. */
const RECIPIENTS_MAX = 3;

/** Nobody, if the user is not to be asked. `roles` are those of the message's folders. */
export function receiptRecipients(
  mail: Requesting,
  roles: (Role | null | undefined)[],
  isOwn: (address: string) => boolean,
): EmailAddress[] {
  const isFromList =
    mail["header:List-Id:asText"] ??
    mail["header:List-Post:asURLs"] ??
    mail["header:List-Unsubscribe:asURLs"] ??
    /^\s*(list|bulk|junk)/i.test(mail["header:Precedence"] ?? "");
  const isExempt =
    isFromList ||
    mail.keywords[ANSWERED] ||
    mail.keywords.$draft ||
    roles.some((role) => role === "junk" || role === "sent" || role === "drafts") ||
    mail.from?.some(({ email }) => isOwn(email)) ||
    // §2.1 forbids a receipt for a receipt, and §2.2 one that ignores a required option. We know no option.
    /^\s*multipart\/report/i.test(mail["header:Content-Type"] ?? "") ||
    /=\s*required/i.test(mail["header:Disposition-Notification-Options"] ?? "");
  const all = distinct(mail["header:Disposition-Notification-To:asAddresses"] ?? []);
  return isExempt || all.length > RECIPIENTS_MAX ? [] : all.filter(({ email }) => isValidAddress(email));
}

export const goesToOthers = ({ from }: Email, recipients: EmailAddress[]) =>
  recipients.some(({ email }) => keyOf(email) !== keyOf(from?.[0]?.email ?? ""));

/** RFC 6533 §3 writes an address that is not ASCII in seven bits. */
function typedAddress(address: string): string {
  if (/^[ -~]*$/.test(address)) return `rfc822;${address}`;
  const escaped = (one: string) => `\\x{${one.codePointAt(0)?.toString(16).toUpperCase()}}`;
  return `utf-8;${address.replace(/[^!-~]|[+=\\]/gu, escaped)}`;
}

/** §3.1. It says nothing about the user's program. */
export function reportOf(mail: Requesting, reader: string): string {
  const original = mail["header:Original-Recipient"]?.replace(/\s+/g, " ").trim() ?? "";
  const [id] = writableIds(mail.messageId);
  const fields = [
    /^[\w-]+ ?;[ -~]{1,500}$/.test(original) && `Original-Recipient: ${original}`,
    `Final-Recipient: ${typedAddress(reader)}`,
    id && `Original-Message-ID: <${id}>`,
    "Disposition: manual-action/MDN-sent-manually; displayed",
  ];
  return fields.map((field) => (field ? `${field}\r\n` : "")).join("");
}
