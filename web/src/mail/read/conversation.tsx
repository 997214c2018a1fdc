// The messages of one thread, from all folders.
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { session } from "../../core/session";
import { t } from "../../core/texts";
import { folderName } from "../folder_names";
import type { Email, Id } from "../jmap/types";
import type { MailAccount } from "../store/account";
import { useMail } from "../store/accounts";
import { firstShown } from "../store/bodies";
import { ToolButton } from "../ui/icons";
import { useShortcuts } from "../ui/shortcuts";
import { compose } from "../write/composer";
import { WithAnswers } from "../write/slot";
import { AnswerButtons, answeredIn } from "./answers";
import { prepareSpareFrame } from "./empty_frame";
import { followLink, isPrintKey } from "./frame";
import { subjectOf } from "./header";
import { Message } from "./message";
import { printMessages } from "./on_demand";
import { withoutTwins } from "./twins";
import "./read.css";

/** Of more collapsed messages in a row, only the first and the last are listed until the user asks for all. */
const COLLAPSED_IN_A_ROW_MAX = 4;
/** A conversation may have thousands of unread messages. The others stay marked, and open one by one. */
const EXPANDED_UNREAD_MAX = 20;

export interface ConversationProps {
  account: MailAccount;
  /** The folder in which it was opened. */
  folderId?: Id;
  /** Oldest first. */
  emails: Email[];
}

/** What is new to the user, and what is expanded. Both also take in what arrives while the conversation is open. */
function useExpansion(account: MailAccount, emails: Email[]) {
  const [{ seen, unread, expanded }] = useState({
    seen: new Set<Id>(),
    unread: new Set<Id>(),
    expanded: new Set<Id>(),
  });
  const [, setChanges] = useState(0);
  // A draft arrives anew at each save, so it stays collapsed beside other messages.
  const written = emails.filter((one) => !account.isDraft(one));
  const arrived = (written.length > 0 ? written : emails).filter(({ id }) => !seen.has(id));
  const fresh = arrived.filter(({ keywords }) => !keywords.$seen).map(({ id }) => id);
  for (const { id } of arrived) seen.add(id);
  for (const id of fresh) unread.add(id);
  for (const id of [...fresh.slice(0, EXPANDED_UNREAD_MAX), ...firstShown(arrived)]) expanded.add(id);
  const answered = answeredIn(account, arrived);
  if (answered) expanded.add(answered.id);
  const expand = (ids: Id[], isExpanded: boolean) => {
    for (const id of ids) expanded[isExpanded ? "add" : "delete"](id);
    setChanges((count) => count + 1);
  };
  return { unread, expanded, expand };
}

/** Those that are left out. They are known by their ids, since others may come and go meanwhile. */
function gapIn(emails: Email[], expanded: Set<Id>): Set<Id> {
  const firstExpanded = emails.findIndex(({ id }, i) => i > 0 && expanded.has(id));
  return new Set(firstExpanded > COLLAPSED_IN_A_ROW_MAX ? emails.slice(1, firstExpanded - 1).map(({ id }) => id) : []);
}

