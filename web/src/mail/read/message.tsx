// One message of a conversation: a line while it is collapsed, and all of it when it is expanded.
import { useEffect, useMemo, useState } from "preact/hooks";
import { formatFullTime, formatTime } from "../../core/format";
import { hasDav, myAddress } from "../../core/session";
import { useStore } from "../../core/store";
import { t } from "../../core/texts";
import { Badge } from "../../ui/layout";
import { reportJunk, setFlagged, setRead, trash } from "../actions";
import { folderName } from "../folder_names";
import { JmapError } from "../jmap/client";
import type { Email, Id, Role } from "../jmap/types";
import { searchFor } from "../place";
import type { MailAccount } from "../store/account";
import { MailIcon, ToolButton } from "../ui/icons";
import { Menu } from "../ui/menu";
import { Avatar, nameOf, withoutBidiControls } from "../ui/people";
import { FailureText } from "../ui/toasts";
import { compose, type Kind } from "../write/composer";
import { asChosen, choosePlain, readings } from "./alternative";
import { allowSender, isInJunk, isSenderAllowed, senderChanges, verifiedSender } from "./consent";
import { Content } from "./content";
import { Explanation } from "./explanation";
import { fullName, HeaderFacts, isImportant, otherReplyTo } from "./header";
import {
  askForEncoding,
  Delivery,
  Invitation,
  makeEvent,
  makeRule,
  printMessages,
  ReceiptNote,
  showSource,
} from "./on_demand";
import type { Opened } from "./opened";
import { isFromOutside } from "./outside";
import { calendarPartOf, hasPlainAlternative } from "./parts";
import { Person } from "./person";
import { blockSender, canBlock, canUnsubscribe, unsubscribe, unsubscribed } from "./sender_actions";

const isIn = (account: MailAccount, email: Email, role: Role) => email.mailboxIds[account.withRole(role)?.id ?? ""];

function Actions({ folderId, copies, ...opened }: Opened & { folderId?: Id; copies: Email[] }) {
  const { account, email, body } = opened;
  const verified = verifiedSender(email, body);
  useStore(senderChanges);
  const from = email.from?.[0]?.email;
  const isReceived = from?.toLowerCase() !== myAddress() && !isIn(account, email, "sent");
  const rights = Object.keys(email.mailboxIds).map((id) => account.mailbox(id)?.myRights);
  const mayMove = rights.every((its) => its?.mayRemoveItems);
  const isFlagged = !!email.keywords.$flagged;
  const isPlain = !!readings.value[email.id]?.isPlain;
  const write = (kind: Kind) => () => compose({ kind, account, email });
  if (account.isDraft(email))
    return <ToolButton icon="edit" label={t("read.edit_draft")} hasText onClick={write("draft")} />;
  return (
    <>
      <ToolButton icon="reply" label={t("read.reply")} class="read-roomy" onClick={write("reply")} />
      <Menu
        label={t("read.more")}
        items={[
          { icon: "reply", label: t("read.reply"), run: write("reply") },
          { icon: "replyAll", label: t("read.reply_all"), run: write("replyAll") },
          { icon: "forward", label: t("read.forward"), run: write("forward") },
          { icon: "attachment", label: t("write.forward_attached"), run: write("attach") },
          { icon: "edit", label: t("write.edit_as_new"), run: write("copy") },
          hasDav() && { icon: "calendar", label: t("read.make_event"), run: () => makeEvent(opened) },
          rights.every((its) => its?.maySetKeywords) && {
            icon: "flag",
            label: t(isFlagged ? "read.unflag" : "read.flag"),
            run: () => setFlagged(account, copies, !isFlagged),
          },
          rights.every((its) => its?.maySetSeen) && {
            icon: "mail",
            label: t("read.mark_unread"),
            run: () => setRead(account, copies, false),
          },
          mayMove &&
            !isIn(account, email, "trash") && {
              icon: "trash",
              label: t("read.delete"),
              run: () => trash(account, copies, folderId),
            },
          isReceived &&
            mayMove &&
            !isInJunk(account, email) && {
              icon: "warning",
              label: t("read.report"),
              run: () => reportJunk(account, [email]),
            },
          isReceived &&
            account.isOwn &&
            !!from &&
            canBlock(from) && { icon: "block", label: t("read.block"), run: () => void blockSender(from) },
          isReceived &&
            account.isOwn && { icon: "filter", label: t("read.make_rule"), run: () => makeRule(opened.email) },
          isReceived &&
            !!from && { icon: "search", label: t("read.search_sender"), run: () => searchFor(`from:${from}`) },
          !!verified &&
            isSenderAllowed(verified) && {
              icon: "image",
              label: t("read.images.never"),
              run: () => allowSender(verified, false),
            },
          (isPlain || hasPlainAlternative(body)) && {
            icon: "format",
            label: t(isPlain ? "read.show_formatted" : "read.show_plain"),
            run: () => choosePlain(email.id, !isPlain),
          },
          { icon: "globe", label: t("read.encoding.title"), run: () => askForEncoding(opened) },
          { icon: "print", label: t("read.print"), run: () => printMessages(account, [email]) },
          { icon: "document", label: t("read.source.show"), run: () => showSource(opened) },
        ]}
      />
    </>
  );
}

