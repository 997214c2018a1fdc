// A mail to oneself is two Emails: the copy in Sent, and the one that has arrived.
import type { Email, EmailBody, Id } from "../jmap/types";

const looksOf = ({ from, subject, preview }: Email) => JSON.stringify([from?.[0]?.email, subject, preview]);

/** The pairs that a list cannot tell apart. A stranger can repeat a Message-ID, so that alone must hide nothing. */
export function lookalikesIn(emails: Email[], sentId: Id | undefined): [sent: Email, received: Email][] {
  const isSent = ({ mailboxIds }: Email) => mailboxIds[sentId ?? ""];
  const received = emails.filter((one) => !isSent(one) && !one.keywords.$draft);
  const unpaired = new Map<string, Email[]>();
  for (const one of received) unpaired.set(looksOf(one), [...(unpaired.get(looksOf(one)) ?? []), one]);
  return emails.filter(isSent).flatMap((sent): [Email, Email][] => {
    const other = unpaired.get(looksOf(sent))?.shift();
    return other ? [[sent, other]] : [];
  });
}

/** By the id of each Email that is shown, the one that it also stands for. Until the bodies tell, lookalikes are twins. */
export function twinsAmong(
  pairs: [Email, Email][],
  bodyOf: (id: Id) => Pick<EmailBody, "messageId"> | undefined,
  showsSent: boolean,
): Map<Id, Email> {
  const twins = pairs.filter((pair) => {
    const [a, b] = pair.map(({ id }) => bodyOf(id));
    return !a || !b || (!!a.messageId?.[0] && a.messageId[0] === b.messageId?.[0]);
  });
  return new Map(twins.map(([sent, received]) => (showsSent ? [sent.id, received] : [received.id, sent])));
}
