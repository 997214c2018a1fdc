// Folders by their paths, such as "Work/2026".
import { type NamedFolder, resolvePath } from "../../core/folder_paths";
import { folderName } from "../folder_names";
import type { Id, Mailbox } from "../jmap/types";
import type { MailAccount } from "./account";

/** As IMAP and the rules have it. */
export function serverPath(account: MailAccount, { parentId, role, name }: Mailbox): string {
  const parent = account.mailbox(parentId);
  return role === "inbox" ? "INBOX" : (parent ? `${serverPath(account, parent)}/` : "") + name;
}

export const namedFolders = (account: MailAccount): (NamedFolder & { id: Id })[] =>
  account.mailboxes().map((one) => ({
    id: one.id,
    name: serverPath(account, one),
    roleNames: one.role ? [one.role, folderName(one)] : [],
  }));

/** Finds the folder that a typed path means, and creates the levels that are missing. */
export async function ensurePath(account: MailAccount, typed: string): Promise<Id | undefined> {
  let id: Id | undefined;
  for (const name of resolvePath(typed, namedFolders(account)).split("/").filter(Boolean)) {
    const parentId = id ?? null;
    const existing =
      !parentId && name.toUpperCase() === "INBOX"
        ? account.withRole("inbox")
        : account.mailboxes().find((one) => one.parentId === parentId && one.name === name);
    id = existing?.id ?? (await account.setMailbox(undefined, { name, parentId }));
  }
  return id;
}