/** An answer from Junk would only tell a spammer that the address is read. */
function Unsubscribe(opened: Opened) {
  const { account, email, body } = opened;
  const isDone = useStore(unsubscribed).includes(email.id);
  if (!canUnsubscribe(body) || (isInJunk(account, email) && !verifiedSender(email, body))) return null;
  return (
    <button class="read-link" aria-disabled={isDone} onClick={() => isDone || void unsubscribe(opened)}>
      {t(isDone ? "read.unsubscribed" : "read.unsubscribe")}
    </button>
  );
}

/** The details have the others. */
const NAMED_RECIPIENTS_MAX = 4;

function Recipients(opened: Opened) {
  const { account, email, body } = opened;
  const [isOpen, setOpen] = useState(false);
  const all = [email.to, body.cc, body.bcc].flatMap((addresses) => addresses ?? []);
  const named = all.slice(0, NAMED_RECIPIENTS_MAX);
  const separator = named.some((one) => nameOf(one).includes(",")) ? ";" : ",";
  const names = named.map((one, i) => (
    <Person key={i} address={one} about={opened}>
      {one.email.toLowerCase() === myAddress() ? t("read.me") : nameOf(one)}
      {i + 1 < named.length && separator}
    </Person>
  ));
  const [before, after] = t("read.to", { names: "\n" }).split("\n");
  const replyTo = otherReplyTo(opened).map((one) => withoutBidiControls(one.email));
  const folders = Object.keys(email.mailboxIds).flatMap((id) => account.mailbox(id) ?? []);
  return (
    <>
      <div class="read-recipients">
        {all.length > 0 ? [before, names, after] : t("read.no_recipients")}
        <button class="read-link" title={t("read.details")} aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          {all.length > named.length && `+${all.length - named.length}`}
          <MailIcon name={isOpen ? "up" : "down"} />
        </button>
        <Unsubscribe {...opened} />
      </div>
      {replyTo.length > 0 && !isOpen && (
        <p class="read-reply-to">{t("read.replies_to", { address: replyTo.join(", ") })}</p>
      )}
      {isOpen && (
        <HeaderFacts
          {...opened}
          drawName={(one) => (
            <Person address={one} about={opened}>
              {fullName(one)}
            </Person>
          )}
          more={[
            [t("common.subject"), withoutBidiControls(email.subject ?? "")],
            [t("read.header.list"), withoutBidiControls(body["header:List-Id:asText"] ?? "")],
            [t("read.header.verified"), body.explanation?.verifiedDomain ?? undefined],
            [t("common.folder"), folders.map(folderName).join(", ")],
          ]}
        />
      )}
    </>
  );
}

