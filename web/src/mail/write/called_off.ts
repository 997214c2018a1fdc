// Whether deleting a message also means that it is not to be sent.
import type { Email, Id } from "../jmap/types";

/** The longest time to undo sending, and as much again for a slow connection. */
const UNDO_MILLISECONDS_MAX = 60_000;

/**
 * `email` is as the server has it after the deletion, which may have failed, been undone, or spared a copy. Mail that
 * only waits for the time to undo has been announced as sent, so a reply still goes out when its conversation is deleted.
 */
export function isCalledOff(
  { sendAt, isHeld }: { sendAt: string; isHeld: boolean },
  email: Pick<Email, "mailboxIds" | "receivedAt"> | undefined,
  trashId: Id | undefined,
): boolean {
  if (!email) return true;
  const isScheduled = Date.parse(sendAt) - Date.parse(email.receivedAt) > UNDO_MILLISECONDS_MAX;
  return (isScheduled || isHeld) && Object.keys(email.mailboxIds).every((id) => id === trashId);
}
