// Who has written in a conversation.
import type { Email, EmailAddress } from "../jmap/types";

/** Each sender once, in the order of their first messages. All addresses of the user are one sender. */
export function sendersOf(emails: Pick<Email, "from">[], isMe: (address: EmailAddress) => boolean) {
  const all = emails.flatMap(({ from }) => from ?? []);
  const byPerson = new Map(all.map((one) => [isMe(one) || one.email.toLowerCase(), one]));
  return { senders: [...byPerson.values()], lastOther: all.filter((one) => !isMe(one)).at(-1) };
}
