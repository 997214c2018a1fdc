// Finds the conversations and Emails of a selection that reaches beyond what is in memory.
import { Batch, type Call, call, OBJECTS_MAX } from "../jmap/client";
import type { EmailState, Id } from "../jmap/types";
import { STATE_PROPERTIES } from "./email_cache";
import type { MailList } from "./list";

const IDS_PER_REQUEST = 10 * OBJECTS_MAX;

async function getAll<Name extends "Email/get" | "Thread/get">(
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

/** Of the rows from `position` on. */
export async function loadThreadIds({ query }: MailList, position = 0, count = Infinity): Promise<Id[]> {
  let ids: Id[] = [];
  for (let hasMore = true; hasMore && ids.length < count;) {
    const limit = Math.min(IDS_PER_REQUEST, count - ids.length);
    const page = await call("Email/query", { ...query, position: position + ids.length, limit });
    ids = ids.concat(page.ids);
    hasMore = page.ids.length === limit;
  }
  const calls = await getAll("Email/get", query.accountId, ids, ["threadId"]);
  return [...new Set(calls.flatMap((get) => get.result.list.map((email) => email.threadId)))];
}

/** The Emails of each thread, oldest first. */
export async function loadThreads(accountId: Id, threadIds: Id[]): Promise<EmailState[][]> {
  const threads = (await getAll("Thread/get", accountId, threadIds, ["emailIds"])).flatMap((get) => get.result.list);
  const calls = await getAll(
    "Email/get",
    accountId,
    threads.flatMap((thread) => thread.emailIds),
    STATE_PROPERTIES,
  );
  const emails = new Map(calls.flatMap((get) => get.result.list).map((email) => [email.id, email]));
  return threads.map((thread) => thread.emailIds.flatMap((id) => emails.get(id) ?? []));
}
