// In which order a list is, and whether it has only unread mail. A folder's order is a setting. The rest lasts while
// the user stays at the list, since a forgotten filter would look like lost mail.
import { Store } from "../../core/store";
import { linkTo, listOf, place } from "../place";

export const ORDERS = ["newest", "oldest", "largest", "sender", "recipient", "subject"] as const;
export type Order = (typeof ORDERS)[number];

export const arrangement = new Store<{ link?: string; isUnreadOnly?: boolean; searchOrder?: Order }>({});

const shownLink = () => linkTo(listOf(place.value));

export const arrange = (change: { isUnreadOnly?: boolean; searchOrder?: Order }) =>
  arrangement.set({ ...arrangement.value, ...change, link: shownLink() });

place.listen(() => arrangement.value.link && arrangement.value.link !== shownLink() && arrangement.set({}));
