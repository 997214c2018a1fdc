// Which list a place in the webmail shows.
import { myAddress } from "../../core/session";
import { t } from "../../core/texts";
import { folderName, folderPath } from "../folder_names";
import type { Id, Role } from "../jmap/types";
import type { Place } from "../place";
import type { MailAccount } from "../store/account";
import type { Folder } from "../store/folders";
import type { ListSpec } from "../store/list";
import { parseSearch } from "./search_query";

export const FLAGGED_SEARCH = "is:flagged";

export interface Source {
  title: string;
  spec?: ListSpec;
  /** Why there is no list. */
  problem?: string;
  folder?: Folder;
  words?: string;
}

const NEWEST_FIRST = { property: "receivedAt", isAscending: false };

function hiddenBeside(account: MailAccount, shownId?: Id): Id[] {
  const roles: Role[] = ["trash", "junk"];
  return roles.flatMap((role) => account.withRole(role)?.id ?? []).filter((id) => id !== shownId);
}

export function folderSpec(account: MailAccount, { id, role }: Folder): ListSpec {
  // What returns from a snooze belongs at the top. That order costs the server more, so only those who snooze get it.
  const bySnooze = account.isOwn && (role === "snoozed" || (role === "inbox" && account.withRole("snoozed")));
  return {
    filter: { inMailbox: id },
    sort: bySnooze ? { property: "snoozedUntil", isAscending: role === "snoozed" } : NEWEST_FIRST,
    mailboxId: id,
    hiddenMailboxIds: hiddenBeside(account, id),
    isSearch: false,
  };
}

function findFolder(account: MailAccount, name: string): Id | undefined {
  const all = account.mailboxes();
  const byPath = all.find((one) => one.role === name || folderPath(account, one).toLowerCase() === name);
  return (byPath ?? all.find((one) => one.name.toLowerCase() === name))?.id;
}

function searchSource(account: MailAccount, text: string): Source {
  const title = text === FLAGGED_SEARCH ? t("mail.flagged") : t("mail.results");
  const search = parseSearch(text, {
    findFolder: (name) => findFolder(account, name),
    now: new Date(),
    myAddress: myAddress(),
  });
  if ("mistake" in search) {
    const { operator, value } = search.mistake;
    const isSize = operator === "larger" || operator === "smaller";
    const kind = operator === "in" || operator === "is" || operator === "has" ? operator : isSize ? "size" : "date";
    return { title, problem: t(`mail.mistake.${kind}`, { value }) };
  }
  const { conditions, namesFolder, mailboxId, words } = search;
  const hiddenMailboxIds = namesFolder && !mailboxId ? [] : hiddenBeside(account, mailboxId);
  const scope = namesFolder ? [] : [{ inMailboxOtherThan: hiddenMailboxIds }];
  const filter = { operator: "AND" as const, conditions: [...scope, ...conditions] };
  return { title, words, spec: { filter, sort: NEWEST_FIRST, mailboxId, hiddenMailboxIds, isSearch: true } };
}

export function sourceOf(account: MailAccount | undefined, { mailboxId, search }: Place): Source {
  if (!account) return { title: t("mail.mail"), problem: t("jmap_error.accountNotFound") };
  if (!account.isLoaded) return { title: t("mail.mail") };
  if (search) return searchSource(account, search);
  const folder = mailboxId ? account.mailbox(mailboxId) : account.withRole("inbox");
  if (!folder) return { title: t("mail.mail"), problem: t("mail.no_folder") };
  const title = folderName(folder);
  if (!folder.myRights.mayReadItems) return { title, folder, problem: t("mail.unreadable_folder") };
  return { title, folder, spec: folderSpec(account, folder) };
}
