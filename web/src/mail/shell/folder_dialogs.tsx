// Creating, renaming, emptying and deleting folders.
import { t } from "../../core/texts";
import { ask } from "../../ui/dialog";
import { Input, type Options, Select, type Values } from "../../ui/form";
import { erase, trash } from "../actions";
import { folderName, folderPath } from "../folder_names";
import { JmapError } from "../jmap/client";
import type { Id, Mailbox } from "../jmap/types";
import { everything, targetsOf } from "../list/selection";
import { go } from "../place";
import type { MailAccount } from "../store/account";
import type { Folder } from "../store/folders";
import type { MailList } from "../store/list";
import { reasonOf } from "../ui/toasts";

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

export function askToDelete(account: MailAccount, folder: Folder): void {
  ask({
    title: t("mail.delete_folder_title", { folder: folder.name }),
    text: t(folder.totalEmails > 0 ? "mail.delete_folder_text" : "mail.folder_empty", { count: folder.totalEmails }),
    submit: t("mail.delete_folder"),
    isDangerous: true,
    run: () => account.destroyMailbox(folder.id, folder.totalEmails).then(() => go({}, { replace: true }), explain),
  });
}
