// A mail to oneself is two Emails: the copy in Sent, and the one that has arrived.
import type { Email, EmailBody, Id } from "../jmap/types";
import type { MailAccount } from "../store/account";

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

const contentOf = ({ messageId, bodyValues, attachments }: EmailBody) =>
  JSON.stringify([messageId, bodyValues, attachments.map(({ name, type, size }) => [name, type, size])]);

/**
 * The received copies, by the ids of the sent ones. The sent ones are shown, since whoever has got a mail can imitate it.
 * Until the bodies tell, lookalikes are twins.
 */
export function twinsAmong(pairs: [Email, Email][], bodyOf: (id: Id) => EmailBody | undefined): Map<Id, Email> {
  const twins = pairs.filter((pair) => {
    const [a, b] = pair.map(({ id }) => bodyOf(id));
    return !a || !b || (!!a.messageId?.[0] && contentOf(a) === contentOf(b));
  });
  return new Map(twins.map(([sent, received]) => [sent.id, received]));
}

/** `emails` lacks the received copies, and `lookalikes` are those whose bodies decide. */
export function withoutTwins(account: MailAccount, emails: Email[]) {
  const pairs = lookalikesIn(emails, account.withRole("sent")?.id);
  const twins = twinsAmong(pairs, (id) => account.bodies.get(id));
  const hidden = new Set(twins.values());
  return { twins, emails: emails.filter((one) => !hidden.has(one)), lookalikes: pairs.flat().map(({ id }) => id) };
}
