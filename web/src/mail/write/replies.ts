// Who gets a reply, and from which of the user's addresses.
import type { EmailAddress } from "../jmap/types";
import { distinct, exactIdentity, identityFor, isValidAddress, keyOf, parseMailto } from "./addresses";
import type { Identity } from "./types";

export interface Headers {
  from: EmailAddress[] | null;
  replyTo: EmailAddress[] | null;
  to: EmailAddress[] | null;
  cc: EmailAddress[] | null;
  "header:List-Post:asURLs"?: string[] | null;
  /**
   * The envelope's recipient, if that is not the account's own address. The latest delivery is first. A sender can write
   * the field too, so like To it only chooses among the user's addresses.
   */
  "header:X-Original-To:asText:all"?: string[];
}

export interface Whereabouts {
  /** The address of the account in which the mail lies, unless that is the user's. */
  team?: string;
  isInSent?: boolean;
}

/** The user speaks for a team or a colleague only if the mail does not name the user. */
export function answeringAddress(identities: Identity[], mail: Headers, place: Whereabouts = {}): string | undefined {
  if (place.team && exactIdentity(identities, place.team)) return place.team;
  const [authors, recipients] = [mail.from ?? [], [...(mail.to ?? []), ...(mail.cc ?? [])]];
  const [sentTo = ""] = mail["header:X-Original-To:asText:all"] ?? [];
  const envelope = isValidAddress(sentTo) ? [{ name: null, email: sentTo }] : [];
  const first = (addresses: EmailAddress[], test: (identities: Identity[], address: string) => unknown) =>
    addresses.find(({ email }) => test(identities, email))?.email;
  return (
    first(place.isInSent ? authors : [], identityFor) ??
    first([...recipients, ...authors, ...envelope], isPersonal) ??
    first(recipients, exactIdentity) ??
    first(recipients, identityFor) ??
    first(envelope, (all, address) => !exactIdentity(all, address) && identityFor(all, address))
  );
}

export function isPersonal(identities: Identity[], address: string): boolean {
  const identity = exactIdentity(identities, address);
  return identity !== undefined && !identity.isDelegated;
}

/** `from` sends the reply. A team or a colleague for whom the user may also send is a recipient like any other. */
export function replyRecipients(
  identities: Identity[],
  mail: Headers,
  from: string,
  isToAll: boolean,
  { isInSent }: Whereabouts = {},
): Record<"to" | "cc", EmailAddress[]> {
  const isOwn = (address: string) => keyOf(address) === keyOf(from) || isPersonal(identities, address);
  const others = (addresses: EmailAddress[] | null) => (addresses ?? []).filter(({ email }) => !isOwn(email));
  const authors = mail.from ?? [];
  const [addressed, copied] = [others(mail.to), others(mail.cc)];
  const replyTo = others(mail.replyTo);
  // A reply to one's own mail continues it. Web forms also write from one's own address, but name somebody in Reply-To,
  // which decides for all mail that was received (RFC 5322 §3.6.2).
  const isReceived = !isInSent && distinct(replyTo, identityFor(identities, from)?.replyTo ?? []).length > 0;
  const isFollowUp = !isReceived && authors.some(({ email }) => isOwn(email)) && addressed.length + copied.length > 0;
  const wanted = replyTo.length > 0 ? replyTo : mail.replyTo?.length ? mail.replyTo : authors;
  const to = distinct(isFollowUp ? (addressed.length > 0 ? addressed : copied) : wanted);
  if (!isToAll) return { to, cc: [] };
  const post = mail["header:List-Post:asURLs"]?.find((url) => /^mailto:/i.test(url));
  const list = post ? parseMailto(post).to : [];
  // A list that puts itself into Reply-To has not spoken for the author, who may not be subscribed.
  const isRedirected = list.length > 0 && distinct(wanted, list).length === 0;
  return { to, cc: distinct([...(isRedirected ? others(authors) : []), ...addressed, ...copied, ...list], to) };
}
