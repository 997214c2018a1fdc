// The column with the folders of all accounts.
import type { ComponentChildren, HTMLAttributes } from "preact";
import { useEffect, useState } from "preact/hooks";
import { formatBytes, formatNumber } from "../../core/format";
import { Store, useStore } from "../../core/store";
import { t } from "../../core/texts";
import { Bar } from "../../ui/layout";
import { colourOf, tintOf } from "../folder_choices";
import { folderIcon, folderName } from "../folder_names";
import type { Id, Quota } from "../jmap/types";
import { draggedIn } from "../list/drag";
import { scrollListToTop, startNextListAtTop } from "../list/scrolling";
import { FLAGGED_SEARCH, LARGE_SEARCH } from "../list/source";
import { linkTo, listOf, type Place } from "../place";
import type { MailAccount } from "../store/account";
import { allAccounts, ownAccount, useMail } from "../store/accounts";
import type { Folder } from "../store/folders";
import { MailIcon, type MailIconName, ToolButton } from "../ui/icons";
import { openContextMenu } from "../ui/menu";
import { steady } from "../ui/steady";
import { useOutboxCount } from "../write/waiting";
import { folderMenu } from "./folder_menu";
import { withFolderDialogs } from "./on_demand";

const FOLDED_KEY = "mail.folded";
/** Each open account costs a request at the start. */
const ACCOUNTS_OPEN_AT_FIRST = 4;

/** The accounts and folders that the user has folded (true) or unfolded. */
const folded = new Store(JSON.parse(localStorage.getItem(FOLDED_KEY) ?? "{}") as Record<string, boolean>);

function fold(key: string, isFolded: boolean): void {
  folded.set({ ...folded.value, [key]: isFolded });
  localStorage.setItem(FOLDED_KEY, JSON.stringify(folded.value));
}

export const placeOfFolder = (account: MailAccount, { id, role }: { id: Id; role: string | null }): Place =>
  account.isOwn ? { mailboxId: role === "inbox" ? undefined : id } : { accountId: account.id, mailboxId: id };

interface EntryProps extends HTMLAttributes<HTMLLIElement> {
  to: Place;
  at: Place;
  icon: MailIconName;
  name: string;
  count?: number;
  /** It counts unread mail, and so stands out. */
  isNews?: boolean;
  children?: ComponentChildren;
}

function Entry({ to, at, icon, name, count = 0, isNews, children, class: more = "", ...rest }: EntryProps) {
  const isCurrent = linkTo(to) === linkTo(listOf(at));
  return (
    <li class={`${more as string} ${isCurrent ? "current" : ""}`} {...rest}>
      {children}
      <a
        href={linkTo(to)}
        draggable={false}
        aria-current={isCurrent ? "page" : undefined}
        onClick={isCurrent ? scrollListToTop : startNextListAtTop}
      >
        <MailIcon name={icon} />
        <span class="name">{name}</span>{" "}
        {count > 0 && (
          <span class={`count ${isNews ? "news" : ""}`}>
            {formatNumber(count)}
            {isNews && <span class="unseen"> {t("mail.unread")}</span>}
          </span>
        )}
      </a>
    </li>
  );
}

const unreadWithin = (account: MailAccount, { id, unreadEmails }: Folder): number =>
  account.mailboxes().reduce((sum, one) => sum + (one.parentId === id ? unreadWithin(account, one) : 0), unreadEmails);

function FolderEntry({ account, folder, at }: { account: MailAccount; folder: Folder; at: Place }) {
  const [isOver, setOver] = useState(false);
  const latest = () => account.mailbox(folder.id) ?? folder;
  const hover = (event: DragEvent) => {
    const accepts = !!draggedIn(event)?.accepts(account, latest());
    if (accepts) event.preventDefault();
    setOver(accepts);
  };
  const drop = (event: DragEvent) => {
    event.preventDefault();
    setOver(false);
    draggedIn(event)?.run(account, latest());
  };
  const { role, depth, hasChildren } = folder;
  const key = `${account.id}/${folder.id}`;
  const isFolded = folded.value[key] === true;
  const countsAll = role === "drafts" || role === "snoozed";
  const unreadCount = isFolded ? unreadWithin(account, folder) : folder.unreadEmails;
  const count = countsAll ? folder.totalEmails : role === "trash" || role === "sent" ? 0 : unreadCount;
  const draw = () => (
    <Entry
      to={placeOfFolder(account, folder)}
      at={at}
      icon={folderIcon(folder)}
      name={folderName(folder)}
      count={count}
      isNews={!countsAll && role !== "junk"}
      class={`${role ? "" : "tinted"} ${isOver ? "target" : ""}`}
      style={{ "--depth": Math.min(depth, 6), ...tintOf(colourOf(account.id, folder)) }}
      onContextMenu={(event) => openContextMenu(event, t("mail.folder_actions"), folderMenu(account, latest()))}
      onDragEnter={hover}
      onDragOver={hover}
      onDragLeave={() => setOver(false)}
      onDrop={drop}
    >
      {hasChildren && (
        <ToolButton
          icon={isFolded ? "right" : "down"}
          label={t("mail.subfolders", { folder: folderName(folder) })}
          aria-expanded={!isFolded}
          onClick={() => fold(key, !isFolded)}
        />
      )}
    </Entry>
  );
  return steady(draw, [at, folder.name, role, depth, hasChildren, count, isFolded, isOver]);
}

