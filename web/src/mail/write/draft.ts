// The life of one draft, from its first key to its submission. Each change is written to the browser's storage at once.
// One loop then takes whatever step is due at the server, and every step can be repeated after a lost response. So a
// draft that is read from the storage again simply goes on.
import { Store } from "../../core/store";
import { isTransient, JmapError } from "../jmap/client";
import type { Id, SetError } from "../jmap/types";
import { usedAttachments } from "./message";
import type { Attachment, Content, EmailSubmission } from "./types";

export interface Sending {
  /** When the user asked for it, in milliseconds. */
  since: number;
  /** For scheduled mail, likewise. */
  at?: number;
  undoSeconds: number;
  /** The version that is submitted. */
  emailId?: Id;
}

export interface DraftRecord {
  key: string;
  /** The id of the user's own account. */
  owner: Id;
  accountId: Id;
  content: Content;
  /** Counts the user's changes. */
  revision: number;
  savedRevision: number;
  /** The newest version on the server. */
  emailId?: Id;
  /** Older versions, which are still to be destroyed. */
  obsoleteIds: Id[];
  /** Whether a creation has had no response, so the server may have a version whose id is unknown. */
  mayHaveStrays: boolean;
  /** The versions for which a submission may exist. */
  submittedIds: Id[];
  intent: "edit" | "close" | "discard" | "send";
  sending?: Sending;
}

export class Refusal extends JmapError {
  constructor(readonly reason: SetError) {
    super(reason.type, reason.description);
  }
}

/** Each function makes one attempt. */
export interface DraftServer {
  upload(
    attachment: Attachment,
    file: Blob | undefined,
    onProgress: (share: number) => void,
    signal: AbortSignal,
  ): Promise<Id>;
  /** A browser repeats a request by itself if its connection breaks. `twinIds` are what the first one has created. */
  create(content: Content, date: Date): Promise<{ id: Id; blobIds: Map<string, Id | undefined>; twinIds: Id[] }>;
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

export type Upload = { share: number; abort: AbortController } | { error: unknown };

export class Draft {
  /** Changes with all that is public here. */
  readonly changes = new Store(0);
  readonly uploads = new Map<string, Upload>();
  /** The last refusal, and what it has prevented. */
  failure?: { of: "save" | "send" | "discard"; error: unknown };
  /** Whether the server has not answered the last attempt. */
  isWaiting = false;
  isFinished = false;
  submissionId?: Id;
  private isSaveDue: boolean;
  private cancelPause?: () => void;
  private cancelInterval?: () => void;
  private work?: Promise<void>;
  private isUploading = false;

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

