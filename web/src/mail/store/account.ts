// What the browser knows of one account. Only one request at a time reads or changes its state, so responses cannot
// overtake each other. That request carries all that is due: the user's next edit, the changes since the last request,
// and the rows that the screen needs. Counts, rows and Emails therefore change together.
import { Batch, call, errorOf, isTransient, JmapError, pauseAfter } from "../jmap/client";
import type { Email, EmailAddress, Id, Mailbox, Quota, Role } from "../jmap/types";
import { Bodies } from "./bodies";
import { Edits } from "./edits";
import { EmailCache, type Receiver } from "./email_cache";
import { type Folder, Folders } from "./folders";
import { type ListSpec, MailList } from "./list";
import { announceChange, perRevision, until } from "./revision";

const ROLE_NAMES: Record<Role, string> = {
  inbox: "Inbox",
  archive: "Archive",
  drafts: "Drafts",
  important: "Important",
  junk: "Junk",
  sent: "Sent",
  snoozed: "Snoozed",
  trash: "Trash",
};

const CACHED_LISTS_MAX = 10;
/** For how long a search that nobody waits for may hold up others. Ending it costs a new connection. */
const ABANDON_MILLISECONDS = 1000;

export class MailAccount {
  private readonly folders: Folders;
  private readonly cache: EmailCache;
  readonly edits: Edits;
  readonly bodies: Bodies;
  /** The least recently used is first. */
  private readonly lists = new Map<string, MailList>();
  private shownList?: MailList;
  private openThreadId?: Id;
  private isBehind = true;
  private pushedStates: Record<string, string> = {};
  private work?: Promise<void>;
  private addAlong?: (batch: Batch) => Receiver;
  private abandon?: AbortController;
  private readonly roleCreations = new Map<Role, Promise<Id>>();
  /** An account that nobody has looked at causes no requests. */
  isInUse = false;
  quotas: Quota[] = [];
  /** Why the account cannot be read. */
  error?: unknown;

  constructor(
    readonly id: Id,
    public name: string,
    readonly isOwn: boolean,
  ) {
    this.folders = new Folders(id);
    this.cache = new EmailCache(id, () => this.threadsInUse());
    this.edits = new Edits(this.cache, () => this.wake());
    this.bodies = new Bodies(
      id,
      (emailId) => !!this.openThreadId && this.cache.get(emailId)?.threadId === this.openThreadId,
    );
  }

  get isLoaded(): boolean {
    return this.folders.isLoaded;
  }

  get cachedEmailCount(): number {
    return this.cache.size;
  }

  private readonly tree = perRevision(() =>
    this.folders.tree(this.edits.pending(), (email) => this.edits.apply(email)),
  );

  /** In the order of the tree. */
  readonly mailboxes = perRevision(() => [...this.tree().values()]);

  mailbox(id: Id | null | undefined): Folder | undefined {
    return id ? this.tree().get(id) : undefined;
  }

  withRole(role: Role): Folder | undefined {
    return this.mailboxes().find((mailbox) => mailbox.role === role);
  }

  /** Not every client sets the keyword. Editing replaces an Email, so one that other folders have too is no draft. */
  isDraft({ keywords, mailboxIds }: Pick<Email, "keywords" | "mailboxIds">): boolean {
    return !!keywords.$draft || Object.keys(mailboxIds).every((id) => this.mailbox(id)?.role === "drafts");
  }

  /** Creates the mailbox if there is none. */
  async ensureRole(role: Role): Promise<Id> {
    if (!this.isLoaded) await this.synced();
    const existing = this.withRole(role);
    if (existing) return existing.id;
    const creation =
      this.roleCreations.get(role) ?? this.createRole(role).finally(() => this.roleCreations.delete(role));
    this.roleCreations.set(role, creation);
    return creation;
  }

