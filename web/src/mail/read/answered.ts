// Which message of a conversation its Reply is meant for.
import type { Email, Id } from "../jmap/types";
import { isForwardSubject } from "../write/quoting";

/**
 * The last one. Who has passed a mail on still means its author, so the user's own forwards count only when the
 * conversation is opened in Sent. `written` is oldest first, and has no drafts.
 */
export function answeredAmong<T extends Pick<Email, "subject" | "mailboxIds">>(
  written: T[],
  sentId = "",
  folderId?: Id,
): T | undefined {
  const isPassedOn = ({ mailboxIds, subject }: T) =>
    folderId !== sentId && mailboxIds[sentId] && isForwardSubject(subject ?? "");
  return written.filter((one) => !isPassedOn(one)).at(-1) ?? written.at(-1);
}
