// What the list knows of each card, and the groups that follow from that. Apple's clients keep a group as a card that
// names its members. Google, Thunderbird and Android name a person's groups in CATEGORIES. The page reads both.
import { withoutBidiControls } from "../ui/people";
import { searchableText } from "../write/matching";
import { blankCard, companyOf, entriesOf, isVersion4, nameOfCard, textOf } from "./fields";
import {
  escapeText,
  type Line,
  lineOf,
  linesNamed,
  splitValue,
  typesOf,
  unescapeText,
  valueOf,
  withValue,
} from "./lines";

const KINDS = ["KIND", "X-ADDRESSBOOKSERVER-KIND"];
const MEMBERS = ["MEMBER", "X-ADDRESSBOOKSERVER-MEMBER"];
/** Google's export puts everybody into this one. */
const ALL_CONTACTS = "myContacts";

/** Those that `contactOf` reads. Of PHOTO it needs no value. */
export const LISTED_PROPERTIES = [
  "UID",
  "FN",
  "NICKNAME",
  "ORG",
  "TITLE",
  "EMAIL",
  "TEL",
  "ADR",
  "CATEGORIES",
  ...KINDS,
  ...MEMBERS,
];

export interface Contact {
  href: string;
  etag: string;
  /** The href of its address book. */
  book: string;
  uid: string;
  name: string;
  /** The preferred one is first. */
  emails: string[];
  /** Stands below the name in the list. */
  detail: string;
  hasPhoto: boolean;
  categories: string[];
  /** The UIDs of a group's members. A person has none. */
  members?: string[];
  /** For `matcherOf`. */
  searchable: string;
}

export interface Group {
  /** No other group has it. */
  key: string;
  book: string;
  name: string;
  /** Without it, the group exists only in the CATEGORIES of its members. */
  card?: Contact;
  people: Contact[];
}

const bareUid = (uid: string) => uid.replace(/^urn:uuid:/i, "");

const categoriesIn = ({ value }: Line) => splitValue(value, ",").map((one) => unescapeText(one).trim());

/** The lowest is preferred. vCard 3.0 has TYPE=pref, and 4.0 has PREF from 1 to 100 (RFC 6350 §5.3). */
function rankOf(line: Line): number {
  const given = Number(line.parameters.map((one) => /^pref="?(\d+)/i.exec(one)?.[1]).find(Boolean));
  return given || (typesOf(line).includes("pref") ? 1 : 101);
}

export function contactOf(href: string, etag: string, card: Line[]): Contact {
  const ranked = (name: string) => linesNamed(card, name).sort((a, b) => rankOf(a) - rankOf(b));
  const values = (name: "EMAIL" | "TEL") => entriesOf(ranked(name), name).flatMap(({ parts }) => parts[0] || []);
  const places = entriesOf(card, "ADR").map(({ parts }) => parts.join(" ").replace(/[\s,]+/g, " "));
  const [name, emails, phones] = [withoutBidiControls(nameOfCard(card)), values("EMAIL"), values("TEL")];
  const isGroup = linesNamed(card, ...KINDS).some(({ value }) => /^group$/i.test(value));
  const digits = phones.map((phone) => phone.replace(/\D/g, ""));
  const words = [
    name,
    textOf(card, "NICKNAME"),
    textOf(card, "ORG"),
    textOf(card, "TITLE"),
    emails,
    phones,
    digits,
    places,
  ];
  return {
    href,
    etag,
    book: href.slice(0, href.lastIndexOf("/") + 1),
    uid: bareUid(valueOf(card, "UID")),
    name,
    emails,
    detail: withoutBidiControls([...emails, ...phones, companyOf(card)].find((one) => one !== name) ?? ""),
    hasPhoto: linesNamed(card, "PHOTO").length > 0,
    categories: linesNamed(card, "CATEGORIES")
      .flatMap(categoriesIn)
      .filter((one) => one && one !== ALL_CONTACTS),
    members: isGroup ? linesNamed(card, ...MEMBERS).map(({ value }) => bareUid(value)) : undefined,
    searchable: searchableText(words.flat().join(" ")),
  };
}

export const groupKey = (book: string, name: string) => `${book.split("/").at(-2)}/${name}`;

/** Members are in the order of `contacts`. A card and a category with the same name are one group. */
export function groupsOf(contacts: Contact[]): Group[] {
  const groups = new Map<string, Group>();
  const groupNamed = (book: string, name: string) => {
    const key = groupKey(book, name);
    const group = groups.get(key) ?? { key, book, name, people: [] };
    groups.set(key, group);
    return group;
  };
  const byMember = new Map<string, Group[]>();
  for (const card of contacts.filter(({ members }) => members)) {
    const group = groupNamed(card.book, card.name);
    // A second card of that name shows when the first one is renamed or deleted.
    if (group.card) continue;
    group.card = card;
    for (const uid of card.members ?? [])
      byMember.set(card.book + uid, [...(byMember.get(card.book + uid) ?? []), group]);
  }
  for (const person of contacts.filter(({ members }) => !members)) {
    const named = person.categories.map((name) => groupNamed(person.book, name));
    for (const group of new Set([...(byMember.get(person.book + person.uid) ?? []), ...named]))
      group.people.push(person);
  }
  return [...groups.values()].sort((a, b) => a.name.localeCompare(b.name));
}

export const withGroupName = (card: Line[], name: string) =>
  withValue(withValue(card, "FN", escapeText(name)), "N", `${escapeText(name)};;;;`);

export const newGroupCard = (uid: string, name: string) => [
  ...withGroupName(blankCard(uid), name),
  lineOf("X-ADDRESSBOOKSERVER-KIND", "group"),
];

export const withoutMember = (card: Line[], uid: string) =>
  card.filter(({ name, value }) => !MEMBERS.includes(name) || bareUid(value) !== uid);

export const withMember = (card: Line[], uid: string) => [
  ...withoutMember(card, uid),
  lineOf(isVersion4(card) ? "MEMBER" : "X-ADDRESSBOOKSERVER-MEMBER", `urn:uuid:${uid}`),
];

/** Either name may be empty. */
export function withCategoryReplaced(card: Line[], old: string, name: string): Line[] {
  const lines = linesNamed(card, "CATEGORIES");
  const names = new Set([...lines.flatMap(categoriesIn).filter((one) => one !== old), name].filter(Boolean));
  const rest = card.filter((line) => !lines.slice(1).includes(line));
  return withValue(rest, "CATEGORIES", [...names].map(escapeText).join(","));
}