  /** Without an id, it creates one. When it returns, the tree shows the change. */
  async setMailbox(id: Id | undefined, values: Partial<Mailbox> & { isSubscribed?: boolean }): Promise<Id> {
    const change = id ? { update: { [id]: values } } : { create: { new: { isSubscribed: true, ...values } } };
    const result = await call("Mailbox/set", { accountId: this.id, ...change });
    await this.synced();
    const refusal = id ? result.notUpdated?.[id] : result.notCreated?.new;
    if (!refusal) return id ?? result.created?.new?.id ?? "";
    // Another client may have created it, or a request whose response was lost.
    const isTwin = ({ name, parentId, role }: Mailbox) =>
      values.role ? role === values.role : name === values.name && parentId === (values.parentId ?? null);
    const twin = this.mailboxes().find(isTwin);
    if (!twin || (id && !values.role)) throw errorOf(refusal);
    return twin.id;
  }

  /**
   * With the Emails that are in no other mailbox, unless it has more than the user was told. `prepare` runs when
   * nothing is known to stand in the way, and the mailbox stays if it fails.
   */
  async destroyMailbox(id: Id, toldCount: number, prepare?: () => Promise<void>): Promise<void> {
    await this.synced();
    if (this.mailbox(id)?.hasChildren) throw new JmapError("mailboxHasChild");
    if ((this.mailbox(id)?.totalEmails ?? 0) > toldCount) throw new JmapError("mailboxHasEmail");
    await prepare?.();
    const onDestroyRemoveEmails = toldCount > 0;
    const result = await call("Mailbox/set", { accountId: this.id, destroy: [id], onDestroyRemoveEmails });
    await this.synced();
    const refusal = result.notDestroyed?.[id];
    if (refusal && refusal.type !== "notFound") throw errorOf(refusal);
  }

  /** As the user has left it, also if the server does not know yet. */
  email(id: Id): Email | undefined {
    const email = this.cache.get(id);
    return email && this.edits.apply(email);
  }

  /** Likewise, oldest first. Undefined if it is not in memory. */
  thread(threadId: Id): Email[] | undefined {
    return this.cache.thread(threadId)?.flatMap((email) => this.edits.apply(email) ?? []);
  }

  /** The senders and recipients of the Emails in memory. */
  correspondents(): EmailAddress[] {
    const all = this.cache.all().flatMap(({ from, to }) => [...(to ?? []), ...(from ?? [])]);
    return [...new Map(all.map((one) => [one.email.toLowerCase(), one])).values()];
  }

  list(spec: ListSpec): MailList {
    const key = JSON.stringify(spec);
    const list = this.lists.get(key) ?? new MailList(this, this.cache, spec);
    this.lists.delete(key);
    this.lists.set(key, list);
    for (const old of [...this.lists.keys()].slice(0, -CACHED_LISTS_MAX)) this.lists.delete(old);
    return list;
  }

  /** One that is never shown, for acting on all that it has as of now. */
  unshownList(spec: ListSpec): MailList {
    return Object.assign(new MailList(this, this.cache, spec), { state: this.cache.state });
  }

  /** Tells what is on the screen. Only that list is kept up to date, and others are when they are shown again. */
  show(list: MailList | undefined, threadId?: Id): void {
    const abandon = this.abandon;
    if (list !== this.shownList && abandon) setTimeout(() => abandon.abort(), ABANDON_MILLISECONDS);
    this.shownList = list;
    this.openThreadId = threadId;
    this.wake();
  }

  /** Fetches what has changed. */
  sync(): void {
    this.isBehind = true;
    this.error = undefined;
    this.wake();
  }

  /** The same, and waits until nothing is left to do. */
  async synced(): Promise<void> {
    this.sync();
    await until(() => this.edits.isEmpty);
    await this.work;
  }

  /** States from a push. They cause no request if a response has told them already. */
  notice(states: Record<string, string>): void {
    Object.assign(this.pushedStates, states);
    this.wake();
  }

