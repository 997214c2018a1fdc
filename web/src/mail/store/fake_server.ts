// A JMAP server in memory for the store's tests, in place of `fetch`. Each mailbox has the id of its role.
import { jmapSession, type Reference, retryNow } from "../jmap/client";
import type { Email, Id, JmapSession, Patch } from "../jmap/types";
import { MailAccount } from "./account";
import type { MailList } from "./list";

type Values = Record<string, unknown>;
type Invocation = [string, Values, string];

const MAILBOXES = ["inbox", "archive", "trash"];

class MethodError extends Error {}

function follow(value: unknown, [step, ...rest]: string[]): unknown {
  if (step === undefined) return value;
  return step === "*"
    ? (value as unknown[]).flatMap((one) => follow(one, rest))
    : follow((value as Values)[step], rest);
}

export class FakeServer {
  readonly emails = new Map<Id, Email>();
  /** The state is its length. */
  private readonly log: Id[] = [];
  private readonly queries = new Map<string, Id[]>();
  /** The methods of each request. */
  readonly requests: string[][] = [];
  /** Changes from before this state cannot be calculated. */
  oldestState = 0;
  /** The type of the error that an update gets. */
  refuse: (id: Id, patch: Patch) => string | undefined = () => undefined;
  /** What happens to the next requests: they get this status, or are run and their response is lost. */
  readonly mishaps: (number | "lost")[] = [];

  constructor(emailCount: number) {
    for (let count = 0; count < emailCount; count++) this.deliver();
    globalThis.fetch = (_, options) => this.serve(options?.body as string);
    jmapSession.set({ state: "", apiUrl: "/api", capabilities: {}, primaryAccounts: {} } as JmapSession);
  }

  get state(): string {
    return String(this.log.length);
  }

  /** Its id is "m" and its number, and that of a thread of its own "t" and the same number. */
  deliver(threadId = `t${this.emails.size}`): void {
    const id = `m${this.emails.size}`;
    const receivedAt = new Date(this.emails.size * 1000).toISOString();
    const rest = { from: null, to: null, subject: id, preview: "", hasAttachment: false };
    this.emails.set(id, { id, threadId, receivedAt, mailboxIds: { inbox: true }, keywords: {}, ...rest });
    this.log.push(id);
  }

  update(id: Id, patch: Patch): void {
    const email = this.emails.get(id);
    for (const [path, value] of Object.entries(patch)) {
      const [property, key] = path.split("/") as ["keywords" | "mailboxIds", string];
      if (email && value) email[property][key] = true;
      else delete email?.[property][key];
    }
    this.log.push(id);
  }

  mailboxesOf(id: Id): string {
    return Object.keys(this.emails.get(id)?.mailboxIds ?? {}).join();
  }

  private async serve(body: string): Promise<Response> {
    await new Promise((resolve) => setTimeout(resolve));
    const mishap = this.mishaps.shift();
    if (mishap) setTimeout(retryNow, 5);
    if (typeof mishap === "number") return new Response("{}", { status: mishap });
    const { methodCalls } = JSON.parse(body) as { methodCalls: Invocation[] };
    this.requests.push(methodCalls.map(([name]) => name));
    const methodResponses: Invocation[] = [];
    for (const [name, values, id] of methodCalls) {
      try {
        methodResponses.push([name, this.run(name, this.resolved(values, methodResponses)), id]);
      } catch (error) {
        if (!(error instanceof MethodError)) throw error;
        methodResponses.push(["error", { type: error.message }, id]);
      }
    }
    if (mishap) throw new TypeError("the connection has ended");
    return new Response(JSON.stringify({ methodResponses, sessionState: "" }));
  }

  private resolved(values: Values, responses: Invocation[]): Values {
    const entries = Object.entries(values).map(([key, value]) => {
      if (!key.startsWith("#")) return [key, value];
      const [name, result] = responses.find(([, , id]) => id === (value as Reference).resultOf) ?? [];
      if (name === "error") throw new MethodError("invalidResultReference");
      return [key.slice(1), follow(result, (value as Reference).path.split("/").slice(1))];
    });
    return Object.fromEntries(entries) as Values;
  }