export function Conversation(props: ConversationProps) {
  useMail();
  const { account, folderId } = props;
  const { emails, twins, lookalikes } = withoutTwins(account, props.emails);
  // eslint-disable-next-line react-hooks/exhaustive-deps -- The text stands for the ids.
  useEffect(() => account.bodies.prefetch(lookalikes), [account, lookalikes.join()]);
  const element = useRef<HTMLDivElement>(null);
  const { unread, expanded, expand } = useExpansion(account, emails);
  const [gap, setGap] = useState(() => gapIn(emails, expanded));
  const closeGap = () => setGap(new Set());
  const ids = emails.map(({ id }) => id);
  const areAllExpanded = ids.every((id) => expanded.has(id));
  const last = answeredIn(account, emails);
  const articles = () => [...(element.current?.querySelectorAll<HTMLElement>(".read-message") ?? [])];
  const focused = () => articles().find((one) => one.contains(document.activeElement));

  const expandAll = () => {
    closeGap();
    if (!areAllExpanded) account.bodies.prefetch(ids);
    expand(areAllExpanded ? ids.slice(0, -1) : ids, !areAllExpanded);
  };
  const step = (by: number) => {
    const all = articles();
    const now = focused() ?? all.find((one) => one.matches(".read-open"));
    const next = now && (all[all.indexOf(now) + by] ?? now);
    if (!next) return;
    expand([next.dataset.email ?? ""], true);
    next.querySelector<HTMLElement>(".read-toggle")?.focus({ preventScroll: true });
    next.scrollIntoView({ block: "start" });
  };
  const answer = (kind: "reply" | "replyAll" | "forward") => () => {
    const focusedId = focused()?.dataset.email;
    const email = emails.find((one) => one.id === focusedId && expanded.has(one.id) && !account.isDraft(one)) ?? last;
    if (email) compose({ kind, account, email });
  };
  const print = () => printMessages(account, emails);
  useShortcuts([
    { group: "write", keys: ["r"], label: t("read.reply"), run: answer("reply") },
    { group: "write", keys: ["a"], label: t("read.reply_all"), run: answer("replyAll") },
    { group: "write", keys: ["f"], label: t("read.forward"), run: answer("forward") },
    { group: "read", keys: ["n"], label: t("read.next"), run: () => step(1) },
    { group: "read", keys: ["p"], label: t("read.previous"), run: () => step(-1) },
    { group: "read", keys: [";"], label: t("read.expand_all"), run: expandAll },
    { group: "read", keys: ["P"], label: t("read.print_all"), run: print },
  ]);
  useEffect(() => {
    const onKeyDown = (event: KeyboardEvent) => {
      if (!isPrintKey(event) || !session.value.me) return;
      event.preventDefault();
      print();
    };
    addEventListener("keydown", onKeyDown);
    return () => removeEventListener("keydown", onKeyDown);
  });
  useLayoutEffect(() => {
    const first = element.current?.querySelector(".read-open");
    if (first && first.getBoundingClientRect().top > innerHeight / 2) first.scrollIntoView({ block: "start" });
    prepareSpareFrame();
  }, []);

  const foldersOf = ({ mailboxIds }: Email) =>
    Object.keys(mailboxIds)
      .filter((id) => !emails.every((other) => other.mailboxIds[id]))
      .flatMap((id) => account.mailbox(id) ?? [])
      .filter(({ role }) => role !== "inbox")
      .map(folderName);
  const message = (email: Email) => (
    <WithAnswers key={email.id} account={account} email={email}>
      <Message
        {...{ account, email, folderId }}
        twin={twins.get(email.id)}
        isExpanded={expanded.has(email.id)}
        isNew={unread.has(email.id) && emails.length > 1}
        folders={foldersOf(email)}
        toggle={() => expand([email.id], !expanded.has(email.id))}
      />
    </WithAnswers>
  );
  const isLeftOut = ({ id }: Email) => gap.has(id) && !expanded.has(id);
  const leftOut = emails.filter(isLeftOut);
  const more = (
    <button key="gap" class="read-gap" onClick={closeGap}>
      <span>{t("read.more_messages", { count: leftOut.length })}</span>
    </button>
  );
  return (
    <div
      ref={element}
      class="read-conversation"
      onClick={(event) => (event.target as Element).closest("a[target]") && followLink(event)}
    >
      <div class="read-subject">
        <h2 dir="auto">{subjectOf(emails[0]?.subject)}</h2>
        {emails.length > 1 && (
          <ToolButton
            icon={areAllExpanded ? "collapse" : "expand"}
            label={t(areAllExpanded ? "read.collapse_all" : "read.expand_all")}
            onClick={expandAll}
          />
        )}
        <ToolButton icon="print" label={t("read.print_all")} class="read-roomy" onClick={print} />
      </div>
      {emails.flatMap((email) => (email === leftOut[0] ? more : isLeftOut(email) ? [] : message(email)))}
      {last && (
        <div class="read-answers">
          <AnswerButtons account={account} emails={emails} isBrief />
        </div>
      )}
    </div>
  );
}
