// What the webmail shows. It follows the '#' of the address, so bookmarks and the browser's Back work.
import { route } from "../core/route";
import { Store } from "../core/store";
import type { Id } from "./jmap/types";

export interface Place {
  /** Without it, a list is shown. */
  page?: "settings" | "scheduled" | "calendar" | "contacts";
  /** Of the calendar, as in "week" and "2027-01-04". The contacts have a view too, which is a book or a group. */
  view?: string;
  day?: string;
  /** The open contact. */
  card?: string;
  /** Without it, the user's own. */
  accountId?: Id;
  /** Without it or a search, the inbox. */
  mailboxId?: Id;
  search?: string;
  threadId?: Id;
  /** The one message of that thread that is shown, if conversations are off. */
  emailId?: Id;
}

const OWN_ACCOUNT = "me";

function placeOf([kind, ...rest]: string[]): Place {
  const [account, subject, threadId, emailId] = rest;
  const accountId = account === OWN_ACCOUNT ? undefined : account;
  if (kind === "settings" || kind === "scheduled") return { page: kind };
  if (kind === "calendar")
    return rest[0] === "search" ? { page: kind, search: rest[1] } : { page: kind, view: rest[0], day: rest[1] };
  if (kind === "contacts" && rest[0] === "search") return { page: kind, search: rest[1], card: rest[2] };
  if (kind === "contacts") return { page: kind, view: rest[0] === "all" ? undefined : rest[0], card: rest[1] };
  if (kind === "folder") return { accountId, mailboxId: subject, threadId, emailId };
  if (kind === "search") return { accountId, search: subject, threadId, emailId };
  return kind === "inbox" ? { threadId: rest[0], emailId: rest[1] } : {};
}

function segmentsOf(to: Place): string[] {
  const { page, view, day, card, accountId = OWN_ACCOUNT, mailboxId, search, threadId, emailId } = to;
  if (page === "calendar") return [page, ...(search ? ["search", search] : view && day ? [view, day] : [])];
  if (page === "contacts") return [page, ...(search ? ["search", search] : [view ?? "all"]), ...(card ? [card] : [])];
  if (page) return [page];
  const list = search ? ["search", accountId, search] : mailboxId ? ["folder", accountId, mailboxId] : ["inbox"];
  return threadId ? [...list, threadId, ...(emailId ? [emailId] : [])] : list;
}

export const place = new Store(placeOf(route.value));
route.listen(() => place.set(placeOf(route.value)));

/** Undefined in mail and in the settings. */
export const sectionOf = ({ page }: Place) => (page === "calendar" || page === "contacts" ? page : undefined);

/** Without its open conversation. */
export const listOf = (at: Place): Place => ({ ...at, threadId: undefined, emailId: undefined });

export const linkTo = (to: Place) => `#/${segmentsOf(to).map(encodeURIComponent).join("/")}`;

/** Of an entry in the browser's history. */
interface Entry {
  /** The link of the entry before it. */
  from?: string;
}

/** Unlike a link, it takes effect before it returns. */
export function go(to: Place, { replace = false } = {}): void {
  const from = linkTo(place.value);
  // An entry that has come back to its predecessor's place is used again, so closed conversations do not pile up.
  const isSpare = (history.state as Entry | null)?.from === from;
  if (replace || isSpare) history.replaceState(history.state, "", linkTo(to));
  else if (linkTo(to) !== from) history.pushState({ from } satisfies Entry, "", linkTo(to));
  route.set(segmentsOf(to));
}

/** Gives the browser's Back a step that stays at this place, for what covers the page. `go` uses that entry again. */
export function addSpareEntry(): void {
  const from = linkTo(place.value);
  if ((history.state as Entry | null)?.from !== from) history.pushState({ from } satisfies Entry, "", from);
}

/** Closes the conversation. history.back() would take effect later, and could then undo the user's next step. */
export function goToList(): void {
  if (place.value.threadId) go(listOf(place.value), { replace: true });
}

export const searchFor = (search: string) => go({ accountId: place.value.accountId, search });
