// The Emails and threads of one account that are in memory, as the server last told them.
import { type Batch, type Call, isTransient, OBJECTS_MAX, type Reference } from "../jmap/client";
import type { Email, EmailState, Id } from "../jmap/types";

export const STATE_PROPERTIES = ["threadId", "mailboxIds", "keywords", "snoozed"];
const LIST_PROPERTIES = [
  ...STATE_PROPERTIES,
  "from",
  "to",
  "subject",
  "receivedAt",
  "size",
  "preview",
  "hasAttachment",
];

export const CACHED_EMAILS_MAX = 2000;

/** Takes in the response to calls that were added to a request. */
export type Receiver = () => void;

export class EmailCache {
  private emails = new Map<Id, Email>();
  /** A thread that does not exist has no Emails. */
  private threads = new Map<Id, Id[]>();
  private readonly wantedEmails = new Set<Id>();
  private readonly wantedThreads = new Set<Id>();
  /** Those that a list may still name, but that are destroyed or damaged. */
  private readonly gone = new Set<Id>();
  /** All changes up to this state are known. Some Emails may be newer, and are told again. */
  state?: string;

  constructor(
    private readonly accountId: Id,
    /** The threads that are in use, and so must stay. */
    private readonly pinnedThreads: () => Set<Id>,
  ) {}

  get size(): number {
    return this.emails.size;
  }

  get(id: Id): Email | undefined {
    return this.emails.get(id);
  }

  all(): Email[] {
    return [...this.emails.values()];
  }

  isGone(id: Id): boolean {
    return this.gone.has(id) && !this.emails.has(id);
  }

  /** Oldest first. */
  thread(threadId: Id): Email[] | undefined {
    const ids = this.threads.get(threadId);
    const emails = ids?.flatMap((id) => this.emails.get(id) ?? []);
    return ids?.length && !emails?.length ? undefined : emails;
  }

  update(id: Id, state: EmailState | null): void {
    const email = this.emails.get(id);
    if (!email) return;
    if (state) this.emails.set(id, { ...email, ...state });
    else this.remove(id, email.threadId);
  }

  /** With its thread. */
  wantEmail(id: Id): void {
    const email = this.emails.get(id);
    if (email) this.wantThread(email.threadId);
    else if (!this.gone.has(id)) this.wantedEmails.add(id);
  }

  wantThread(threadId: Id): void {
    if (!this.threads.has(threadId)) this.wantedThreads.add(threadId);
  }

  addChanges(batch: Batch): Receiver {
    const { accountId, state: sinceState } = this;
    // A new start needs a state from before the Emails that the rest of this request fetches.
    const none = batch.add("Email/get", { accountId, ids: [], properties: ["id"] });
    if (sinceState === undefined) return () => (this.state = none.result.state);
    const changes = batch.add("Email/changes", { accountId, sinceState, maxChanges: OBJECTS_MAX });
    const gets = ["/created", "/updated"].map((path) =>
      batch.add("Email/get", { accountId, "#ids": changes.ref(path), properties: STATE_PROPERTIES }),
    );
    return () => {
      if (changes.error?.type === "cannotCalculateChanges" || changes.result.hasMoreChanges)
        return this.startOver(none.result.state);
      for (const state of gets.flatMap((get) => get.result.list)) {
        this.gone.delete(state.id);
        if (this.emails.has(state.id)) this.update(state.id, state);
        else if (this.threads.has(state.threadId)) this.wantedEmails.add(state.id);
      }
      for (const id of changes.result.destroyed) this.update(id, null);
      this.state = changes.result.newState;
    };
  }

  /** Fetches the Emails that another call of the request finds, with their whole threads. */
  addThreadsOf(batch: Batch, emailIds: Reference): Receiver {
    const { accountId } = this;
    const found = batch.add("Email/get", { accountId, "#ids": emailIds, properties: ["threadId"] });
    return this.addMembers(batch, batch.add("Thread/get", { accountId, "#ids": found.ref("/list/*/threadId") }));
  }

  addWanted(batch: Batch): Receiver[] {
    const { accountId } = this;
    const receivers: Receiver[] = [];
    const threadIds = [...this.wantedThreads].slice(0, OBJECTS_MAX);
    if (threadIds.length > 0)
      receivers.push(this.addMembers(batch, batch.add("Thread/get", { accountId, ids: threadIds })));
    const ids = [...this.wantedEmails].slice(0, OBJECTS_MAX);
    if (ids.length > 0) {
      const get = batch.add("Email/get", { accountId, ids, properties: LIST_PROPERTIES });
      receivers.push(() => this.receiveEmails(get));
    }
    return receivers;
  }

  /** Keeps only what is in use, if there is too much. Tells whether it has. */
  shrink(limit = CACHED_EMAILS_MAX): boolean {
    if (this.emails.size + this.gone.size <= limit) return false;
    this.gone.clear();
    const pinned = this.pinnedThreads();
    this.emails = new Map([...this.emails].filter(([, email]) => pinned.has(email.threadId)));
    this.threads = new Map([...this.threads].filter(([id]) => pinned.has(id)));
    return true;
  }

  /** What is in use stays on the screen until it has been fetched again. */
  private startOver(state: string): void {
    this.state = state;
    this.shrink(-1);
    for (const id of this.threads.keys()) this.wantedThreads.add(id);
    for (const id of this.emails.keys()) this.wantedEmails.add(id);
  }

  private addMembers(batch: Batch, threads: Call<"Thread/get">): Receiver {
    const { accountId } = this;
    const members = batch.add("Email/get", {
      accountId,
      "#ids": threads.ref("/list/*/emailIds"),
      properties: LIST_PROPERTIES,
    });
    return () => {
      // The call that it refers to has failed, and its own receiver tells.
      if (threads.error?.type === "invalidResultReference") return;
      for (const { id, emailIds } of [
        ...threads.result.list,
        ...threads.result.notFound.map((id) => ({ id, emailIds: [] })),
      ]) {
        this.threads.set(id, emailIds);
        this.wantedThreads.delete(id);
        for (const emailId of emailIds) if (!this.emails.has(emailId)) this.wantedEmails.add(emailId);
      }
      // Long threads may have more Emails than one call gives. They stay wanted.
      if (!members.error || isTransient(members.error)) this.receiveEmails(members);
    };
  }

  private receiveEmails({ result: { list, notFound } }: Call<"Email/get">): void {
    for (const email of list) {
      this.emails.set(email.id, email);
      this.wantedEmails.delete(email.id);
    }
    for (const { id, threadId } of list) {
      const ids = this.threads.get(threadId);
      const time = (its: Id) => Date.parse(this.emails.get(its)?.receivedAt ?? "");
      if (!ids) this.wantedThreads.add(threadId);
      else if (!ids.includes(id))
        this.threads.set(
          threadId,
          [...ids, id].sort((a, b) => time(a) - time(b)),
        );
    }
    for (const id of notFound) {
      this.wantedEmails.delete(id);
      this.update(id, null);
      this.gone.add(id);
    }
  }

  private remove(id: Id, threadId: Id): void {
    this.emails.delete(id);
    this.gone.add(id);
    const ids = this.threads.get(threadId);
    if (ids)
      this.threads.set(
        threadId,
        ids.filter((its) => its !== id),
      );
  }
}
