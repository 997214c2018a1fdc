// The mail that the user has sent lately, and that which still waits.
import { t } from "../../core/texts";
import { Batch, call, isTransient, JmapError, patiently, refusalOf } from "../jmap/client";
import type { EmailState, Id, Patch } from "../jmap/types";
import type { MailAccount } from "../store/account";
import { onStateChange } from "../store/accounts";
import { isCalledOff } from "./called_off";
import { filing } from "./draft_server";
import { type Timing, timingPatch } from "./schedule";
import type { EmailSubmission } from "./types";
import { useWatched, WatchedList } from "./watched_list";

const CANCEL = { undoStatus: "canceled" };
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

/**
 * Repeats the change until its outcome is known. An earlier attempt or another device may have made it, so callers go by
 * the submission as it is afterwards.
 */
async function change(account: MailAccount, id: Id, patch: Patch, onSuccess?: Patch, ifInState?: string) {
  const accountId = account.id;
  const outcome = await patiently(async () => {
    const batch = new Batch();
    const onSuccessUpdateEmail = onSuccess && { [id]: onSuccess };
    const set = batch.add("EmailSubmission/set", {
      accountId,
      ifInState,
      update: { [id]: patch },
      onSuccessUpdateEmail,
    });
    const get = batch.add("EmailSubmission/get", { accountId, ids: [id] });
    await batch.send();
    batch.checkAvailable();
    const refusal = refusalOf(set, id);
    if (isTransient(refusal) || refusal?.type === "serverPartialFail") throw new JmapError("serverUnavailable");
    return { refusal, after: get.result.list[0] };
  });
  submissions.refresh(accountId);
  account.sync();
  return outcome;
}

/**
 * Its Email becomes a draft again, in the folder with that role. The server also agrees to cancel what is canceled
 * already, and whoever did that may have edited and sent it since. The state lets only one device succeed.
 */
export async function cancelSubmission(account: MailAccount, id: Id, role: "drafts" | "trash" = "drafts") {
  const onSuccess = await filing(account, role);
  for (let attempt = 1; ; attempt++) {
    const { list, state } = await call("EmailSubmission/get", { accountId: account.id, ids: [id] });
    if (list[0]?.undoStatus === "canceled") {
      submissions.refresh(account.id);
      throw new Error(t("write.canceled_before"));
    }
    const { refusal } = await change(account, id, CANCEL, onSuccess, state);
    if (!refusal) return;
    if (refusal.type !== "stateMismatch" || attempt === CANCEL_ATTEMPTS_MAX) throw refusal;
  }
}

/** Gives it as it is afterwards. After a failure it has the time that it had. */
export async function reschedule(account: MailAccount, submission: EmailSubmission, timing: Timing) {
  const { refusal, after } = await change(account, submission.id, timingPatch(submission, timing));
  if (after?.undoStatus === "canceled") throw new Error(t("write.canceled_before"));
  if (after && holdReasonOf(after)) throw new Error(t("read.delivery.held"));
  if (refusal) throw refusal;
  return after;
}

export async function releaseSubmission(account: MailAccount, id: Id): Promise<void> {
  const { refusal, after } = await change(account, id, { undoStatus: "final" });
  if (after?.undoStatus === "canceled") throw new Error(t("write.canceled_before"));
  if (refusal && (!after || holdReasonOf(after))) throw refusal;
}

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
    const { refusal } = await change(account, submission.id, CANCEL, email && { "keywords/$draft": true });
    if (refusal) throw refusal;
    count++;
  }
  return count;
}