  /** Adds calls to the next requests until one is answered. Gives nothing after a lasting error. One caller at a time. */
  askAlong<T>(add: (batch: Batch) => T): Promise<T | undefined> {
    return new Promise((resolve) => {
      this.addAlong = (batch) => {
        const calls = add(batch);
        return () => {
          this.addAlong = undefined;
          resolve(calls);
        };
      };
      this.wake();
      void this.work?.then(() => resolve(undefined));
    });
  }

  /** Makes the requests that are due. */
  wake(): void {
    this.isInUse = true;
    this.work ??= Promise.resolve().then(() => this.run());
  }

  private async run(): Promise<void> {
    for (let failureCount = 0; ;) {
      const batch = new Batch();
      const edit = this.edits.addTo(batch, this.id);
      const reads = this.error === undefined || edit ? this.addReads(batch, edit !== undefined) : [];
      if (reads.length === 0) break;
      const error = await this.exchange(batch, edit, reads);
      if (error !== undefined) this.isBehind = true;
      if (!isTransient(error)) this.error = error;
      announceChange();
      if (isTransient(error)) await pauseAfter(error, failureCount++);
      else failureCount = 0;
    }
    this.work = undefined;
    this.addAlong = undefined;
  }

  private addReads(batch: Batch, hasEdit: boolean): Receiver[] {
    const { Email = this.cache.state, Mailbox = this.folders.state, Quota } = this.pushedStates;
    const isCurrent = Email && Mailbox && Email === this.cache.state && Mailbox === this.folders.state;
    const receivers: Receiver[] = this.addAlong ? [this.addAlong(batch)] : [];
    if (this.isOwn && (Quota || !this.isLoaded)) {
      const get = batch.add("Quota/get", { accountId: this.id, ids: null });
      receivers.push(() => (this.quotas = get.resultIfAny?.list ?? this.quotas));
    }
    if (hasEdit || this.isBehind || !isCurrent) {
      receivers.push(this.folders.addChanges(batch), this.cache.addChanges(batch));
      for (const list of [...this.lists.values(), this.shownList]) if (list) list.isOutdated = true;
    }
    this.isBehind = false;
    this.pushedStates = {};
    if (this.openThreadId) this.cache.wantThread(this.openThreadId);
    receivers.push(...(this.shownList?.addTo(batch) ?? []));
    return [...receivers, ...this.cache.addWanted(batch)];
  }

  /** Gives the first error. */
  private async exchange(batch: Batch, edit: Receiver | undefined, reads: Receiver[]): Promise<unknown> {
    const abandon = !edit && this.shownList?.spec.isSearch ? new AbortController() : undefined;
    this.abandon = abandon;
    try {
      await batch.send(abandon?.signal);
    } catch (error) {
      this.isBehind = true;
      if (edit && !isTransient(error)) this.edits.failLastSent(error);
      return abandon?.signal.aborted ? undefined : error;
    }
    const errors: unknown[] = [];
    for (const receive of edit ? [edit, ...reads] : reads) {
      try {
        receive();
      } catch (error) {
        errors.push(error);
      }
    }
    if (this.cache.shrink()) for (const [key, list] of this.lists) if (list !== this.shownList) this.lists.delete(key);
    return errors.find(isTransient) ?? errors[0];
  }

  private threadsInUse(): Set<Id> {
    return new Set([...(this.shownList?.threadIds() ?? []), this.openThreadId ?? ""]);
  }

  /** Only an account's owner can give a role. For others, a folder of the usual name has to do. */
  private async createRole(role: Role): Promise<Id> {
    const name = ROLE_NAMES[role];
    const namesake = this.mailboxes().find((one) => !one.parentId && one.name.toLowerCase() === name.toLowerCase());
    if (!this.isOwn) return namesake?.id ?? this.setMailbox(undefined, { name });
    return this.setMailbox(namesake?.id, namesake ? { role } : { name, role });
  }
}
