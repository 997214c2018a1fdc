// The life of one draft, from its first key to its submission. Each change is written to the browser's storage at once.
// One loop then takes whatever step is due at the server, and every step can be repeated after a lost response. So a
// draft that is read from the storage again simply goes on.
import { Store } from "../../core/store";
import { isTransient, JmapError } from "../jmap/client";
import type { Id, SetError } from "../jmap/types";
import { type DraftRecord, isSafe, type Sending, unstoredAttachments } from "./draft_record";
import type { Attachment, Content, EmailSubmission } from "./types";
import { Uploads } from "./uploads";

export class Refusal extends JmapError {
  constructor(readonly reason: SetError) {
    super(reason.type, reason.description);
  }
}

export interface Version {
  id: Id;
  state: string;
  /** Those of its attachments, by their keys. */
  blobIds: Map<string, Id | undefined>;
  /** A browser repeats a request by itself if its connection breaks. These are what the first one has created. */
  twinIds: Id[];
  /** Whether the version before it is no longer a draft. */
  isOlderGone: boolean;
}

/** Each function makes one attempt. */
export interface DraftServer {
  upload(
    attachment: Attachment,
    file: Blob | undefined,
    onProgress: (share: number) => void,
    signal: AbortSignal,
  ): Promise<Id>;
  create(content: Content, date: Date, olderId?: Id): Promise<Version>;
  versionsOf(messageId: string): Promise<Id[]>;
  /** Leaves those that are no longer drafts. */
  destroy(ids: Id[]): Promise<void>;
  trash(id: Id): Promise<void>;
  submissions(): Promise<{ state: string; list: Pick<EmailSubmission, "id" | "emailId" | "undoStatus">[] }>;
  /** Gives the submission's id, or fails with stateMismatch if the submissions are no longer in `state`. */
  submit(content: Content, sending: Sending, state: string): Promise<Id>;
  /** Moves a submitted Email out of the drafts. */
  fileAsSent(id: Id, content: Content): Promise<void>;
}

export interface Surroundings {
  server: DraftServer;
  /** Neither of these two fails. */
  keep: (record: DraftRecord, files: Map<string, Blob>) => Promise<void>;
  forget: (record: DraftRecord) => Promise<void>;
  pause: (error: unknown, attempt: number) => Promise<void>;
  /** Gives the function that cancels it. */
  after: (milliseconds: number, run: () => void) => () => void;
}

export const SAVE_PAUSE_MILLISECONDS = 2000;
/** For somebody who never pauses. */
export const SAVE_INTERVAL_MILLISECONDS = 30_000;
/** A mail that could not be submitted for longer is not sent behind its author's back. */
export const RESUME_MILLISECONDS_MAX = 3_600_000;

const isRetried = (error: unknown) =>
  isTransient(error) || (error instanceof JmapError && ["stateMismatch", "serverPartialFail"].includes(error.type));

export class Draft {
  /** Changes with all that is public here. */
  readonly changes = new Store(0);
  readonly uploads = new Uploads({
    wanted: () => (this.isFinished ? [] : unstoredAttachments(this.content)),
    upload: (attachment, ...rest) => this.world.server.upload(attachment, this.files.get(attachment.key), ...rest),
    pause: (error, attempt) => this.world.pause(error, attempt),
    onStored: (key, blobId) => {
      this.amend({ attachments: this.withBlobIds(new Map([[key, blobId]])) });
      this.isSaveDue = this.isUnsaved;
    },
    onChange: () => this.wake(),
  });
  /** The last refusal, and what it has prevented. */
  failure?: { of: "save" | "send" | "discard"; error: unknown };
  /** Whether another window or device has sent, changed or deleted this draft since the user's last decision. */
  hasConflict = false;
  /** Whether the server has not answered the last attempt. */
  isWaiting = false;
  isFinished = false;
  submissionId?: Id;
  private outdatedId?: Id;
  private isSaveDue: boolean;
  private cancelPause?: () => void;
  private cancelInterval?: () => void;
  private work?: Promise<void>;

  /** `files` has the bytes of attachments by their keys, as far as the browser has them. */
  constructor(
    public record: DraftRecord,
    readonly files: Map<string, Blob>,
    private readonly world: Surroundings,
  ) {
    this.isSaveDue = this.isUnsaved;
    this.wake();
  }

  get content(): Content {
    return this.record.content;
  }

  get isUnsaved(): boolean {
    return this.record.revision !== this.record.savedRevision;
  }

  /** Whether another window or device has taken the version that is shown, to which nothing has been added here. */
  get isOutdated(): boolean {
    const { emailId, intent } = this.record;
    return emailId !== undefined && emailId === this.outdatedId && intent === "edit" && isSafe(this.record);
  }

  get canStopSending(): boolean {
    const { intent, sending, submittedIds } = this.record;
    return intent === "send" && !(sending?.emailId && submittedIds.includes(sending.emailId));
  }

