// Creating, renaming, emptying and deleting folders.
import { t } from "../../core/texts";
import { ask } from "../../ui/dialog";
import { Input, type Options, Select, type Values } from "../../ui/form";
import { erase, trash, unschedule } from "../actions";
import { folderName, folderPath } from "../folder_names";
import { call, JmapError } from "../jmap/client";
import type { EmailState, Id, Mailbox } from "../jmap/types";
import { everything, targetsOf } from "../list/selection";
import { go } from "../place";
import type { MailAccount } from "../store/account";
import { STATE_PROPERTIES } from "../store/email_cache";
import type { Folder } from "../store/folders";
import type { MailList } from "../store/list";
import { reasonOf } from "../ui/toasts";
import { submissions } from "../write/submissions";

/** A form shows an error's message. */
function explain(error: unknown): never {
  throw error instanceof JmapError ? new Error(reasonOf(error) || error.message || error.type) : error;
}

function isWithin(account: MailAccount, folder: Mailbox | undefined, ancestorId: Id | undefined): boolean {
  return !!folder && (folder.id === ancestorId || isWithin(account, account.mailbox(folder.parentId), ancestorId));
}

/** Without `folder`, for a new one. */
export function askForName(account: MailAccount, folder: Mailbox | undefined, parentId: Id | null): void {
  const parents = account
    .mailboxes()
    .filter((one) => one.id === parentId || (one.myRights.mayCreateChild && !isWithin(account, one, folder?.id)));
  const options: Options = [
    ["", t("mail.top_level")],
    ...parents.map((one) => [one.id, folderPath(account, one)] as const),
  ];
  const save = async (values: Values) => {
    const [name, parentId] = [values.text("name"), values.text("parent") || null];
    if (name === "" || name.includes("/")) throw new Error(t("mail.folder_name_wrong"));
    if (account.mailboxes().some((one) => one.name === name && one.parentId === parentId && one.id !== folder?.id))
      throw new Error(t("jmap_error.alreadyExists"));
    await account.setMailbox(folder?.id, { name, parentId }).catch(explain);
  };
  ask({
    title: folder ? t("mail.rename_folder") : t("mail.new_folder"),
    submit: folder ? t("common.save") : t("common.create"),
    fields: (
      <>
        <Input name="name" label={t("common.name")} initial={folder?.name} maxLength={200} required />
        <Select name="parent" label={t("mail.parent_folder")} options={options} initial={parentId ?? ""} />
      </>
    ),
    run: save,
  });
}

export function askToEmpty(list: MailList, folder: Folder): void {
  const { account } = list;
  const hasTrash = account.isOwn || account.withRole("trash")?.myRights.mayAddItems;
  const isFinal = folder.role === "trash" || folder.role === "junk" || !hasTrash;
  const emails = targetsOf(list, everything(list), (thread) => thread.filter(list.contains));
  const empty = () => Promise.resolve((isFinal ? erase : trash)(account, emails, folder.id));
  ask({
    title: t("mail.empty_title", { folder: folderName(folder) }),
    text: t(isFinal ? "mail.empty_final" : "mail.empty_to_trash", { count: folder.totalEmails }),
    submit: t("mail.empty_folder"),
    isDangerous: true,
    run: empty,
  });
}

/** The folder's Emails that are still to be sent. A shared account may refuse to tell of submissions. */
async function unsentIn(account: MailAccount, folderId: Id): Promise<EmailState[]> {
  await account.synced();
  const asked = submissions.reload(account.id);
  const all = await (account.isOwn ? asked : asked.catch(() => []));
  const ids = all.filter(({ undoStatus }) => undoStatus === "pending").map(({ emailId }) => emailId);
  if (ids.length === 0) return [];
  const { list } = await call("Email/get", { accountId: account.id, ids, properties: STATE_PROPERTIES });
  return list.filter(({ mailboxIds }) => mailboxIds[folderId]);
}

async function deleteFolder(account: MailAccount, { id, totalEmails }: Folder): Promise<void> {
  const unsent = totalEmails > 0 ? await unsentIn(account, id) : [];
  await account.destroyMailbox(id, totalEmails);
  if (unsent.length > 0) await unschedule(account, unsent);
}

export function askToDelete(account: MailAccount, folder: Folder): void {
  ask({
    title: t("mail.delete_folder_title", { folder: folder.name }),
    text: t(folder.totalEmails > 0 ? "mail.delete_folder_text" : "mail.folder_empty", { count: folder.totalEmails }),
    submit: t("mail.delete_folder"),
    isDangerous: true,
    run: () => deleteFolder(account, folder).then(() => go({}, { replace: true }), explain),
  });
}
