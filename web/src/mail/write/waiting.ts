// The mail that waits in all accounts: for its time, or for its user to release it.
import { useEffect } from "preact/hooks";
import { useStore } from "../../core/store";
import type { MailAccount } from "../store/account";
import { allAccounts } from "../store/accounts";
import { UNDO_CHOICES } from "./preferences";
import { holdReasonOf, submissions } from "./submissions";
import type { EmailSubmission } from "./types";
import { afterStart } from "./watched_list";

export interface Waiting {
  account: MailAccount;
  submission: EmailSubmission;
}

/** The earliest is first. */
export function useWaiting(): Waiting[] {
  const known = useStore(submissions.byAccount);
  return allAccounts()
    .flatMap((account) => (known[account.id]?.data ?? []).map((submission) => ({ account, submission })))
    .filter(({ submission }) => submission.undoStatus === "pending")
    .sort((a, b) => a.submission.sendAt.localeCompare(b.submission.sendAt));
}

/** Without mail that only waits for the time to undo it. */
export function useOutboxCount(): number {
  const want = () => allAccounts().forEach((account) => account.isLoaded && submissions.want(account.id));
  useEffect(() => afterStart(want), []);
  const soon = Date.now() + (Math.max(...UNDO_CHOICES) + 1) * 1000;
  return useWaiting().filter(({ submission }) => holdReasonOf(submission) ?? Date.parse(submission.sendAt) > soon)
    .length;
}