  edit(change: Partial<Content>): void {
    if (this.record.intent !== "edit") return;
    this.update({ content: { ...this.content, ...change }, revision: this.record.revision + 1 });
    const save = () => void this.saveNow();
    this.cancelPause?.();
    this.cancelPause = this.world.after(SAVE_PAUSE_MILLISECONDS, save);
    this.cancelInterval ??= this.world.after(SAVE_INTERVAL_MILLISECONDS, save);
  }

  /** For what the user has not done, and what therefore makes no draft of an untouched composer. */
  amend(change: Partial<Content>): void {
    const { revision, sending } = this.record;
    if (sending?.emailId) return;
    this.update({ content: { ...this.content, ...change }, revision: revision && revision + 1 });
  }

  /** For what shows the same text in another way, and needs no save. */
  tidy(change: Partial<Pick<Content, "body" | "isQuoteFolded">>): void {
    this.update({ content: { ...this.content, ...change } });
  }

  attach(attachment: Attachment, file: Blob): void {
    this.files.set(attachment.key, file);
    const attachments = [...this.content.attachments, attachment];
    if (attachment.isInline) this.amend({ attachments });
    else this.edit({ attachments });
  }

  detach(key: string): void {
    this.uploads.reset(key);
    this.files.delete(key);
    this.edit({ attachments: this.content.attachments.filter((one) => one.key !== key) });
  }

  retryUpload(key: string): void {
    this.uploads.reset(key);
    this.wake();
  }

  /** Waits until the loop has nothing to do. */
  async saveNow(): Promise<void> {
    this.cancelPause?.();
    this.cancelInterval?.();
    this.cancelInterval = undefined;
    this.isSaveDue = this.isUnsaved;
    this.wake();
    await this.work;
  }

  /** For when the server has lost the newest version, and may have an older one again. */
  saveAgain(): void {
    if (this.record.intent !== "edit") return;
    this.update({ revision: this.record.revision + 1, mayHaveStrays: true });
    void this.saveNow();
  }

  markOutdated(emailId: Id | undefined): void {
    this.outdatedId = emailId;
    this.announce();
  }

  /** Ends an outdated one, and leaves the server as it is. */
  async abandon(): Promise<void> {
    if (!this.isOutdated) return;
    await this.finish();
    this.announce();
  }

  close(): void {
    this.intend("close");
  }

  discard(): void {
    this.intend("discard");
  }

  /** It counts as a change, so that the browser stores it, and all that follows. */
  send(undoSeconds: number, at?: number): void {
    this.intend("send", { sending: { since: Date.now(), undoSeconds, at }, revision: this.record.revision + 1 });
  }

  stopSending(): void {
    if (!this.canStopSending) return;
    this.isSaveDue = this.isUnsaved;
    this.giveBack();
  }

  private intend(intent: DraftRecord["intent"], change?: Partial<DraftRecord>): void {
    if (this.record.intent !== "edit") return;
    this.failure = undefined;
    this.hasConflict = false;
    this.update({ ...change, intent });
  }

  private giveBack(): void {
    this.update({ intent: "edit", sending: undefined });
  }

  private update(change: Partial<DraftRecord>): void {
    if (this.isFinished) return;
    this.record = { ...this.record, ...change };
    void this.keep();
    this.wake();
  }

  private async keep(): Promise<void> {
    if (this.record.revision > 0) await this.world.keep(this.record, this.files);
  }

  private announce(): void {
    this.changes.set(this.changes.value + 1);
  }

  private wake(): void {
    this.work ??= Promise.resolve().then(() => this.run());
    this.uploads.wake();
    this.announce();
  }

  private withBlobIds(blobIds: Map<string, Id | undefined>): Attachment[] {
    return this.content.attachments.map((one) =>
      blobIds.has(one.key) ? { ...one, blobId: blobIds.get(one.key) } : one,
    );
  }

  private async run(): Promise<void> {
    for (let attempt = 0, step = this.nextStep(); step; step = this.nextStep()) {
      try {
        await step();
        attempt = 0;
      } catch (error) {
        if (isRetried(error)) {
          this.isWaiting = isTransient(error);
          this.announce();
          await this.world.pause(error, attempt++);
          continue;
        }
        this.fail(error);
      }
      this.isWaiting = false;
    }
    this.isWaiting = false;
    this.work = undefined;
    this.announce();
  }

  private nextStep(): (() => Promise<void>) | undefined {
    const { intent, sending, obsoleteIds, mayHaveStrays } = this.record;
    if (this.isFinished) return undefined;
    const isUntouched = this.record.revision === 0 && intent === "close";
    const awaited = intent === "edit" || intent === "discard" || isUntouched ? [] : unstoredAttachments(this.content);
    if (awaited.some(({ key }) => this.uploads.errors.has(key)))
      return () => Promise.reject(new JmapError("attachmentFailed"));
    const isFinalDue = sending !== undefined && awaited.length === 0;
    const isDue = isFinalDue || (this.isUnsaved && (this.isSaveDue || intent !== "edit"));
    // A later version would destroy the one that is submitted.
    if (isDue && !sending?.emailId) return () => this.save(isFinalDue);
    if (mayHaveStrays || obsoleteIds.length > 0) return () => this.destroyOlder();
    if (intent === "edit" || awaited.length > 0) return undefined;
    if (sending) return () => this.submit(sending);
    return intent === "discard" ? () => this.trash() : () => this.finish();
  }

