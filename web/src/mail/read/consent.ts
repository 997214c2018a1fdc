// Whose remote images the user wants to see.
import { choiceChanges } from "../../core/choices";
import { myId } from "../../core/session";
import { Store } from "../../core/store";
import { imageSenders } from "../choices";
import type { Email, EmailBody, Id } from "../jmap/types";
import type { MailAccount } from "../store/account";
import type { Opened } from "./opened";

/** The Emails whose images were asked for since the page was loaded. */
export const allowedEmails = new Store<ReadonlySet<Id>>(new Set());
export const allowOnce = (id: Id) => allowedEmails.set(new Set(allowedEmails.value).add(id));

export const isInJunk = (account: MailAccount, email: Email) =>
  email.mailboxIds[account.withRole("junk")?.id ?? ""] === true;

/** The From address, if the server has verified its domain. */
export function verifiedAuthor({ from }: Email, { explanation }: EmailBody): string | undefined {
  const address = from?.length === 1 ? from[0]?.email.toLowerCase() : undefined;
  const domain = explanation?.verifiedDomain?.toLowerCase();
  return address && domain && address.endsWith(`@${domain}`) ? address : undefined;
}

/** The same, if the server has no warning about the message. */
export const verifiedSender = (email: Email, body: EmailBody) =>
  body.explanation?.warnings.length ? undefined : verifiedAuthor(email, body);

export const senderChanges = choiceChanges;

export const allowSender = (address: string, isAllowed: boolean) => imageSenders.set([address], isAllowed);

/** An older release has kept them only in the browser, as one list. */
export function takeOverSenders(): void {
  const key = `mail.images.${myId()}`;
  imageSenders.set(JSON.parse(localStorage.getItem(key) ?? "[]") as string[], true);
  localStorage.removeItem(key);
}

/** The sender for whom images may load without a question, if the user has chosen that. */
export const trustableSender = ({ account, email, body }: Opened) =>
  isInJunk(account, email) ? undefined : verifiedSender(email, body);

export const isSenderAllowed = (address: string | undefined) => !!address && imageSenders.has(address);

export const mayLoadRemoteImages = (opened: Opened) =>
  allowedEmails.value.has(opened.email.id) || isSenderAllowed(trustableSender(opened));
