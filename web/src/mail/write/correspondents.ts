// Suggestions for a recipient: the people in the user's latest mail, and colleagues.
import { api } from "../../core/api";
import { myAddress } from "../../core/session";
import { Batch } from "../jmap/client";
import type { EmailAddress, Role } from "../jmap/types";
import { allAccounts, ownAccount } from "../store/accounts";
import { distinct, isValidAddress, keyOf } from "./addresses";
import { identities } from "./identities";

const EMAILS_PER_FOLDER = 300;
const KEPT_MILLISECONDS = 300_000;
const SUGGESTIONS_MAX = 6;

/** Each address once, with the newest name, and the most frequent first. */
export function byFrequency(newestFirst: EmailAddress[]): EmailAddress[] {
  const people = new Map<string, EmailAddress & { count: number }>();
  for (const { name, email } of newestFirst) {
    const known = people.get(keyOf(email));
    people.set(keyOf(email), { name: known?.name || name, email, count: (known?.count ?? 0) + 1 });
  }
  return [...people.values()]
    .filter(({ email }) => isValidAddress(email) && !/no-?reply|mailer-daemon/i.test(email))
    .sort((a, b) => b.count - a.count)
    .map(({ name, email }) => ({ name, email }));
}

const folded = (text: string) => text.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();

/** Each typed word must begin a word of the name or the address. Chinese and Japanese names have no spaces. */
export function matches({ name, email }: EmailAddress, typed: string): boolean {
  const all = folded(` ${name ?? ""} ${email}`);
  const isFound = (word: string) =>
    /^[\p{Cased}\d]/u.test(word) ? [..." .@-_(+'"].some((before) => all.includes(before + word)) : all.includes(word);
  return folded(typed).split(/\s+/).every(isFound);
}

interface Correspondents {
  /** To whom the user has written. */
  recipients: EmailAddress[];
  /** Who has written to the user, and then who else has got that mail. */
  others: EmailAddress[];
}

async function fetchCorrespondents(): Promise<Correspondents> {
  const account = ownAccount();
  const batch = new Batch();
  const add = (role: Role) => {
    const [accountId, inMailbox] = [account.id, account.withRole(role)?.id];
    if (!inMailbox) return () => [];
    const query = batch.add("Email/query", { accountId, filter: { inMailbox }, limit: EMAILS_PER_FOLDER });
    const get = batch.add("Email/get", {
      accountId,
      "#ids": query.ref("/ids"),
      properties: ["from", "to", "cc", "bcc"],
    });
    return () => get.resultIfAny?.list ?? [];
  };
  const [sent, inbox, archive] = [add("sent"), add("inbox"), add("archive")];
  await batch.send();
  const received = [...inbox(), ...archive()];
  const addressed = (emails: typeof received) =>
    byFrequency(emails.flatMap(({ to, cc, bcc }) => [...(to ?? []), ...(cc ?? []), ...(bcc ?? [])]));
  const senders = byFrequency(received.flatMap(({ from }) => from ?? []));
  return { recipients: addressed(sent()), others: [...senders, ...addressed(received)] };
}

let latest: { at: number; found: Promise<Correspondents> } | undefined;

/** For after a mail has been sent. */
export const forgetCorrespondents = () => void (latest = undefined);

export function loadCorrespondents(): Promise<Correspondents> {
  if (latest && Date.now() - latest.at < KEPT_MILLISECONDS) return latest.found;
  const found = fetchCorrespondents().catch(() => {
    latest = undefined;
    return { recipients: [], others: [] };
  });
  latest = { at: Date.now(), found };
  return found;
}

/** The teams and colleagues who have given the user access. These are known without the site's directory. */
function delegators(): EmailAddress[] {
  const mine = identities.byAccount.value[ownAccount().id]?.data ?? [];
  return [
    ...mine.filter(({ isDelegated }) => isDelegated).map(({ email }) => email),
    ...allAccounts().flatMap(({ isOwn, name }) => (isOwn ? [] : name)),
  ].map((email) => ({ name: null, email }));
}

/** Received mail comes last, because anybody can write to the user with a colleague's name. */
export async function suggestRecipients(typed: string, chosen: EmailAddress[]): Promise<EmailAddress[]> {
  const [{ recipients, others }, colleagues] = await Promise.all([
    loadCorrespondents(),
    api.get("/accounts/{address}/colleagues", { address: myAddress(), search: typed }).then(
      (answer) => answer.colleagues.map(({ name, address }) => ({ name: name || null, email: address })),
      () => [],
    ),
  ]);
  const matching = (people: EmailAddress[]) => people.filter((one) => matches(one, typed));
  const all = [...matching(recipients), ...colleagues, ...matching([...delegators(), ...others])];
  const named = all.map(({ name, email }) => ({
    name: name ?? all.find((one) => one.name && keyOf(one.email) === keyOf(email))?.name ?? null,
    email,
  }));
  return distinct(named, chosen).slice(0, SUGGESTIONS_MAX);
}
