// The place below a message where its answers are written.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { Store, useStore } from "../../core/store";
import type { Email, Id } from "../jmap/types";
import type { MailAccount } from "../store/account";
import { useIsNarrow } from "../ui/width";
import { openDrafts } from "./open_drafts";

/** Those on the screen. A draft's window moves itself into the one of its message. */
export const slots = new Store<{ accountId: Id; emailId: Id; element: HTMLElement }[]>([]);

function Slot({ accountId, emailId }: { accountId: Id; emailId: Id }) {
  const holder = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const element = holder.current;
    if (element) slots.set([...slots.value, { accountId, emailId, element }]);
    return () => slots.set(slots.value.filter((one) => one.element !== element));
  }, [accountId, emailId]);
  // The conversation would follow a link that is clicked in the editor.
  return <div ref={holder} class="write-slot" onClick={(event) => event.stopPropagation()} />;
}

interface Props {
  account: MailAccount;
  email: Email;
  children: ComponentChildren;
}

/** A message, and below it the drafts that answer it. On a phone they cover the page instead. */
export function WithAnswers({ account, email, children }: Props) {
  const [drafts, isNarrow, shown] = [useStore(openDrafts), useIsNarrow(), useStore(slots)];
  const isAnswered = drafts.some(
    ({ content: { below } }) => below?.accountId === account.id && below.emailId === email.id,
  );
  // What is being written would come again as a message at each save.
  if (shown.length > 0 && !isAnswered && account.isDraft(email)) return null;
  return (
    <>
      {children}
      {isAnswered && !isNarrow && <Slot accountId={account.id} emailId={email.id} />}
    </>
  );
}
