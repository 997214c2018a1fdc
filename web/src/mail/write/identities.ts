// The addresses with which the user can send.
import { call } from "../jmap/client";
import type { Id } from "../jmap/types";
import type { MailAccount } from "../store/account";
import { onStateChange, ownAccount } from "../store/accounts";
import { exactIdentity } from "./addresses";
import { WatchedList } from "./watched_list";
import type { Identity } from "./types";

export const identities = new WatchedList<Identity>(
  async (accountId: Id) => (await call("Identity/get", { accountId, ids: null })).list,
);
onStateChange("Identity", (accountId) => identities.refresh(accountId));

/** In the account of a team or a colleague, its address counts too. */
export async function ownAddressTest(account: MailAccount): Promise<(address: string) => boolean> {
  const all = await identities.load(ownAccount().id);
  return (address) => exactIdentity(all, address) !== undefined || address.toLowerCase() === account.name;
}
