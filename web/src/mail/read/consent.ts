// Whose remote images the user wants to see.
import { myAddress } from "../../core/session";
import { Store } from "../../core/store";
import type { Email, EmailBody, Id } from "../jmap/types";
import type { MailAccount } from "../store/account";

/** The Emails whose images were asked for since the page was loaded. */
export const allowedEmails = new Store<ReadonlySet<Id>>(new Set());
export const allowOnce = (id: Id) => allowedEmails.set(new Set(allowedEmails.value).add(id));

export const isInJunk = (account: MailAccount, email: Email) =>
  email.mailboxIds[account.withRole("junk")?.id ?? ""] === true;

/** The From address, if the server has verified its domain, and has no warning about the message. */
export function verifiedSender({ from }: Email, { explanation }: EmailBody): string | undefined {
  const address = from?.length === 1 ? from[0]?.email.toLowerCase() : undefined;
  const domain = explanation?.verifiedDomain?.toLowerCase();
  if (!address || !domain || explanation?.warnings.length) return undefined;
  return `.${address.slice(address.lastIndexOf("@") + 1)}`.endsWith(`.${domain}`) ? address : undefined;
}

// The choice outlives a logout. So the browser keeps only hashes, which tell its next user no addresses.
async function hashOf(text: string): Promise<string> {
  const hash = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(`${myAddress()} ${text}`));
  return btoa(String.fromCharCode(...new Uint8Array(hash, 0, 18)));
}

const SENDERS_MAX = 2000;
const settingName = async () => `mail.images.${await hashOf("")}`;

/** Counts the changes of the senders. */
export const senderChanges = new Store(0);

async function allowedHashes(): Promise<string[]> {
  const saved = localStorage.getItem(await settingName());
  return saved ? saved.split(" ") : [];
}

async function saveHashes(hashes: string[]): Promise<void> {
  localStorage.setItem(await settingName(), hashes.slice(-SENDERS_MAX).join(" "));
  senderChanges.set(senderChanges.value + 1);
}

export const countAllowedSenders = async () => (await allowedHashes()).length;
export const forgetAllowedSenders = () => saveHashes([]);

export async function allowSender(address: string, isAllowed: boolean): Promise<void> {
  const hash = await hashOf(address);
  const others = (await allowedHashes()).filter((one) => one !== hash);
  await saveHashes(isAllowed ? [...others, hash] : others);
}

/** The sender for whom images may load without a question, if the user has chosen that. */
export const trustableSender = (account: MailAccount, email: Email, body: EmailBody) =>
  isInJunk(account, email) ? undefined : verifiedSender(email, body);

export const isSenderAllowed = async (address: string | undefined) =>
  address !== undefined && (await allowedHashes()).includes(await hashOf(address));