  private run(name: string, values: Values): Values {
    const { state } = this;
    const ids = (values.ids ?? MAILBOXES) as Id[];
    const since = Number(values.sinceState ?? values.sinceQueryState);
    if (since < this.oldestState) throw new MethodError("cannotCalculateChanges");
    if (ids.length > 1000) throw new MethodError("requestTooLarge");
    const changes = { newState: state, created: [], destroyed: [], hasMoreChanges: false };
    switch (name) {
      case "Mailbox/get":
        return { state, list: ids.map((id) => this.mailbox(id)) };
      case "Mailbox/changes":
        return { ...changes, updated: MAILBOXES };
      case "Email/changes": {
        const changed = [...new Set(this.log.slice(since))];
        const [updated, destroyed] = [true, false].map((exists) =>
          changed.filter((id) => this.emails.has(id) === exists),
        );
        return { ...changes, updated, destroyed, hasMoreChanges: changed.length > 1000 };
      }
      case "Email/get":
        return {
          state,
          list: ids.flatMap((id) => this.email(id, values)),
          notFound: ids.filter((id) => !this.emails.has(id)),
        };
      case "Thread/get":
        return { list: this.threads(ids), notFound: [] };
      case "Email/set":
        return this.set(values.update as Record<Id, Patch>, values.destroy as Id[]);
      case "Email/query": {
        const [all, position] = [this.query(values, state), values.position as number];
        return { queryState: state, total: all.length, ids: all.slice(position, position + (values.limit as number)) };
      }
      case "Email/queryChanges":
        return this.queryChanges(
          this.query(values, String(since)),
          this.query(values, state),
          values.maxChanges as number,
        );
      default:
        throw new MethodError("unknownMethod");
    }
  }

  private mailbox(id: Id): Values {
    const emails = [...this.emails.values()].filter((email) => email.mailboxIds[id]);
    const unreadEmails = emails.filter((email) => !email.keywords.$seen).length;
    return { id, name: id, role: id, parentId: null, totalEmails: emails.length, unreadEmails };
  }

  private email(id: Id, { properties }: Values): Values[] {
    const email = this.emails.get(id);
    if (!email) return [];
    const all = { ...structuredClone(email), bodyValues: { 1: { value: "x".repeat(email.preview ? 1_000_000 : 1) } } };
    return [
      Object.fromEntries(Object.entries(all).filter(([key]) => key === "id" || (properties as string[]).includes(key))),
    ];
  }

  private threads(ids: Id[]): Values[] {
    const threads = new Map(ids.map((id) => [id, [] as Id[]]));
    for (const email of this.emails.values()) threads.get(email.threadId)?.push(email.id);
    return [...threads].map(([id, emailIds]) => ({ id, emailIds }));
  }

  private set(update: Record<Id, Patch>, destroy: Id[]): Values {
    const notUpdated: Values = {};
    for (const [id, patch] of Object.entries(update)) {
      const type = this.emails.has(id) ? this.refuse(id, patch) : "notFound";
      if (type) notUpdated[id] = { type };
      else this.update(id, patch);
    }
    for (const id of destroy) if (this.emails.delete(id)) this.log.push(id);
    return { notUpdated };
  }

  /** The result is kept, so that it is known later as that of its state. */
  private query({ filter }: Values, state: string): Id[] {
    const { inMailbox } = filter as { inMailbox: Id };
    const key = `${inMailbox} ${state}`;
    if (!this.queries.has(key)) {
      const newest = new Map<Id, Id>();
      for (const { id, threadId, mailboxIds } of [...this.emails.values()].reverse())
        if (mailboxIds[inMailbox] && !newest.has(threadId)) newest.set(threadId, id);
      this.queries.set(key, [...newest.values()]);
    }
    return this.queries.get(key) ?? [];
  }

  private queryChanges(before: Id[], now: Id[], maxChanges: number): Values {
    const [old, present] = [new Set(before), new Set(now)];
    const removed = before.filter((id) => !present.has(id));
    const added = now.flatMap((id, index) => (old.has(id) ? [] : { id, index }));
    if (removed.length + added.length > maxChanges) throw new MethodError("tooManyChanges");
    return { newQueryState: this.state, total: now.length, removed, added };
  }
}

export function showMailbox(account: MailAccount, mailboxId: Id): MailList {
  const sort = { property: "receivedAt", isAscending: false };
  const list = account.list({
    filter: { inMailbox: mailboxId },
    sort,
    mailboxId,
    hiddenMailboxIds: [],
    isSearch: false,
  });
  account.show(list);
  return list;
}

/** An account that shows its inbox. */
export async function openInbox(server: FakeServer) {
  const account = new MailAccount("a", "alice@example.test", true);
  const inbox = showMailbox(account, "inbox");
  await account.synced();
  return { server, account, inbox };
}

export const rowsOf = (list: MailList) =>
  list
    .view()
    .rows.map((row) => row?.email.id)
    .join(" ");