  /** Whether the server lacks nothing of it. */
  get isSafe(): boolean {
    return !this.isUnsaved && this.unstored().length === 0 && this.record.intent !== "send";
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

  attach(attachment: Attachment, file: Blob): void {
    this.files.set(attachment.key, file);
    const attachments = [...this.content.attachments, attachment];
    if (attachment.isInline) this.amend({ attachments });
    else this.edit({ attachments });
  }

  detach(key: string): void {
    const upload = this.uploads.get(key);
    if (upload && "abort" in upload) upload.abort.abort();
    this.uploads.delete(key);
    this.files.delete(key);
    this.edit({ attachments: this.content.attachments.filter((one) => one.key !== key) });
  }

  retryUpload(key: string): void {
    this.uploads.delete(key);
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

  close(): void {
    this.intend("close");
  }

  discard(): void {
    this.intend("discard");
  }

  send(undoSeconds: number, at?: number): void {
    this.intend("send", { since: Date.now(), undoSeconds, at });
  }

  stopSending(): void {
    if (!this.canStopSending) return;
    this.isSaveDue = this.isUnsaved;
    this.update({ intent: "edit", sending: undefined });
  }

  private intend(intent: DraftRecord["intent"], sending?: Sending): void {
    if (this.record.intent !== "edit") return;
    this.failure = undefined;
    this.update({ intent, sending });
  }

  private update(change: Partial<DraftRecord>): void {
    if (this.isFinished) return;
    this.record = { ...this.record, ...change };
    void this.keep();
    this.wake();
  }

  private async keep(): Promise<void> {
    if (this.record.revision > 0 || this.record.intent === "send") await this.world.keep(this.record, this.files);
  }

  private announce(): void {
    this.changes.set(this.changes.value + 1);
  }

  private wake(): void {
    this.work ??= Promise.resolve().then(() => this.run());
    if (!this.isUploading) void this.uploadAll();
    this.announce();
  }

  private unstored(): Attachment[] {
    return usedAttachments(this.content).filter(({ blobId }) => !blobId);
  }

  private hasFailed({ key }: Attachment): boolean {
    return "error" in (this.uploads.get(key) ?? {});
  }

  /** One at a time, and beside the loop, so that a large file does not keep the text from being saved. */
  private async uploadAll(): Promise<void> {
    this.isUploading = true;
    for (let attempt = 0; !this.isFinished;) {
      const next = this.unstored().find((one) => !this.hasFailed(one));
      if (!next) break;
      const upload = { share: 0, abort: new AbortController() };
      this.uploads.set(next.key, upload);
      try {
        await this.upload(next, upload);
        attempt = 0;
      } catch (error) {
        if (upload.abort.signal.aborted) continue;
        if (isTransient(error)) await this.world.pause(error, attempt++);
        else this.uploads.set(next.key, { error });
      }
      this.wake();
    }
    this.isUploading = false;
  }

  private async upload(attachment: Attachment, upload: { share: number; abort: AbortController }): Promise<void> {
    const { key } = attachment;
    const onProgress = (share: number) => {
      upload.share = share;
      this.announce();
    };
    const blobId = await this.world.server.upload(attachment, this.files.get(key), onProgress, upload.abort.signal);
    this.uploads.delete(key);
    this.amend({ attachments: this.withBlobIds(new Map([[key, blobId]])) });
    this.isSaveDue = this.isUnsaved;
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
    const awaited = intent === "edit" || intent === "discard" || isUntouched ? [] : this.unstored();
    if (awaited.some((one) => this.hasFailed(one))) return () => Promise.reject(new JmapError("attachmentFailed"));
    const isFinalDue = sending && !sending.emailId && awaited.length === 0;
    if (isFinalDue || (this.isUnsaved && (this.isSaveDue || intent !== "edit"))) return () => this.save(isFinalDue);
    if (mayHaveStrays || obsoleteIds.length > 0) return () => this.destroyOlder();
    if (intent === "edit" || awaited.length > 0) return undefined;
    if (sending) return () => this.submit(sending);
    return intent === "discard" ? () => this.trash() : () => this.finish();
  }

  /** Gives the draft back to its user. */
  private fail(error: unknown): void {
    const { intent } = this.record;
    if (this.failure?.of !== "send")
      this.failure = { of: intent === "send" || intent === "discard" ? intent : "save", error };
    this.isSaveDue = intent === "send" && this.isUnsaved;
    this.update({ intent: "edit", sending: undefined });
  }

  /** An Email cannot change, so this creates another. The older one has the attachments, and stays until then. */
  private async save(isFinal = false): Promise<void> {
    const { content, revision, sending, mayHaveStrays } = this.record;
    this.update({ mayHaveStrays: true });
    const created = await this.world.server
      .create(content, new Date(sending?.at ?? Date.now()))
      .catch((error: unknown) => this.recoverFromRefusal(error, mayHaveStrays));
    if (!created) return;
    const { emailId, obsoleteIds } = this.record;
    if (this.failure?.of === "save") this.failure = undefined;
    this.isSaveDue &&= this.record.revision !== revision && this.cancelInterval === undefined;
    this.update({
      content: { ...this.content, attachments: this.withBlobIds(created.blobIds) },
      emailId: created.id,
      savedRevision: revision,
      obsoleteIds: [...obsoleteIds, ...created.twinIds, ...(emailId ? [emailId] : [])],
      mayHaveStrays,
      ...(isFinal && sending && sending === this.record.sending && { sending: { ...sending, emailId: created.id } }),
    });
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
    for (const upload of this.uploads.values()) if ("abort" in upload) upload.abort.abort();
    this.cancelPause?.();
    this.cancelInterval?.();
    await this.world.forget(this.record);
  }
}
