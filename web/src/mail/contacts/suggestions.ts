// The contacts and groups that match what is typed into a field of recipients.
import type { EmailAddress } from "../jmap/types";
import { isValidAddress } from "../write/addresses";
import { matcherOf, searchableText } from "../write/matching";
import type { Contact, Group } from "./contact";

export interface GroupOfRecipients {
  name: string;
  addresses: EmailAddress[];
  /** The names of the members who have no address. */
  leftOut: string[];
}

const addressesOf = ({ name, emails }: Contact): EmailAddress[] =>
  emails.filter(isValidAddress).map((email) => ({ name: name === email ? null : name, email }));

export const preferredAddresses = (people: Contact[]) => people.flatMap((person) => addressesOf(person).slice(0, 1));

export const namesWithoutAddress = (people: Contact[]) =>
  people.filter((person) => addressesOf(person).length === 0).map(({ name }) => name);

/** It stops after about `count` addresses. A company or a phone number does not count here. */
export function matchingAddresses(people: Contact[], typed: string, count: number): EmailAddress[] {
  const matches = matcherOf(typed);
  const found: EmailAddress[] = [];
  for (const person of people) {
    if (!matches(person.searchable)) continue;
    found.push(...addressesOf(person).filter(({ email }) => matches(searchableText(`${person.name} ${email}`))));
    if (found.length >= count) break;
  }
  return found;
}

export function matchingGroups(groups: Group[], typed: string): GroupOfRecipients[] {
  const matches = matcherOf(typed);
  return groups
    .filter(({ name }) => matches(searchableText(name)))
    .map(({ name, people }) => ({ name, addresses: preferredAddresses(people), leftOut: namesWithoutAddress(people) }))
    .filter(({ addresses }) => addresses.length > 0);
}
