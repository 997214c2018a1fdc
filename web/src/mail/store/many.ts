// Finds the conversations and Emails of a selection that reaches beyond what is in memory.
import { Batch, type Call, call, JmapError, OBJECTS_MAX } from "../jmap/client";
import type { EmailState, Id } from "../jmap/types";
import { STATE_PROPERTIES } from "./email_cache";
import type { MailList } from "./list";

const IDS_PER_REQUEST = 10 * OBJECTS_MAX;

export async function getAll<Name extends "Email/get" | "Thread/get">(
  name: Name,
  accountId: Id,
  ids: Id[],
  properties: string[],
) {
  const calls: Call<"Email/get" | "Thread/get">[] = [];
  for (let from = 0; from < ids.length; from += IDS_PER_REQUEST) {
    const batch = new Batch();
    for (let at = from; at < Math.min(from + IDS_PER_REQUEST, ids.length); at += OBJECTS_MAX) {
      const values = { accountId, ids: ids.slice(at, at + OBJECTS_MAX), properties };
      calls.push(batch.add<"Email/get" | "Thread/get">(name, values));
    }
    await batch.sendPatiently();
  }
  return calls as Call<Name>[];
}

/** Each page begins after the last one's end, because a position would shift while the list changes. */
export async function loadIds({ query }: Pick<MailList, "query">, firstId?: Id, lastId?: Id): Promise<Id[]> {
  let ids: Id[] = [];
  for (let hasMore = true; hasMore;) {
    const start = { anchor: ids.at(-1) ?? firstId, anchorOffset: ids.length > 0 ? 1 : 0 };
    const page = await call("Email/query", { ...query, ...start, limit: IDS_PER_REQUEST });
    ids = ids.concat(page.ids);
    if (lastId && page.ids.includes(lastId)) return ids.slice(0, ids.indexOf(lastId) + 1);
    hasMore = page.ids.length === IDS_PER_REQUEST;
  }
  if (lastId) throw new JmapError("anchorNotFound");
  return ids;
}

/** Of all rows, or of those from one Email to another. */
export async function loadKeys(list: MailList, firstId?: Id, lastId?: Id): Promise<Id[]> {
  const ids = await loadIds(list, firstId, lastId);
  if (list.spec.isUnthreaded) return ids;
  const calls = await getAll("Email/get", list.account.id, ids, ["threadId"]);
  return [...new Set(calls.flatMap((get) => get.result.list.map((email) => email.threadId)))];
}

/** The Emails that have come into the list's mailbox, or else into the account, since the list had that state. */
export async function loadArrivals({ account, spec }: MailList, sinceQueryState: string): Promise<Set<Id>> {
  const filter = spec.mailboxId ? { inMailbox: spec.mailboxId } : null;
  const { added, removed } = await call("Email/queryChanges", { accountId: account.id, filter, sinceQueryState });
  const arrivals = new Set(added.map(({ id }) => id));
  for (const id of removed) arrivals.delete(id);
  return arrivals;
}

/** The Emails of each row, oldest first. */
export async function loadRows({ account, spec }: MailList, keys: Id[]): Promise<EmailState[][]> {
  const rows = spec.isUnthreaded
    ? keys.map((id) => [id])
    : (await getAll("Thread/get", account.id, keys, ["emailIds"])).flatMap((get) =>
        get.result.list.map(({ emailIds }) => emailIds),
      );
  const calls = await getAll("Email/get", account.id, rows.flat(), STATE_PROPERTIES);
  const emails = new Map(calls.flatMap((get) => get.result.list).map((email) => [email.id, email]));
  return rows.map((ids) => ids.flatMap((id) => emails.get(id) ?? []));
}
