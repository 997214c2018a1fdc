// Whose remote images the user wants to see.
import { myId } from "../../core/session";
import { Store } from "../../core/store";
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

const SENDERS_MAX = 2000;
const settingName = () => `mail.images.${myId()}`;

/** Counts the changes of the senders. */
export const senderChanges = new Store(0);

export const allowedSenders = () => JSON.parse(localStorage.getItem(settingName()) ?? "[]") as string[];

export function setAllowedSenders(addresses: string[]): void {
  localStorage.setItem(settingName(), JSON.stringify(addresses.slice(-SENDERS_MAX)));
  senderChanges.set(senderChanges.value + 1);
}

export function allowSender(address: string, isAllowed: boolean): void {
  const others = allowedSenders().filter((one) => one !== address);
  setAllowedSenders(isAllowed ? [...others, address] : others);
}

/** The sender for whom images may load without a question, if the user has chosen that. */
export const trustableSender = ({ account, email, body }: Opened) =>
  isInJunk(account, email) ? undefined : verifiedSender(email, body);

export const isSenderAllowed = (address: string | undefined) => !!address && allowedSenders().includes(address);

export const mayLoadRemoteImages = (opened: Opened) =>
  allowedEmails.value.has(opened.email.id) || isSenderAllowed(trustableSender(opened));
