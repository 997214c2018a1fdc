// What a user does to Emails. Each action shows at once and can be undone. If it fails, it is rolled back with a message.
import { formatTime } from "../core/format";
import { t } from "../core/texts";
import { folderName } from "./folder_names";
import type { EmailState, Id, IdSet, Mailbox, Role } from "./jmap/types";
import type { MailAccount } from "./store/account";
import {
  type Change,
  erasingFrom,
  isAlsoElsewhere,
  labelling,
  moving,
  settingKeyword,
  snoozing,
  trashing,
} from "./store/changes";
import type { Edit, Targets } from "./store/edits";
import { Erasure } from "./store/erasure";
import { until } from "./store/revision";
import { withModule } from "./ui/lazy";
import { notify, notifyFailure } from "./ui/toasts";
import { cancelDeleted } from "./write/submissions";

type OnFailure = Edit["onFailure"];

interface Begun {
  edit: Edit;
  undo?: (onFailure: OnFailure) => void;
}

/** How many Emails a long selection has is known only when they have been fetched. */
function counted(done: string, edit: Edit) {
  const text = () => (edit.count > 1 ? t("mail.done.counted", { done, count: edit.count }) : done);
  return edit.isComplete ? { text: text() } : { text: done, finalText: until(() => edit.isComplete).then(text) };
}

/** Tells the user of the edit that `begin` adds. Without `done`, only a failure is told. */
function tell(begin: (onFailure: OnFailure) => Begun, done?: string): Edit {
  const { edit, undo } = begin((error) => {
    if (!edit.hasChanged) withdraw?.();
    const isClean = !edit.hasChanged && !edit.carrier;
    notifyFailure(t(isClean ? "mail.failed" : "mail.failed_partly"), error);
  });
  const takeBack = () => {
    notify({ text: t("mail.undone") });
    undo?.((error) => notifyFailure(t("mail.undo_failed"), error));
  };
  const withdraw = done === undefined ? undefined : notify({ ...counted(done, edit), undo: undo && takeBack });
  return edit;
}

const act = ({ edits }: MailAccount, emails: Targets, change: Change, done?: string) =>
  tell((onFailure) => {
    const edit = edits.add(emails, change, onFailure);
    return { edit, undo: (onUndoFailure) => edits.undo(edit, onUndoFailure) };
  }, done);

/** Cancels what waits of Emails that have been deleted, and tells the user. */
const unschedule = (account: MailAccount, emails: EmailState[]) =>
  cancelDeleted(account, emails).then(
    (count) => count > 0 && notify({ text: t("mail.done.unscheduled", { count }) }),
    (error: unknown) => notifyFailure(t("mail.unschedule_failed"), error),
  );

/** Scheduled mail among the Emails that `begin` deletes is not sent. */
function deleting(account: MailAccount, emails: Targets, begin: (emails: Targets) => Edit): void {
  let all = knownOf(emails);
  const edit = begin(
    Array.isArray(emails) ? emails : { ...emails, loadAll: async () => (all = await emails.loadAll()) },
  );
  void account.edits.finished(edit).then(() => unschedule(account, all));
}

const knownOf = (emails: Targets) => (Array.isArray(emails) ? emails : emails.known);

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
  if (mailbox?.role === "trash") return trash(account, emails, from);
  const done = t("mail.done.moved", { folder: mailbox ? folderName(mailbox) : "" });
  act(account, emails, moving(mailboxId, mailbox?.role === "junk" ? undefined : from), done);
}

export function moveToAccount(from: MailAccount, emails: Targets, to: MailAccount, mailbox: Mailbox): void {
  const done = t("mail.done.moved_to_account", { folder: folderName(mailbox), account: to.name });
  withModule(import("./store/transfer"), ({ transfer }) =>
    tell((onFailure) => transfer({ from, to, mailboxId: mailbox.id }, emails, onFailure), done),
  );
}

export const archive = (account: MailAccount, emails: Targets, from = account.withRole("inbox")?.id) =>
  withRole(account, "archive", (id) => act(account, emails, moving(id, from), t("mail.done.archived")));

/** With `from`, the Emails that are in other mailboxes too stay in those. */
export function trash(account: MailAccount, emails: Targets, from?: Id): void {
  const staysElsewhere = knownOf(emails).some((email) => isAlsoElsewhere(email, from));
  const done = t(staysElsewhere ? "mail.done.trashed_here" : "mail.done.trashed");
  withRole(account, "trash", (id) => deleting(account, emails, (all) => act(account, all, trashing(id, from), done)));
}

export const reportJunk = (account: MailAccount, emails: Targets) =>
  withRole(account, "junk", (id) => act(account, emails, moving(id), t("mail.done.junk")));

export const notJunk = (account: MailAccount, emails: Targets) =>
  withRole(account, "inbox", (id) => act(account, emails, moving(id), t("mail.done.not_junk")));

/** `labels` has true for the mailboxes to add, and false for those to remove. */
export const label = (account: MailAccount, emails: Targets, labels: IdSet) =>
  act(account, emails, labelling(labels), t("mail.done.labelled"));

/** The Emails come back into the inbox as unread. */
export function snooze(account: MailAccount, emails: Targets, time: Date, from?: Id): void {
  const end = time.toISOString().replace(/\.\d+/, "");
  const done = t("mail.done.snoozed", { time: formatTime(end) });
  withRole(account, "snoozed", (id) =>
    act(account, emails, snoozing({ until: end, setKeywords: { $seen: false } }, id, from), done),
  );
}

export const erase = (account: MailAccount, emails: Targets, from: Id) =>
  deleting(account, emails, (all) =>
    tell(
      (onFailure) => ({ edit: account.edits.add(all, erasingFrom(from), onFailure, new Erasure(account.id, from)) }),
      t("mail.done.erased"),
    ),
  );