/** Those that are not below a folded one. */
function entriesOf(account: MailAccount, at: Place, isWanted: (top: Folder) => boolean = () => true) {
  let hiddenBelow = Infinity;
  return account.mailboxes().flatMap((folder) => {
    if (folder.depth > hiddenBelow) return [];
    const isLeftOut = folder.depth === 0 && !isWanted(folder);
    hiddenBelow = isLeftOut || folded.value[`${account.id}/${folder.id}`] ? folder.depth : Infinity;
    return isLeftOut ? [] : <FolderEntry key={folder.id} {...{ account, folder, at }} />;
  });
}

function OwnFolders({ at }: { at: Place }) {
  const account = ownAccount();
  const outboxCount = useOutboxCount();
  if (!account.isLoaded) return null;
  return (
    <>
      <ul>
        {entriesOf(account, at, ({ role }) => role === "inbox")}
        <Entry to={{ search: FLAGGED_SEARCH }} at={at} icon="flag" name={t("mail.flagged")} />
        {(outboxCount > 0 || at.page === "scheduled") && (
          <Entry to={{ page: "scheduled" }} at={at} icon="calendar" name={t("mail.scheduled")} count={outboxCount} />
        )}
        {entriesOf(account, at, ({ role }) => role !== null && role !== "inbox")}
      </ul>
      <div class="group">
        <span>{t("mail.folders")}</span>
        <ToolButton
          icon="plus"
          label={t("mail.new_folder")}
          onClick={() => withFolderDialogs((its) => its.askForName(account, undefined, null))}
        />
      </div>
      <ul>{entriesOf(account, at, ({ role }) => role === null)}</ul>
    </>
  );
}

function SharedFolders({ account, at, isOpenAtFirst }: { account: MailAccount; at: Place; isOpenAtFirst: boolean }) {
  const isOpen = !(folded.value[account.id] ?? !isOpenAtFirst);
  const isOwnLoaded = ownAccount().isLoaded;
  useEffect(() => {
    if (isOpen && isOwnLoaded) account.wake();
  }, [account, isOpen, isOwnLoaded]);
  // A team's Sent, Trash and the like would push the next team's new mail out of sight.
  const restKey = `${account.id}/rest`;
  const showsRest = folded.value[restKey] === false;
  const isMain = ({ id, role, hasChildren }: Folder) =>
    !role || role === "inbox" || hasChildren || (at.accountId === account.id && at.mailboxId === id);
  return (
    <>
      <button class="group" aria-expanded={isOpen} title={account.name} onClick={() => fold(account.id, isOpen)}>
        <span>{account.name}</span>
        <MailIcon name={isOpen ? "down" : "right"} />
      </button>
      {isOpen && <ul aria-label={account.name}>{entriesOf(account, at, (top) => showsRest || isMain(top))}</ul>}
      {isOpen && !account.mailboxes().every(isMain) && (
        <ToolButton
          icon={showsRest ? "up" : "down"}
          class="rest"
          label={t(showsRest ? "mail.fewer_folders" : "mail.more_folders")}
          hasText
          onClick={() => fold(restKey, showsRest)}
        />
      )}
    </>
  );
}

export function QuotaBar({ quota: { used, hardLimit, resourceType } }: { quota: Quota }) {
  const text =
    resourceType === "octets"
      ? t("mail.quota", { used: formatBytes(used), limit: formatBytes(hardLimit) })
      : t("mail.quota_count", { used, limit: hardLimit });
  return (
    <div class="mail-quota small muted">
      <Bar share={used / hardLimit} isLimit />
      {text}
    </div>
  );
}

export function Sidebar({ at, onCompose }: { at: Place; onCompose: () => void }) {
  useMail();
  useStore(folded);
  const own = ownAccount();
  const [fullest] = [...own.quotas].sort((a, b) => b.used / b.hardLimit - a.used / a.hardLimit);
  return (
    <>
      <button class="primary compose" onClick={onCompose}>
        <MailIcon name="edit" />
        {t("mail.compose")}
      </button>
      <nav class="mail-folders" aria-label={t("mail.folders")}>
        <OwnFolders at={at} />
        {allAccounts().map(
          (account, index) =>
            !account.isOwn && (
              <SharedFolders
                key={account.id}
                account={account}
                at={at}
                isOpenAtFirst={index < ACCOUNTS_OPEN_AT_FIRST}
              />
            ),
        )}
      </nav>
      {fullest && (
        <a class="mail-space" href={linkTo({ search: LARGE_SEARCH })} title={t("mail.find_large")}>
          <QuotaBar quota={fullest} />
        </a>
      )}
    </>
  );
}
