// A JMAP server in memory for the store's tests, in place of `fetch`. Each mailbox has the id of its role.
import { jmapSession, type Reference, retryNow } from "../jmap/client";
import type { Condition, Email, Id, IdSet, JmapSession, Patch } from "../jmap/types";
import { MailAccount } from "./account";
import type { ListSpec, MailList } from "./list";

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

/** One account of the server. */
export class FakeServer {
  private readonly accounts = new Map<Id, FakeServer>([["a", this]]);
  readonly emails = new Map<Id, Email>();
  /** The state is its length. `before` are the mailboxes of an Email that is not new. */
  private readonly log: { id: Id; before?: IdSet }[] = [];
  private readonly queries = new Map<string, Id[]>();
  /** The methods of each request. */
  readonly requests: string[][] = [];
  /** Changes from before this state cannot be calculated. */
  oldestState = 0;
  /** The type of the error that a change gets. The patch is `{ create }` for a copy, and `{ destroy }` for that. */
  refuse: (id: Id, patch: Patch) => string | undefined = () => undefined;
  /** What happens to the next requests: they get this status, their response is lost, or the browser repeats them. */
  readonly mishaps: (number | "lost" | "repeated")[] = [];
  beforeRequest: () => void = () => undefined;
  private emailCount = 0;

  /** With `host`, it is the account "team" of that server. */
  constructor(emailCount: number, host?: FakeServer) {
    for (let count = 0; count < emailCount; count++) this.deliver();
    host?.accounts.set("team", this);
    if (host) return;
    globalThis.fetch = (_, options) => this.serve(options?.body as string);
    jmapSession.set({ state: "", apiUrl: "/api", capabilities: {}, primaryAccounts: {} } as JmapSession);
  }

  get state(): string {
    return String(this.log.length);
  }

  /** Its id is "m" and its number, and that of a thread of its own "t" and the same number. */
  deliver(threadId = `t${this.emailCount}`): void {
    const subject = `m${this.emailCount}`;
    const receivedAt = new Date(this.emailCount * 1000).toISOString();
    const rest = { from: null, to: null, subject, preview: "", hasAttachment: false, messageId: [subject], size: 1 };
    this.store({ threadId, receivedAt, mailboxIds: { inbox: true }, keywords: {}, ...rest });
  }

  destroy(id: Id): void {
    this.log.push({ id, before: this.emails.get(id)?.mailboxIds });
    this.emails.delete(id);
  }

  update(id: Id, patch: Patch): void {
    const email = this.emails.get(id);
    this.log.push({ id, before: { ...email?.mailboxIds } });
    for (const [path, value] of Object.entries(patch)) {
      const [property, key] = path.split("/") as ["keywords" | "mailboxIds", string];
      if (email && value) email[property][key] = true;
      else delete email?.[property][key];
    }
  }

  mailboxesOf(id: Id): string {
    return Object.keys(this.emails.get(id)?.mailboxIds ?? {}).join();
  }

  private store(email: Omit<Email, "id">): Id {
    const id = `m${this.emailCount++}`;
    this.emails.set(id, { ...email, id });
    this.log.push({ id });
    return id;
  }

  private async serve(body: string): Promise<Response> {
    await new Promise((resolve) => setImmediate(resolve));
    this.beforeRequest();
    const mishap = this.mishaps.shift();
    if (mishap) setTimeout(retryNow, 5);
    if (typeof mishap === "number") return new Response("{}", { status: mishap });
    const { methodCalls } = JSON.parse(body) as { methodCalls: Invocation[] };
    if (mishap === "repeated") this.runAll(methodCalls);
    const methodResponses = this.runAll(methodCalls);
    if (mishap === "lost") throw new TypeError("the connection has ended");
    return new Response(JSON.stringify({ methodResponses, sessionState: "" }));
  }

