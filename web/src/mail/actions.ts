// What a user does to Emails. Each action shows at once and can be undone. If it fails, it is rolled back with a message.
import { formatTime } from "../core/format";
import { t } from "../core/texts";
import { folderName } from "./folder_names";
import type { Id, IdSet, Role } from "./jmap/types";
import type { MailAccount } from "./store/account";
import { type Change, erasingFrom, labelling, moving, settingKeyword, snoozing } from "./store/changes";
import type { Targets } from "./store/edits";
import { notify, notifyFailure } from "./ui/toasts";

/** Without `done`, only a failure is told. */
function act(account: MailAccount, emails: Targets, change: Change, done?: string, canUndo = true): void {
  const edit = account.edits.add(emails, change, (error) => {
    if (edit.sent.size === 0) withdraw?.();
    notifyFailure(t(edit.sent.size === 0 ? "mail.failed" : "mail.failed_partly"), error);
  });
  const undo = () => {
    account.edits.undo(edit, (error) => notifyFailure(t("mail.undo_failed"), error));
    notify({ text: t("mail.undone") });
  };
  const withdraw = done === undefined ? undefined : notify({ text: done, undo: canUndo ? undo : undefined });
}

/** At once, unless the mailbox has to be created first. */
function withRole(account: MailAccount, role: Role, run: (mailboxId: Id) => void): void {
  const existing = account.withRole(role);
  if (existing) run(existing.id);
  else account.ensureRole(role).then(run, (error: unknown) => notifyFailure(t("mail.failed"), error));
}

export const setKeyword = (account: MailAccount, emails: Targets, keyword: string, isSet: boolean) =>
  act(account, emails, settingKeyword(keyword, isSet));

export const setRead = (account: MailAccount, emails: Targets, isRead: boolean) =>
  act(account, emails, settingKeyword("$seen", isRead), t(isRead ? "mail.done.read" : "mail.done.unread"));

export const setFlagged = (account: MailAccount, emails: Targets, isFlagged: boolean) =>
  act(
    account,
    emails,
    settingKeyword("$flagged", isFlagged),
    t(isFlagged ? "mail.done.flagged" : "mail.done.unflagged"),
  );

/** With `from`, the Emails stay in their other mailboxes. */
export function moveTo(account: MailAccount, emails: Targets, mailboxId: Id, from?: Id): void {
  const mailbox = account.mailbox(mailboxId);
  const leavesAll = mailbox?.role === "trash" || mailbox?.role === "junk";
  const done = t("mail.done.moved", { folder: mailbox ? folderName(mailbox) : "" });
  act(account, emails, moving(mailboxId, leavesAll ? undefined : from), done);
}

export const archive = (account: MailAccount, emails: Targets, from = account.withRole("inbox")?.id) =>
  withRole(account, "archive", (id) => act(account, emails, moving(id, from), t("mail.done.archived")));

export const trash = (account: MailAccount, emails: Targets) =>
  withRole(account, "trash", (id) => act(account, emails, moving(id), t("mail.done.trashed")));

export const reportJunk = (account: MailAccount, emails: Targets) =>
  withRole(account, "junk", (id) => act(account, emails, moving(id), t("mail.done.junk")));

export const notJunk = (account: MailAccount, emails: Targets) =>
  withRole(account, "inbox", (id) => act(account, emails, moving(id), t("mail.done.not_junk")));

/** `labels` has true for the mailboxes to add, and false for those to remove. */
export const label = (account: MailAccount, emails: Targets, labels: IdSet) =>
  act(account, emails, labelling(labels), t("mail.done.labelled"));

/** The Emails come back into the inbox as unread. */
export function snooze(account: MailAccount, emails: Targets, time: Date, from?: Id): void {
  const until = time.toISOString().replace(/\.\d+/, "");
  const done = t("mail.done.snoozed", { time: formatTime(until) });
  withRole(account, "snoozed", (id) =>
    act(account, emails, snoozing({ until, setKeywords: { $seen: false } }, id, from), done),
  );
}

export const erase = (account: MailAccount, emails: Targets, from: Id) =>
  act(account, emails, erasingFrom(from), t("mail.done.erased"), false);
