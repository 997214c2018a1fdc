// The mail that the user has sent lately, and that which still waits.
import { t } from "../../core/texts";
import { call, JmapError } from "../jmap/client";
import type { EmailState, Id, Patch } from "../jmap/types";
import type { MailAccount } from "../store/account";
import { onStateChange } from "../store/accounts";
import { isCalledOff } from "./called_off";
import { Refusal } from "./draft";
import { filing } from "./draft_server";
import type { EmailSubmission } from "./types";
import { useWatched, WatchedList } from "./watched_list";

const CANCEL_ATTEMPTS_MAX = 10;

export const submissions = new WatchedList<EmailSubmission>(
  async (accountId) => (await call("EmailSubmission/get", { accountId, ids: null })).list,
);
onStateChange("EmailSubmission", (accountId) => submissions.refresh(accountId));

export const useSubmissions = (account: MailAccount) => useWatched(submissions, account.id).data ?? [];

/** The server's sentence, if the mail waits for its user. */
export function holdReasonOf({ undoStatus, deliveryStatus }: EmailSubmission): string | undefined {
  const reply = Object.values(deliveryStatus ?? {}).find(({ smtpReply }) => smtpReply.startsWith("451 4.7.0 Held"));
  const reason = undoStatus === "pending" ? reply?.smtpReply.replace(/^.*?because /, "") : undefined;
  return reason && reason.charAt(0).toUpperCase() + reason.slice(1);
}

async function setUndoStatus(account: MailAccount, id: Id, undoStatus: string, onSuccess?: Patch, ifInState?: string) {
  const { notUpdated } = await call("EmailSubmission/set", {
    accountId: account.id,
    ifInState,
    update: { [id]: { undoStatus } },
    onSuccessUpdateEmail: onSuccess && { [id]: onSuccess },
  });
  submissions.refresh(account.id);
  account.sync();
  if (notUpdated?.[id]) throw new Refusal(notUpdated[id]);
}

/**
 * Its Email becomes a draft again, in the folder with that role. The server also agrees to cancel what is canceled
 * already, so two devices would both go on and could send the mail twice. The state lets only one of them succeed.
 */
export async function cancelSubmission(account: MailAccount, id: Id, role: "drafts" | "trash" = "drafts") {
  const onSuccess = await filing(account, role);
  for (let attempt = 1; ; attempt++) {
    const { list, state } = await call("EmailSubmission/get", { accountId: account.id, ids: [id] });
    if (list[0]?.undoStatus === "canceled") {
      submissions.refresh(account.id);
      throw new Error(t("write.canceled_before"));
    }
    try {
      return await setUndoStatus(account, id, "canceled", onSuccess, state);
    } catch (error) {
      const isOvertaken = error instanceof JmapError && error.type === "stateMismatch";
      if (!isOvertaken || attempt === CANCEL_ATTEMPTS_MAX) throw error;
    }
  }
}

export const releaseSubmission = (account: MailAccount, id: Id) => setUndoStatus(account, id, "final");

/** Cancels what still waits of the Emails that the user has just deleted, or is about to, and gives its number. */
export async function cancelDeleted(
  account: MailAccount,
  deleted: EmailState[],
  { isAhead = false } = {},
): Promise<number> {
  const { id: accountId } = account;
  // Another device may just have scheduled it. A shared account may refuse to tell of submissions.
  const wasInSent = deleted.some(({ mailboxIds }) => mailboxIds[account.withRole("sent")?.id ?? ""]);
  const all = await (wasInSent && account.isOwn
    ? submissions.reload(accountId)
    : submissions.load(accountId).catch(() => []));
  const deletedIds = new Set(deleted.map(({ id }) => id));
  const waiting = all.filter(({ undoStatus, emailId }) => undoStatus === "pending" && deletedIds.has(emailId));
  if (waiting.length === 0) return 0;
  const ids = waiting.map(({ emailId }) => emailId);
  const { list } = await call("Email/get", { accountId, ids, properties: ["mailboxIds", "receivedAt"] });
  let count = 0;
  for (const submission of waiting) {
    const email = list.find(({ id }) => id === submission.emailId);
    const waits = { ...submission, isHeld: holdReasonOf(submission) !== undefined };
    if (!isCalledOff(waits, isAhead ? undefined : email, account.withRole("trash")?.id)) continue;
    // As a draft, it cannot be taken for sent mail if it comes back.
    await setUndoStatus(account, submission.id, "canceled", email && { "keywords/$draft": true });
    count++;
  }
  return count;
}