  private fail(error: unknown): void {
    const { intent } = this.record;
    if (this.failure?.of !== "send")
      this.failure = { of: intent === "send" || intent === "discard" ? intent : "save", error };
    this.isSaveDue = intent === "send" && this.isUnsaved;
    this.giveBack();
  }

  /** An Email cannot change, so this creates another. The older one has the attachments, and stays until then. */
  private async save(isFinal: boolean): Promise<void> {
    const { content, revision, sending, mayHaveStrays, emailId, obsoleteIds, submittedIds } = this.record;
    this.update({ mayHaveStrays: true });
    const created = await this.world.server
      .create(content, new Date(sending?.at ?? Date.now()), emailId)
      .catch((error: unknown) => this.recoverFromRefusal(error, mayHaveStrays));
    if (!created) return;
    if (this.failure?.of === "save") this.failure = undefined;
    this.isSaveDue &&= this.record.revision !== revision && this.cancelInterval === undefined;
    this.update({
      content: { ...this.content, attachments: this.withBlobIds(created.blobIds) },
      emailId: created.id,
      savedState: created.state,
      savedRevision: revision,
      obsoleteIds: [...obsoleteIds, ...created.twinIds, ...(emailId ? [emailId] : [])],
      mayHaveStrays,
      ...(isFinal && sending && sending === this.record.sending && { sending: { ...sending, emailId: created.id } }),
    });
    // The other one may have sent it. So the user must know of that before it is sent from here.
    const isEditing = this.record.intent === "edit" || this.record.intent === "send";
    if (!created.isOlderGone || !isEditing || submittedIds.includes(emailId ?? "")) return;
    this.hasConflict = true;
    this.giveBack();
  }

  /** Blobs go when an upload expires or another client destroys their Email. They are then uploaded again. */
  private recoverFromRefusal(error: unknown, mayHaveStrays: boolean): undefined {
    if (isRetried(error)) throw error;
    this.update({ mayHaveStrays });
    const gone = (error instanceof Refusal && error.reason.notFound) || [];
    const lost = this.content.attachments.filter(({ blobId }) => blobId && gone.includes(blobId));
    if (lost.length > 0)
      this.amend({ attachments: this.withBlobIds(new Map(lost.map(({ key }) => [key, undefined]))) });
    else if (this.record.intent === "discard") this.update({ savedRevision: this.record.revision });
    else throw error;
    return undefined;
  }

  private async destroyOlder(): Promise<void> {
    const { server } = this.world;
    const { emailId, obsoleteIds, mayHaveStrays } = this.record;
    try {
      const strays = mayHaveStrays ? await server.versionsOf(this.content.messageId) : [];
      await this.keep(); // The storage must have the new blob ids before the old ones go.
      await server.destroy([...new Set([...obsoleteIds, ...strays])].filter((id) => id !== emailId));
    } catch (error) {
      if (isRetried(error)) throw error; // Otherwise an old version stays, which loses nothing.
    }
    this.update({ obsoleteIds: [], mayHaveStrays: false });
  }

  /**
   * Submits only if the server has no submission of this draft, and only in the state in which that was seen. Of two
   * requests that are under way at once, the second therefore fails, and its next attempt finds the first.
   */
  private async submit(sending: Sending): Promise<void> {
    const { server } = this.world;
    const { state, list } = await server.submissions();
    if (sending !== this.record.sending || !sending.emailId) return;
    const { submittedIds } = this.record;
    const earlier = list.find(
      ({ emailId, undoStatus }) =>
        emailId === sending.emailId || (submittedIds.includes(emailId) && undoStatus !== "canceled"),
    );
    if (earlier?.undoStatus === "canceled") return this.finish();
    if (!earlier && Date.now() - sending.since > RESUME_MILLISECONDS_MAX)
      throw new JmapError(submittedIds.length > 0 ? "sendingUnknown" : "sendingInterrupted");
    this.update({ submittedIds: [...new Set([...submittedIds, sending.emailId])] });
    await this.keep();
    this.submissionId = earlier?.id ?? (await server.submit(this.content, sending, state));
    await server.fileAsSent(earlier?.emailId ?? sending.emailId, this.content).catch((error: unknown) => {
      if (isRetried(error)) throw error; // The mail is sent, so nothing may tell its user otherwise.
    });
    await this.finish();
  }

  private async trash(): Promise<void> {
    if (this.record.emailId) await this.world.server.trash(this.record.emailId);
    await this.finish();
  }

  private async finish(): Promise<void> {
    this.isFinished = true;
    this.uploads.current?.abort.abort();
    this.cancelPause?.();
    this.cancelInterval?.();
    await this.world.forget(this.record);
  }
}