function Waiting({ account, email }: { account: MailAccount; email: Email }) {
  const [error, setError] = useState<unknown>();
  useEffect(() => {
    if (error !== undefined) return;
    const check = () => account.bodies.get(email.id) ?? setError(new JmapError("notFound"));
    account.bodies.load([email.id]).then(check, setError);
  }, [account, email.id, error]);
  if (error === undefined) return <p class="muted loading">{email.preview || t("common.loading")}</p>;
  return (
    <div class="notice bad" role="alert">
      <p>
        {t("read.load_failed")} <FailureText error={error} />
      </p>
      <button onClick={() => setError(undefined)}>{t("common.retry")}</button>
    </div>
  );
}

interface Props {
  account: MailAccount;
  email: Email;
  /** The received copy of a mail to oneself. */
  twin?: Email;
  folderId?: Id;
  isExpanded: boolean;
  /** It was unread when the conversation was opened, or has come since. */
  isNew: boolean;
  /** Its folders, if they are not those of the conversation's other messages. */
  folders: string[];
  toggle: () => void;
}

export function Message({ account, email, twin, folderId, isExpanded, isNew, folders, toggle }: Props) {
  const stored = isExpanded ? account.bodies.get(email.id) : undefined;
  const reading = useStore(readings)[email.id];
  // eslint-disable-next-line react-hooks/exhaustive-deps -- `asChosen` reads the choice.
  const body = useMemo(() => stored && asChosen(stored), [stored, reading]);
  const opened = body && { account, email, body };
  const calendar = body && calendarPartOf(body);
  const [from] = email.from ?? [];
  const name = from ? nameOf(from) : t("read.no_sender");
  const address = withoutBidiControls(from?.email ?? "");
  const copies = twin ? [email, twin] : [email];
  return (
    <article class={`read-message ${isExpanded ? "read-open" : ""} ${isNew ? "read-new" : ""}`} data-email={email.id}>
      <header>
        <Avatar address={from} />
        <div class="read-line">
          {opened && from && (
            <>
              <Person address={from} about={opened} class="read-name">
                {name}
              </Person>
              {address !== name && (
                <Person address={from} about={opened} class="read-address">
                  {address}
                </Person>
              )}
            </>
          )}
          <button class="read-toggle" aria-expanded={isExpanded} onClick={toggle}>
            {!(opened && from) && (
              <span class="read-from">
                <bdi class="read-name">{name}</bdi>
                {!isExpanded && <span class="read-cut muted">{withoutBidiControls(email.preview)}</span>}
              </span>
            )}
            <span class="read-when">
              {account.isDraft(email) && <Badge tone="bad" text={t("read.draft")} />}
              {!account.isDraft(email) && folders.map((folder) => <Badge key={folder} tone="plain" text={folder} />)}
              {copies.some(isFromOutside) && <Badge tone="warning" text={t("mail.outside")} />}
              {body && isImportant(body) && <Badge tone="bad" text={t("read.important")} />}
              {email.keywords.$flagged && <MailIcon name="flag" />}
              {!isExpanded && email.hasAttachment && <MailIcon name="attachment" />}
              <time dateTime={email.receivedAt} title={formatFullTime(email.receivedAt)}>
                {formatTime(email.receivedAt)}
              </time>
            </span>
          </button>
        </div>
        {opened && (
          <div class="read-actions">
            <Actions {...opened} folderId={folderId} copies={copies} />
          </div>
        )}
        {opened && <Recipients {...opened} />}
      </header>
      {isExpanded && (
        <div class="read-body">
          {opened ? (
            <>
              <Explanation {...opened} />
              {isIn(account, email, "sent") && <Delivery {...opened} />}
              {opened.body["header:Disposition-Notification-To:asAddresses"] && !email.keywords.$mdnsent && (
                <ReceiptNote {...opened} />
              )}
              {calendar && <Invitation {...opened} part={calendar} />}
              <Content {...opened} />
            </>
          ) : (
            <Waiting account={account} email={email} />
          )}
        </div>
      )}
    </article>
  );
}