  private runAll(calls: Invocation[]): Invocation[] {
    this.requests.push(calls.map(([name]) => name));
    const responses: Invocation[] = [];
    for (const [name, values, id] of calls) {
      const [account = this, from = this] = [values.accountId, values.fromAccountId].map((its) =>
        this.accounts.get(its as Id),
      );
      try {
        if ((values.ifInState ?? account.state) !== account.state) throw new MethodError("stateMismatch");
        const result =
          name === "Email/copy" ? account.copy(from, values) : account.run(name, this.resolved(values, responses));
        responses.push([name, result, id]);
        if (values.onSuccessDestroyOriginal)
          responses.push(["Email/set", from.set({}, Object.keys(result.created as Values)), id]);
      } catch (error) {
        if (!(error instanceof MethodError)) throw error;
        responses.push(["error", { type: error.message }, id]);
      }
    }
    return responses;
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
      case "Mailbox/set":
        for (const { id, mailboxIds } of this.emails.values())
          if (mailboxIds[(values.destroy as Id[]).join()]) this.destroy(id);
        return {};
      case "Email/changes": {
        const changed = this.changedSince(since);
        const kindOf = (id: Id) => (!this.emails.has(id) ? "destroyed" : changed.get(id) ? "updated" : "created");
        const lists = ["created", "updated", "destroyed"].map((kind) => [
          kind,
          [...changed.keys()].filter((id) => kindOf(id) === kind),
        ]);
        return { ...changes, ...(Object.fromEntries(lists) as Values), hasMoreChanges: changed.size > 1000 };
      }
      case "SearchSnippet/get":
        return { list: [] };
      case "Email/get":
        return {
          state,
          list: ids.flatMap((id) => this.email(id, values)),
          notFound: ids.filter((id) => !this.emails.has(id)),
        };
      case "Thread/get":
        return { list: this.threads(ids), notFound: [] };
      case "Email/set":
        return this.set((values.update ?? {}) as Record<Id, Patch>, (values.destroy ?? []) as Id[]);
      case "Email/query": {
        const all = this.query(values, state);
        const position = values.anchor
          ? all.indexOf(values.anchor as Id) + Number(values.anchorOffset)
          : Number(values.position ?? 0);
        const total = values.calculateTotal ? all.length : undefined;
        return { queryState: state, total, ids: all.slice(position, position + (values.limit as number)) };
      }
      case "Email/queryChanges":
        if (!values.sort) return this.mailboxChanges(values, since);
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

  /** Each Email with the mailboxes that it had then. */
  private changedSince(state: number): Map<Id, IdSet | undefined> {
    return new Map(
      this.log
        .slice(state)
        .reverse()
        .map(({ id, before }) => [id, before]),
    );
  }

  private mailboxChanges({ filter }: Values, since: number): Values {
    const { inMailbox } = filter as { inMailbox: Id };
    const changed = [...this.changedSince(since)];
    return {
      removed: changed.flatMap(([id, before]) => (before?.[inMailbox] ? id : [])),
      added: changed.flatMap(([id]) => (this.emails.get(id)?.mailboxIds[inMailbox] ? { id } : [])),
    };
  }

  private set(update: Record<Id, Patch>, destroy: Id[]): Values {
    const [notUpdated, notDestroyed]: [Values, Values] = [{}, {}];
    const refusalOf = (id: Id, patch: Patch) => (this.emails.has(id) ? this.refuse(id, patch) : "notFound");
    for (const [id, patch] of Object.entries(update)) {
      const type = refusalOf(id, patch);
      if (type) notUpdated[id] = { type };
      else this.update(id, patch);
    }
    for (const id of destroy) {
      const type = refusalOf(id, { destroy: true });
      if (type) notDestroyed[id] = { type };
      else this.destroy(id);
    }
    return { notUpdated, notDestroyed };
  }

  /** After serverPartialFail, the copy is there. */
  private copy(from: FakeServer, { create }: Values): Values {
    const [created, notCreated]: [Values, Values] = [{}, {}];
    for (const { id, mailboxIds } of Object.values(create as Record<Id, Email>)) {
      const original = structuredClone(from.emails.get(id));
      const type = original ? this.refuse(id, { create: true }) : "notFound";
      const threadId = `t${this.emailCount}`;
      const isStored = original && (!type || type === "serverPartialFail");
      const copyId = isStored && this.store({ ...original, mailboxIds, threadId });
      if (type) notCreated[id] = { type };
      else created[id] = { id: copyId, threadId };
    }
    return { created, notCreated };
  }

  /** The result is kept, so that it is known later as that of its state. */
  private query({ filter, collapseThreads }: Values, state: string): Id[] {
    const [{ inMailbox = "" } = {}, { notKeyword = "" } = {}] = (filter as { conditions?: Condition[] }).conditions ?? [
      filter as Condition,
    ];
    const key = JSON.stringify([filter, collapseThreads, state]);
    if (!this.queries.has(key)) {
      const newest = new Map<Id, Id>();
      for (const { id, threadId, mailboxIds, keywords } of [...this.emails.values()].reverse()) {
        const row = collapseThreads ? threadId : id;
        if (mailboxIds[inMailbox] && !keywords[notKeyword] && !newest.has(row)) newest.set(row, id);
      }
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

export function showMailbox(account: MailAccount, mailboxId: Id, more: Partial<ListSpec> = {}): MailList {
  const sort = { property: "receivedAt", isAscending: false };
  const list = account.list({
    filter: { inMailbox: mailboxId },
    sort,
    mailboxId,
    hiddenMailboxIds: [],
    isSearch: false,
    ...more,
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
