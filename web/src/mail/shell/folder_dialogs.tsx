// Creating, renaming, colouring, emptying and deleting folders.
import { t } from "../../core/texts";
import { ask, closeDialog, showDialog } from "../../ui/dialog";
import { Input, type Options, Select, type Values } from "../../ui/form";
import { erase, trash } from "../actions";
import { folderColours } from "../choices";
import { chooseFor, type Colour, colourOf, HUES, tintOf } from "../folder_choices";
import { folderName, folderPath } from "../folder_names";
import { call, JmapError } from "../jmap/client";
import type { EmailState, Id, Mailbox } from "../jmap/types";
import { everything, targetsOf } from "../list/selection";
import { go, place } from "../place";
import type { MailAccount } from "../store/account";
import { STATE_PROPERTIES } from "../store/email_cache";
import type { Folder } from "../store/folders";
import type { MailList } from "../store/list";
import { MailIcon } from "../ui/icons";
import { notify, reasonOf } from "../ui/toasts";
import { cancelDeleted, submissions } from "../write/submissions";

/** A form shows an error's message. */
function explain(error: unknown): never {
  throw error instanceof JmapError ? new Error(reasonOf(error) || error.message || error.type) : error;
}

function isWithin(account: MailAccount, folder: Mailbox | undefined, ancestorId: Id | undefined): boolean {
  return !!folder && (folder.id === ancestorId || isWithin(account, account.mailbox(folder.parentId), ancestorId));
}

/** What a new folder is wanted for. */
export interface Purpose {
  submit: string;
  use: (folder: Mailbox) => void;
}

/** Without `folder`, for a new one. */
export function askForName(
  account: MailAccount,
  folder: Mailbox | undefined,
  parentId: Id | null,
  purpose?: Purpose,
): void {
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
    const saved = account.mailbox(await account.setMailbox(folder?.id, { name, parentId }).catch(explain));
    if (saved) purpose?.use(saved);
  };
  ask({
    title: folder ? t("mail.rename_folder") : t("mail.new_folder"),
    submit: folder ? t("common.save") : (purpose?.submit ?? t("common.create")),
    fields: (
      <>
        <Input name="name" label={t("common.name")} initial={folder?.name} maxLength={200} required />
        <Select name="parent" label={t("mail.parent_folder")} options={options} initial={parentId ?? ""} />
      </>
    ),
    run: save,
  });
}

export function askForColour(account: MailAccount, folder: Mailbox): void {
  const choose = (colour: Colour) => {
    chooseFor(folderColours, account.id, folder.id, colour);
    closeDialog();
  };
  showDialog(
    t("mail.colour_title", { folder: folderName(folder) }),
    <div class="mail-colours">
      {([...Object.keys(HUES), "grey"] as Colour[]).map((colour) => (
        <button
          key={colour}
          class="tinted"
          style={tintOf(colour)}
          aria-pressed={colour === colourOf(account.id, folder)}
          onClick={() => choose(colour)}
        >
          <MailIcon name="folder" />
          {t(`mail.colour_name.${colour}`)}
        </button>
      ))}
    </div>,
  );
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

/** The Emails that are still to be sent, and go with the folder. A shared account may refuse to tell of submissions. */
async function unsentIn(account: MailAccount, folderId: Id): Promise<EmailState[]> {
  const asked = submissions.reload(account.id);
  const all = await (account.isOwn ? asked : asked.catch(() => []));
  const ids = all.filter(({ undoStatus }) => undoStatus === "pending").map(({ emailId }) => emailId);
  if (ids.length === 0) return [];
  const { list } = await call("Email/get", { accountId: account.id, ids, properties: STATE_PROPERTIES });
  return list.filter(({ mailboxIds }) => Object.keys(mailboxIds).join() === folderId);
}

/** Its scheduled mail is cancelled first, since a deletion whose response is lost would leave that to be sent. */
async function deleteFolder(account: MailAccount, { id, totalEmails }: Folder): Promise<void> {
  await account.destroyMailbox(id, totalEmails, async () => {
    const unsent = totalEmails > 0 ? await unsentIn(account, id) : [];
    const count = unsent.length > 0 ? await cancelDeleted(account, unsent, { isAhead: true }) : 0;
    if (count > 0) notify({ text: t("mail.done.cancelled", { count }) });
  });
  const { accountId = account.isOwn ? account.id : undefined, mailboxId } = place.value;
  if (accountId === account.id && mailboxId === id) go({}, { replace: true });
}

export function askToDelete(account: MailAccount, folder: Folder): void {
  ask({
    title: t("mail.delete_folder_title", { folder: folder.name }),
    text: t(folder.totalEmails > 0 ? "mail.delete_folder_text" : "mail.folder_empty", { count: folder.totalEmails }),
    submit: t("mail.delete_folder"),
    isDangerous: true,
    run: () => deleteFolder(account, folder).catch(explain),
  });
}
