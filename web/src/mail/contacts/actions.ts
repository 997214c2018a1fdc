// What a user does to contacts and groups. Each action tells how it went, and can be undone.
import { saveFile } from "../../core/download";
import { t } from "../../core/texts";
import { asPendingWrite } from "../lifecycle";
import { notify, notifyFailure } from "../ui/toasts";
import { formatAddress } from "../write/addresses";
import { compose } from "../write/composer";
import { leftOutText } from "../write/correspondents";
import {
  type Contact,
  type Group,
  newGroupCard,
  withCategoryReplaced,
  withGroupName,
  withMember,
  withoutMember,
} from "./contact";
import { fetchCards } from "./server";
import { refreshBooks } from "./store";
import { namesWithoutAddress, preferredAddresses } from "./suggestions";
import { changeCard, Conflict, createCard, Deleted, hrefFor, removeCard } from "./writes";

/** The page's own refusals get their text. */
export const explained = (error: unknown) =>
  error instanceof Conflict || error instanceof Deleted ? new Error(t("contacts.changed_elsewhere")) : error;

/** The books follow also after a failure, because a part of the work may be done. */
export const refreshed = <T>(work: Promise<T>) =>
  asPendingWrite(work)
    .catch((error: unknown) => {
      throw explained(error);
    })
    .finally(refreshBooks);

export const tellFailure = (error: unknown) => notifyFailure(t("calendar.not_saved"), error);

export function offerUndo(text: string, undo: () => Promise<unknown>): void {
  const run = () =>
    refreshed(undo()).then(
      () => notify({ text: t("mail.undone") }),
      (error: unknown) => notifyFailure(t("mail.undo_failed"), error),
    );
  notify({ text, undo: () => void run() });
}

/** The cards of groups go on naming it, so an undo brings it back into them. */
export async function removeContact({ href, etag, name }: Contact): Promise<void> {
  const card = await refreshed(removeCard(href, etag));
  offerUndo(t("contacts.deleted", { name }), () => createCard(href, card));
}

const replaceCategory = ({ href }: Contact, old: string, name: string) =>
  changeCard(href, (card) => withCategoryReplaced(card, old, name));

export const join = (group: Group, person: Contact) =>
  group.card
    ? changeCard(group.card.href, (card) => withMember(card, person.uid))
    : replaceCategory(person, "", group.name);

async function leave({ card, name }: Group, person: Contact): Promise<void> {
  if (card) await changeCard(card.href, (lines) => withoutMember(lines, person.uid));
  if (person.categories.includes(name)) await replaceCategory(person, name, "");
}

export async function removeFromGroup(group: Group, person: Contact): Promise<void> {
  await refreshed(leave(group, person));
  offerUndo(t("contacts.left_group", { name: person.name, group: group.name }), () => join(group, person));
}

export function createGroup(book: string, name: string, member?: Contact): Promise<void> {
  const card = newGroupCard(crypto.randomUUID(), name);
  return createCard(hrefFor(book, card), member ? withMember(card, member.uid) : card);
}

/** An empty name deletes the group. Its members stay. */
export async function renameGroup({ card, name: old, people }: Group, name: string): Promise<void> {
  for (const person of people) if (person.categories.includes(old)) await replaceCategory(person, old, name);
  if (card)
    await (name ? changeCard(card.href, (lines) => withGroupName(lines, name)) : removeCard(card.href, card.etag));
}

export function writeTo(people: Contact[]): void {
  const leftOut = namesWithoutAddress(people);
  if (leftOut.length > 0) notify({ text: leftOutText(leftOut) });
  compose({ mailto: `mailto:${encodeURIComponent(preferredAddresses(people).map(formatAddress).join(", "))}` });
}

/** XML has turned the line ends into LF. */
export function exportContacts(name: string, contacts: Contact[]): void {
  fetchCards(contacts).then(
    (cards) => {
      const texts = [...cards.values()].filter(Boolean).map((text) => `${text.trimEnd()}\n`.replace(/\r?\n/g, "\r\n"));
      saveFile(`${name}.vcf`, new Blob(texts, { type: "text/vcard" }));
    },
    (error: unknown) => notifyFailure(t("contacts.not_loaded"), error),
  );
}
