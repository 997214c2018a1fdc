// The pane beside the list, with the open conversation and what can be done to it.
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import { t } from "../../core/texts";
import { setKeyword } from "../actions";
import type { Email } from "../jmap/types";
import { Conversation, type ConversationProps } from "../read/conversation";
import { isUnread } from "../store/folders";
import { Blank, Waiting } from "../ui/states";
import type { Controller } from "./controller";
import { Overview } from "./overview";
import { PaneToolbar } from "./pane_toolbar";

function OpenConversation(props: ConversationProps) {
  const { account, emails } = props;
  const element = useRef<HTMLDivElement>(null);
  // So that the space bar and the arrow keys scroll it.
  useLayoutEffect(() => {
    if (!document.activeElement?.closest("input:not([type=checkbox]), textarea, [contenteditable], dialog"))
      element.current?.focus({ preventScroll: true });
  }, []);
  useEffect(() => {
    const maySee = (email: Email) =>
      Object.keys(email.mailboxIds).every((id) => account.mailbox(id)?.myRights.maySetSeen);
    const unread = emails.filter(isUnread).filter(maySee);
    if (unread.length > 0) setKeyword(account, unread, "$seen", true);
    // eslint-disable-next-line react-hooks/exhaustive-deps -- What arrives later, or is marked as unread, stays unread.
  }, []);
  return (
    <div ref={element} class="mail-reading" tabIndex={0}>
      <Conversation {...props} />
    </div>
  );
}

export function Pane({ controller }: { controller: Controller }) {
  const { list, openId, openEmails: emails } = controller;
  if (!openId)
    return (
      <div class="mail-pane idle">
        <Overview />
      </div>
    );
  return (
    <section class="mail-pane" aria-label={t("mail.conversation")}>
      <PaneToolbar controller={controller} emails={emails} />
      {!emails && <Waiting />}
      {emails?.length === 0 && <Blank icon="mail" text={t("mail.conversation_gone")} />}
      {!!emails?.length && (
        <OpenConversation key={openId} account={list.account} folderId={list.spec.mailboxId} emails={emails} />
      )}
    </section>
  );
}
