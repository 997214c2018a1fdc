// What the webmail shows. It follows the '#' of the address, so bookmarks and the browser's Back work.
import { route } from "../core/route";
import { Store } from "../core/store";
import type { Id } from "./jmap/types";

export interface Place {
  /** Without it, a list is shown. */
  page?: "settings" | "scheduled";
  /** Without it, the user's own. */
  accountId?: Id;
  /** Without it or a search, the inbox. */
  mailboxId?: Id;
  search?: string;
  threadId?: Id;
}

const OWN_ACCOUNT = "me";

function placeOf([kind, ...rest]: string[]): Place {
  const [account, subject, threadId] = rest;
  const accountId = account === OWN_ACCOUNT ? undefined : account;
  if (kind === "settings" || kind === "scheduled") return { page: kind };
  if (kind === "folder") return { accountId, mailboxId: subject, threadId };
  if (kind === "search") return { accountId, search: subject, threadId };
  return kind === "inbox" ? { threadId: rest[0] } : {};
}

function segmentsOf({ page, accountId = OWN_ACCOUNT, mailboxId, search, threadId }: Place): string[] {
  if (page) return [page];
  const list = search ? ["search", accountId, search] : mailboxId ? ["folder", accountId, mailboxId] : ["inbox"];
  return threadId ? [...list, threadId] : list;
}

export const place = new Store(placeOf(route.value));
route.listen(() => place.set(placeOf(route.value)));

export const linkTo = (to: Place) => `#/${segmentsOf(to).map(encodeURIComponent).join("/")}`;

/** Unlike a link, it takes effect before it returns. The new entry of the history remembers where it came from. */
export function go(to: Place, { replace = false } = {}): void {
  if (replace) history.replaceState(history.state, "", linkTo(to));
  else if (linkTo(to) !== linkTo(place.value)) history.pushState({ from: linkTo(place.value) }, "", linkTo(to));
  route.set(segmentsOf(to));
}

/** Closes the conversation. If it was opened from its list, that is the same as Back, which would otherwise reopen it. */
export function goToList(): void {
  if (!place.value.threadId) return;
  const list = { ...place.value, threadId: undefined };
  if ((history.state as { from?: string } | null)?.from !== linkTo(list)) return go(list, { replace: true });
  route.set(segmentsOf(list));
  history.back();
}

export const searchFor = (search: string) => go({ accountId: place.value.accountId, search });
