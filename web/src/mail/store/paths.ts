// Folders by their paths, such as "Work/2026".
import type { Id } from "../jmap/types";
import type { MailAccount } from "./account";

/** Creates the folders on the path that are missing. */
export async function ensurePath(account: MailAccount, path: string): Promise<Id | undefined> {
  let id: Id | undefined;
  for (const name of path.normalize().split("/").filter(Boolean)) {
    const parentId = id ?? null;
    const existing =
      !parentId && name.toUpperCase() === "INBOX"
        ? account.withRole("inbox")
        : account.mailboxes().find((one) => one.parentId === parentId && one.name === name);
    id = existing?.id ?? (await account.setMailbox(undefined, { name, parentId }));
  }
  return id;
}
