// Suggestions for a recipient: the people in the user's latest mail, contacts and their groups, and colleagues.
import { api } from "../../core/api";
import { myAddress } from "../../core/session";
import { t } from "../../core/texts";
import type { Suggestion } from "../../ui/suggestions";
import { addressBooks, loadBooksOnce } from "../contacts/store";
import { type GroupOfRecipients, matchingAddresses, matchingGroups } from "../contacts/suggestions";
import { Batch } from "../jmap/client";
import type { EmailAddress, Role } from "../jmap/types";
import { allAccounts, ownAccount } from "../store/accounts";
import { nameOf } from "../ui/people";
import { distinct, formatAddress, isValidAddress, keyOf } from "./addresses";
import { identities } from "./identities";
import { matcherOf, searchableText } from "./matching";
import { sentCount } from "./sent_count";

const EMAILS_PER_FOLDER = 300;
const KEPT_MILLISECONDS = 300_000;
const SUGGESTIONS_MAX = 6;
const GROUPS_MAX = 2;
const NAMED_MEMBERS_MAX = 3;
/** Large address books hold up the other suggestions for no longer than this, and only once. */
const CONTACTS_WAIT_MILLISECONDS = 1500;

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

const textOf = ({ name, email }: EmailAddress) => searchableText(`${name ?? ""} ${email}`);

export function matching(people: EmailAddress[], typed: string): EmailAddress[] {
  const matches = matcherOf(typed);
  return people.filter((one) => matches(textOf(one)));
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

sentCount.listen(() => (latest = undefined));

/** Those of the last fetch that has ended. */
let lastRecipients: EmailAddress[] = [];
let awaitedContacts: Promise<unknown> | undefined;

export function loadCorrespondents(): Promise<Correspondents> {
  awaitedContacts ??= Promise.race([
    loadBooksOnce(),
    new Promise((resolve) => setTimeout(resolve, CONTACTS_WAIT_MILLISECONDS)),
  ]);
  if (latest && Date.now() - latest.at < KEPT_MILLISECONDS) return latest.found;
  const found = fetchCorrespondents().catch(() => {
    latest = undefined;
    return { recipients: [], others: [] };
  });
  void found.then(({ recipients }) => (lastRecipients = recipients));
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

/** The first rows of `suggestRecipients`, which need no request. A contact has the name that the user has given it. */
export function suggestKnown(typed: string, chosen: EmailAddress[]): EmailAddress[] {
  const saved = matchingAddresses(addressBooks.value.people, typed, SUGGESTIONS_MAX + chosen.length);
  const written = matching(lastRecipients, typed).map(
    (one) => saved.find(({ email }) => keyOf(email) === keyOf(one.email)) ?? one,
  );
  return distinct([...written, ...saved], chosen).slice(0, SUGGESTIONS_MAX);
}

export const suggestGroups = (typed: string) => matchingGroups(addressBooks.value.groups, typed).slice(0, GROUPS_MAX);

function someOf(names: string[]): string {
  const [some, count] = [names.slice(0, NAMED_MEMBERS_MAX).join(", "), names.length - NAMED_MEMBERS_MAX];
  return count > 0 ? t("common.and_more", { some, count }) : some;
}

export const leftOutText = (names: string[]) => t("write.left_out", { names: someOf(names), count: names.length });

export function rowOfGroup({ name, addresses, leftOut }: GroupOfRecipients): Suggestion {
  // The last comma tells a group of one from the row of its member.
  const value = `${addresses.map(formatAddress).join(", ")},`;
  // A narrow row is cut off at its end, so who is missing comes first.
  const detail = [leftOut.length > 0 && leftOutText(leftOut), someOf(addresses.map(nameOf))]
    .filter(Boolean)
    .join(" · ");
  return { value, title: name, detail, icon: "people" };
}

/** Received mail comes last, because anybody can write to the user with a colleague's name. */
export async function suggestRecipients(typed: string, chosen: EmailAddress[]): Promise<EmailAddress[]> {
  const [{ others }, colleagues] = await Promise.all([
    loadCorrespondents(),
    api.get("/accounts/{address}/colleagues", { address: myAddress(), search: typed }).then(
      (answer) => answer.colleagues.map(({ name, address }) => ({ name: name || null, email: address })),
      () => [],
    ),
    awaitedContacts,
  ]);
  const all = [...suggestKnown(typed, chosen), ...colleagues, ...matching([...delegators(), ...others], typed)];
  const named = all.map(({ name, email }) => ({
    name: name ?? all.find((one) => one.name && keyOf(one.email) === keyOf(email))?.name ?? null,
    email,
  }));
  return distinct(named, chosen).slice(0, SUGGESTIONS_MAX);
}
