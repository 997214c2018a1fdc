// The menu of a folder, above its list and at a right click.
import { t } from "../../core/texts";
import { Conversations } from "../list/commands";
import { everything } from "../list/selection";
import { folderSpec } from "../list/source";
import type { MailAccount } from "../store/account";
import type { Folder } from "../store/folders";
import type { MailList } from "../store/list";
import type { MenuItem } from "../ui/menu";
import { withFileDialogs, withFolderDialogs } from "./on_demand";

/** `shown` is the folder's list, if that is on the screen. Its rows then change at once. */
const wholeList = (account: MailAccount, folder: Folder, shown?: MailList) =>
  shown && !shown.spec.isUnreadOnly ? shown : account.unshownList(folderSpec(account, folder));

export const mayEmpty = ({ myRights, totalEmails }: Folder) => myRights.mayRemoveItems && totalEmails > 0;

export const askToEmpty = (account: MailAccount, folder: Folder, shown?: MailList) =>
  withFolderDialogs((its) => its.askToEmpty(wholeList(account, folder, shown), folder));

export function folderMenu(account: MailAccount, folder: Folder, shown?: MailList): (MenuItem | false)[] {
  const list = wholeList(account, folder, shown);
  const { myRights: rights, role, unreadEmails, totalEmails } = folder;
  const item = (
    isPossible: boolean,
    icon: MenuItem["icon"],
    label: string,
    ask: Parameters<typeof withFolderDialogs>[0],
  ) => isPossible && { icon, label, run: () => withFolderDialogs(ask) };
  const markAllRead = () => new Conversations(list, everything(list)).setRead(true);
  return [
    rights.maySetSeen && unreadEmails > 0 && { icon: "opened", label: t("mail.mark_all_read"), run: markAllRead },
    item(rights.mayCreateChild, "plus", t("mail.new_subfolder"), (its) =>
      its.askForName(account, undefined, folder.id),
    ),
    item(rights.mayRename && !role, "edit", t("mail.rename_folder"), (its) =>
      its.askForName(account, folder, folder.parentId),
    ),
    item(!role, "label", t("mail.colour"), (its) => its.askForColour(account, folder)),
    rights.mayAddItems && {
      icon: "upload",
      label: t("files.import"),
      run: () => withFileDialogs((its) => its.askToImport(account, folder)),
    },
    totalEmails > 0 && {
      icon: "download",
      label: t("files.export"),
      run: () => withFileDialogs((its) => its.askToExport(account, folder)),
    },
    item(mayEmpty(folder), "trash", t("mail.empty_folder"), (its) => its.askToEmpty(list, folder)),
    item(rights.mayDelete && !role, "close", t("mail.delete_folder"), (its) => its.askToDelete(account, folder)),
  ];
}
