// Which list a place in the webmail shows.
import { myAddress } from "../../core/session";
import { t } from "../../core/texts";
import { conversations, folderOrders } from "../choices";
import { chosenFor } from "../folder_choices";
import { folderName, folderPath } from "../folder_names";
import type { Comparator, Id, Role } from "../jmap/types";
import type { Place } from "../place";
import type { MailAccount } from "../store/account";
import type { Folder } from "../store/folders";
import type { ListSpec } from "../store/list";
import { arrangement, type Order, ORDERS } from "./arrangement";
import { parseSearch } from "./search_query";

export const FLAGGED_SEARCH = "is:flagged";
export const LARGE_SEARCH = "larger:100K";

export interface Source {
  title: string;
  spec?: ListSpec;
  /** Why there is no list. */
  problem?: string;
  folder?: Folder;
  words?: string;
  order?: Order;
  showsSize?: boolean;
}

const SORTS: Record<Order, Comparator> = {
  newest: { property: "receivedAt", isAscending: false },
  oldest: { property: "receivedAt", isAscending: true },
  largest: { property: "size", isAscending: false },
  sender: { property: "from", isAscending: true },
  recipient: { property: "to", isAscending: true },
  subject: { property: "subject", isAscending: true },
};

/** As the user has arranged it. */
function arranged(source: Source, spec: ListSpec, order: Order): Source {
  const sort = order === "newest" ? spec.sort : SORTS[order];
  const { isUnreadOnly } = arrangement.value;
  return {
    ...source,
    order,
    showsSize: source.showsSize || order === "largest",
    spec: { ...spec, sort, isUnreadOnly: isUnreadOnly || undefined, isUnthreaded: conversations.value === "off" },
  };
}

function hiddenBeside(account: MailAccount, shownId?: Id): Id[] {
  const roles: Role[] = ["trash", "junk"];
  return roles.flatMap((role) => account.withRole(role)?.id ?? []).filter((id) => id !== shownId);
}

export function folderSpec(account: MailAccount, { id, role }: Folder): ListSpec {
  // What returns from a snooze belongs at the top. That order costs the server more, so only those who snooze get it.
  const bySnooze = account.isOwn && (role === "snoozed" || (role === "inbox" && account.withRole("snoozed")));
  return {
    filter: { inMailbox: id },
    sort: bySnooze ? { property: "snoozedUntil", isAscending: role === "snoozed" } : SORTS.newest,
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
  const title = t(text === FLAGGED_SEARCH ? "mail.flagged" : text === LARGE_SEARCH ? "mail.large" : "mail.results");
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
  const spec = { filter, sort: SORTS.newest, mailboxId, hiddenMailboxIds, isSearch: true };
  const showsSize = conditions.some((one) => "minSize" in one || "maxSize" in one);
  return arranged(
    { title, words, showsSize },
    spec,
    arrangement.value.searchOrder ?? (showsSize ? "largest" : "newest"),
  );
}

export function sourceOf(account: MailAccount | undefined, { mailboxId, search }: Place): Source {
  if (!account) return { title: t("mail.mail"), problem: t("jmap_error.accountNotFound") };
  if (!account.isLoaded) return { title: t("mail.mail") };
  if (search) return searchSource(account, search);
  const folder = mailboxId ? account.mailbox(mailboxId) : account.withRole("inbox");
  if (!folder) return { title: t("mail.mail"), problem: t("mail.no_folder") };
  const title = folderName(folder);
  if (!folder.myRights.mayReadItems) return { title, folder, problem: t("mail.unreadable_folder") };
  const chosen = chosenFor(folderOrders, account.id, folder.id);
  return arranged({ title, folder }, folderSpec(account, folder), ORDERS.find((one) => one === chosen) ?? "newest");
}
