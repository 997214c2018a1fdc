// Addresses as people type and paste them, and the identities that have them.
import type { EmailAddress } from "../jmap/types";
import { decoded } from "../read/references";
import type { Identity, RecipientField } from "./types";

export const keyOf = (address: string) => address.toLowerCase();

const ATOM = String.raw`[^\s\p{C}"(),.:;<>@[\\\]]+`;
const LABEL = String.raw`[\p{L}\p{M}\p{N}_-]+`;
const ADDRESS = new RegExp(String.raw`^(${ATOM}(\.${ATOM})*|"[^"\\\p{C}]+")@${LABEL}(\.${LABEL})+$`, "u");

export const isValidAddress = (address: string) => address.length <= 254 && ADDRESS.test(address);

export const displayAddress = ({ name, email }: EmailAddress) => (name ? `${name} <${email}>` : email);

/** In a form that parseAddresses reads. */
export function formatAddress({ name, email }: EmailAddress): string {
  if (!name) return email;
  return `${/[",:;<>@()\\，；、]/.test(name) ? `"${name.replace(/["\\]/g, "\\$&")}"` : name} <${email}>`;
}

const SEPARATOR = /^[,;，；、\r\n]$/;
const TOKEN = /"(?:[^"\\]|\\.)*"(?:@[^\s,;，；、<>]+)?|<[^<>]*>|\([^()]*\)|[^\s,;，；、<(]+|[^\t ]/g;
/** Marks of direction and spaces without width, which are copied with an address from a page. */
const INVISIBLE = /[\u061c\u200b\u200e\u200f\u202a-\u202e\u2060\u2066-\u2069\ufeff]/g;

/** Whether the tokens begin with a name, and then its address in brackets. */
function isNamed(tokens: string[]): boolean {
  const end = tokens.findIndex((token) => SEPARATOR.test(token) || /[<@"]/.test(token));
  return end > 0 && !!tokens[end]?.startsWith("<");
}

const unquoted = (word: string) => (/^".*"$/.test(word) ? word.slice(1, -1).replace(/\\(.)/g, "$1") : word);
const bare = (address: string) =>
  address
    .trim()
    .replace(/^'(.*)'$/, "$1")
    .replace(/^mailto:/i, "");

/** Nothing is dropped: text that is neither an address nor its name is returned as an invalid address. */
export function parseAddresses(text: string): EmailAddress[] {
  const found: EmailAddress[] = [];
  let words: string[] = [];
  let last: EmailAddress | undefined;
  const add = (email: string) => {
    const name = words
      .map(unquoted)
      .join(" ")
      .replace(/^'(.*)'$/, "$1");
    last = { name: name && keyOf(name) !== keyOf(email) ? name : null, email };
    found.push(last);
    words = [];
  };
  const endEntry = () => {
    if (words.length > 0) found.push({ name: null, email: words.join(" ") });
    [words, last] = [[], undefined];
  };
  const tokens = (text.replace(/＠/g, "@").replace(INVISIBLE, "").match(TOKEN) ?? []).filter(
    (one) => one.trim() || SEPARATOR.test(one),
  );
  tokens.forEach((token, at) => {
    const isName = tokens[at + 1]?.startsWith("<") || /^".*"$/.test(token);
    // Outlook copies "Lee, Pat <pat@example.org>; Ng, Jo <jo@example.org>" without quotes.
    const isInName = () =>
      /[;；]/.test(text) || (/^\p{Lu}/u.test(words.at(-1) ?? "") && isNamed(tokens.slice(at + 1, at + 8)));
    if (token === "," && words.length > 0 && isInName()) words.push(`${words.pop()},`);
    else if (SEPARATOR.test(token)) endEntry();
    else if (/^<.*>$/.test(token)) add(bare(token.slice(1, -1)));
    else if (/^\(.*\)$/.test(token) && last && words.length === 0) last.name ??= token.slice(1, -1);
    else if (token.includes("@") && !isName) add(bare(token));
    else words.push(token);
  });
  endEntry();
  return found.filter(({ email }) => email !== "");
}

/** Keeps the first of each address, and none of `others`. */
export function distinct(addresses: EmailAddress[], others: EmailAddress[] = []): EmailAddress[] {
  const seen = new Set(others.map(({ email }) => keyOf(email)));
  return addresses.filter(({ email }) => email && !seen.has(keyOf(email)) && seen.add(keyOf(email)));
}

export type Mailto = Record<RecipientField, EmailAddress[]> & { subject: string; body: string; inReplyTo: string[] };

/** RFC 6068. A link can set no other fields than these, and a plus is no space. */
export function parseMailto(url: string): Mailto {
  const [path, ...query] = url
    .replace(/^mailto:/i, "")
    .replace(/#.*/s, "")
    .split("?");
  const fields = `to=${path}&${query.join("?")}`.split("&").map((field) => field.split("="));
  const all = (name: string) =>
    fields.filter(([its = ""]) => keyOf(its) === name).map(([, ...value]) => decoded(value.join("=")));
  const addresses = (name: string) => distinct(parseAddresses(all(name).join(",")));
  return {
    to: addresses("to"),
    cc: addresses("cc"),
    bcc: addresses("bcc"),
    subject: (all("subject")[0] ?? "").replace(/\p{Cc}+/gu, " "),
    body: (all("body")[0] ?? "").replace(/\r\n?/g, "\n"),
    inReplyTo: all("in-reply-to").flatMap((id) => /^<([!-;=?-~]+)>$/.exec(id)?.[1] ?? []),
  };
}

export const isCatchAll = ({ email }: Identity) => email.startsWith("*@");

/** The identity with this address, also if that has a "+detail". */
export function exactIdentity(identities: Identity[], address: string): Identity | undefined {
  const having = (wanted: string) => identities.find(({ email }) => keyOf(email) === keyOf(wanted));
  return having(address) ?? having(address.replace(/\+.*@/, "@"));
}

/** The same, or else a catch-all that covers it. */
export const identityFor = (identities: Identity[], address: string) =>
  exactIdentity(identities, address) ?? exactIdentity(identities, address.replace(/.*@/, "*@"));
