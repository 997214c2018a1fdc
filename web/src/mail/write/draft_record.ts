// All that the browser stores of a draft, beside its files.
import type { Id } from "../jmap/types";
import { usedAttachments } from "./message";
import type { Content } from "./types";

export interface Sending {
  /** When the user asked for it, in milliseconds. */
  since: number;
  /** For scheduled mail, likewise. */
  at?: number;
  undoSeconds: number;
  /** The version that is submitted. */
  emailId?: Id;
}

export interface DraftRecord {
  key: string;
  accountId: Id;
  content: Content;
  /** Counts the user's changes. A draft without any is not stored. */
  revision: number;
  savedRevision: number;
  /** The newest version on the server. */
  emailId?: Id;
  /** The state of the account's Emails when this browser saved that version. */
  savedState?: string;
  /** Older versions, which are still to be destroyed. */
  obsoleteIds: Id[];
  /** Whether a creation has had no response, so the server may have a version whose id is unknown. */
  mayHaveStrays: boolean;
  /** The versions for which a submission may exist. */
  submittedIds: Id[];
  intent: "edit" | "close" | "discard" | "send";
  sending?: Sending;
}

export const newRecord = (accountId: Id, content: Content, emailId?: Id): DraftRecord => ({
  ...{ key: crypto.randomUUID(), accountId, content, emailId },
  ...{ revision: 0, savedRevision: 0, obsoleteIds: [], mayHaveStrays: false, submittedIds: [], intent: "edit" },
});

export const unstoredAttachments = (content: Content) => usedAttachments(content).filter(({ blobId }) => !blobId);

/** Whether nothing would be lost with the browser's copy. */
export const isSafe = ({ revision, savedRevision, content, intent }: DraftRecord) =>
  revision === 0 || (revision === savedRevision && unstoredAttachments(content).length === 0 && intent !== "send");

/** Whether the server also has no older version left, which would stay in Drafts after a logout. */
export const isSettled = (record: DraftRecord) =>
  isSafe(record) && record.obsoleteIds.length === 0 && !record.mayHaveStrays;
