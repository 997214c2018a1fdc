// The JMAP objects for sending (RFC 8621 §6 and §7), and what a user writes.
import type { EmailAddress, Id } from "../jmap/types";

export interface Identity {
  id: Id;
  name: string;
  /** "*@domain" stands for all addresses of the domain. */
  email: string;
  replyTo: EmailAddress[] | null;
  bcc: EmailAddress[] | null;
  textSignature: string;
  htmlSignature: string;
  mayDelete: boolean;
  /** The administrator sets the signature. Only our server has this property. */
  isSignatureManaged?: boolean;
  /** Whether the address is a team's or a colleague's. This is no property of JMAP. */
  isDelegated?: boolean;
}

export interface DeliveryStatus {
  smtpReply: string;
  delivered: "queued" | "yes" | "no" | "unknown";
}

export interface EmailSubmission {
  id: Id;
  emailId: Id;
  threadId: Id;
  envelope: { mailFrom: { email: string }; rcptTo: { email: string }[] } | null;
  sendAt: string;
  undoStatus: "pending" | "final" | "canceled";
  deliveryStatus: Record<string, DeliveryStatus> | null;
}

declare module "../jmap/types" {
  interface SetError {
    notFound?: Id[];
    invalidRecipients?: string[];
    maxRecipients?: number;
  }

  interface Methods {
    "Blob/copy": [{ fromAccountId: Id; accountId: Id; blobIds: Id[] }, { copied?: Record<Id, Id> | null }];
    "Identity/get": [GetArguments, GetResult<Identity>];
    "Identity/set": [SetArguments, SetResult<Identity>];
    "EmailSubmission/get": [GetArguments, GetResult<EmailSubmission>];
    "EmailSubmission/set": [SetArguments & { onSuccessUpdateEmail?: Record<Id, Patch> }, SetResult<EmailSubmission>];
  }
}

export interface Attachment {
  /** Random, and the Content-ID of an inline part. */
  key: string;
  name: string;
  type: string;
  charset?: string | null;
  /** Without it, a calendar file is no invitation (RFC 6047 §2.4). */
  method?: string;
  size: number;
  /** Such a part is sent only while the body refers to it. */
  isInline: boolean;
  /** Absent until the draft's account has the bytes. */
  blobId?: Id;
  /** Where to copy the bytes from. */
  origin?: { accountId: Id; blobId: Id };
}

export type RecipientField = "to" | "cc" | "bcc";

/** "attach" forwards the message as an attachment. */
export type Answer = "reply" | "replyAll" | "forward" | "attach";

export type Importance = "high" | "low";

export interface Content extends Record<RecipientField, EmailAddress[]> {
  identityId: Id;
  from: EmailAddress;
  replyTo: EmailAddress[];
  subject: string;
  isRich: boolean;
  /** Text, or if `isRich` sanitised HTML whose images are all held (read/references.ts). */
  body: string;
  attachments: Attachment[];
  /** The same in all versions that one composer saves. */
  messageId: string;
  inReplyTo: string[];
  references: string[];
  /** The Email that gets a keyword when this one is sent. */
  answers?: { accountId: Id; emailId: Id; keyword: "$answered" | "$forwarded" };
  /** The Email below which it is written. */
  below?: { accountId: Id; emailId: Id; kind?: Answer };
  /** While it is, the quotation at the end of the body is kept out of the editor. */
  isQuoteFolded?: boolean;
  importance?: Importance;
  wantsReceipt?: boolean;
  /** The fields of a read receipt (RFC 8098 §3.1). */
  report?: string;
  /** It is sent with the null sender. */
  hasNoSender?: boolean;
}
