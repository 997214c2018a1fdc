// The mail that the user has sent lately, and that which still waits.
import { call } from "../jmap/client";
import type { Id } from "../jmap/types";
import type { MailAccount } from "../store/account";
import { onStateChange } from "../store/accounts";
import { Refusal } from "./draft";
import { filing } from "./draft_server";
import type { EmailSubmission } from "./types";
import { useWatched, WatchedList } from "./watched_list";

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

async function setUndoStatus(account: MailAccount, id: Id, undoStatus: string, onSuccess?: Record<string, unknown>) {
  const { notUpdated } = await call("EmailSubmission/set", {
    accountId: account.id,
    update: { [id]: { undoStatus } },
    onSuccessUpdateEmail: onSuccess && { [id]: onSuccess },
  });
  submissions.refresh(account.id);
  account.sync();
  if (notUpdated?.[id]) throw new Refusal(notUpdated[id]);
}

/** Its Email becomes a draft again. */
export const cancelSubmission = async (account: MailAccount, id: Id) =>
  setUndoStatus(account, id, "canceled", await filing(account, "drafts"));

export const releaseSubmission = (account: MailAccount, id: Id) => setUndoStatus(account, id, "final");
