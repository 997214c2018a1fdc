// The addresses with which the user can send.
import { api } from "../../core/api";
import { myAddress } from "../../core/session";
import { call } from "../jmap/client";
import type { Id } from "../jmap/types";
import type { MailAccount } from "../store/account";
import { allAccounts, onStateChange, ownAccount } from "../store/accounts";
import { exactIdentity, keyOf } from "./addresses";
import { WatchedList } from "./watched_list";
import type { Identity } from "./types";

/** The addresses of teams and colleagues that the user has to do with. */
async function delegatingAddresses(): Promise<string[]> {
  const { rights } = await api.get("/send-as", { address: myAddress() }).catch(() => ({ rights: [] }));
  const all = [...rights.map(({ address }) => address), ...allAccounts().map(({ name }) => name)];
  return all.filter((address) => address !== ownAccount().name);
}

async function fetchIdentities(accountId: Id): Promise<Identity[]> {
  const { list } = await call("Identity/get", { accountId, ids: null });
  const others = list.length > 1 ? await delegatingAddresses() : [];
  return list.map((one) => ({ ...one, isDelegated: others.includes(keyOf(one.email)) }));
}

export const identities = new WatchedList(fetchIdentities);
onStateChange("Identity", (accountId) => identities.refresh(accountId));

/** In the account of a team or a colleague, its address counts too. */
export async function ownAddressTest(account: MailAccount): Promise<(address: string) => boolean> {
  const all = await identities.load(ownAccount().id);
  return (address) => exactIdentity(all, address) !== undefined || address.toLowerCase() === account.name;
}
