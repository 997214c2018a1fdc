import assert from "node:assert/strict";
import { test } from "node:test";
import { JmapError } from "../jmap/client";
import type { Id } from "../jmap/types";
import {
  Draft,
  type DraftServer,
  Refusal,
  RESUME_MILLISECONDS_MAX,
  SAVE_INTERVAL_MILLISECONDS,
  SAVE_PAUSE_MILLISECONDS,
  type Surroundings,
} from "./draft";
import { type DraftRecord, isSafe, isSettled, newRecord } from "./draft_record";
import type { Content, EmailSubmission } from "./types";

/** "late" is a request that arrives after its client has given up, just before the next submission. */
type Fault = "request" | "response" | "late" | "tab";

const settle = () => new Promise((resolve) => setTimeout(resolve));
const never = new Promise<never>(() => undefined);

/** A server whose Emails own their blobs, a browser's storage, and a clock. */
class World {
  readonly emails = new Map<Id, { content: Content; folder: string; blobIds: Id[] }>();
  readonly uploads = new Set<Id>();
  readonly submitted: Pick<EmailSubmission, "id" | "emailId" | "undoStatus">[] = [];
  readonly timers = new Map<() => void, number>();
  kept?: [DraftRecord, Map<string, Blob>];
  /** By the number of the request. */
  faults = new Map<number, Fault>();
  refusals: Partial<Record<keyof DraftServer, string>> = {};
  requestCount = 0;
  draft: Draft;
  private late: (() => unknown)[] = [];
  private idCount = 0;
  private tab = 0;

  /** With `savedBody`, the composer is opened on a draft from the server. */
  constructor(savedBody?: string) {
    const content = { subject: "", body: savedBody ?? "", attachments: [], messageId: "m" } as unknown as Content;
    const emailId = savedBody && this.create(content).id;
    this.draft = new Draft(newRecord("o", content, emailId), new Map(), this.surroundings());
  }

  /** The old tab gets no further. */
  reopen(): void {
    this.tab++;
    this.timers.clear();
    if (this.kept) this.draft = new Draft(...this.kept, this.surroundings());
  }

  async elapse(milliseconds: number): Promise<void> {
    for (const [run, after] of [...this.timers]) if (after <= milliseconds && this.timers.delete(run)) run();
    await settle();
  }

  attach(key: string): void {
    this.draft.attach({ key, name: key, type: "a/b", size: 1, isInline: false }, new Blob(["x"]));
  }

  summary(): string[] {
    return [...this.emails.values()].map(
      ({ folder, content, blobIds }) => `${folder} ${content.body} ${blobIds.length}`,
    );
  }

  private async request<T>(tab: number, name: keyof DraftServer, run: () => T): Promise<T> {
    await Promise.resolve();
    if (tab !== this.tab) return never;
    const [fault, type] = [this.faults.get(this.requestCount++), this.refusals[name]];
    if (type) throw new Refusal({ type });
    if (!fault) return run();
    if (fault === "late" && name === "submit") this.late.push(run);
    else if (fault !== "request") attempt(run);
    if (fault !== "tab") throw new JmapError("network");
    this.reopen();
    return never;
  }

  private create(content: Content, olderId?: Id) {
    const stored = content.attachments.filter(({ blobId }) => blobId);
    const known = [...this.uploads, ...[...this.emails.values()].flatMap(({ blobIds }) => blobIds)];
    const notFound = stored.map(({ blobId = "" }) => blobId).filter((id) => !known.includes(id));
    if (notFound.length > 0) throw new Refusal({ type: "blobNotFound", notFound });
    const id = `E${this.idCount++}`;
    const blobIds = new Map(stored.map(({ key }) => [key, id + key]));
    this.emails.set(id, { content, folder: "drafts", blobIds: [...blobIds.values()] });
    return {
      id,
      state: id,
      blobIds,
      twinIds: [],
      isOlderGone: !!olderId && this.emails.get(olderId)?.folder !== "drafts",
    };
  }

  private submit(emailId: Id, state: string): Id {
    for (const run of this.late.splice(0)) attempt(run);
    if (state !== String(this.submitted.length)) throw new JmapError("stateMismatch");
    assert(this.emails.has(emailId));
    this.submitted.push({ id: `S${emailId}`, emailId, undoStatus: "pending" });
    return `S${emailId}`;
  }

  private surroundings(): Surroundings {
    const { tab } = this;
    const ask = <T>(name: keyof DraftServer, run: () => T) => this.request(tab, name, run);
    const move = (id: Id, folder: string) => void Object.assign(this.emails.get(id) ?? {}, { folder });
    const isDraft = (id: Id) => this.emails.get(id)?.folder === "drafts";
    const upload = (id: Id) => this.uploads.add(id) && id;
    const store = (kept: World["kept"]) => Promise.resolve(void (tab === this.tab && (this.kept = kept)));
    return {
      server: {
        upload: () => ask("upload", () => upload(`U${this.idCount++}`)),
        create: (content, _, olderId) => ask("create", () => this.create(content, olderId)),
        versionsOf: () => ask("versionsOf", () => [...this.emails.keys()].filter(isDraft)),
        destroy: (ids) => ask("destroy", () => ids.filter(isDraft).forEach((id) => this.emails.delete(id))),
        trash: (id) => ask("trash", () => move(id, "trash")),
        submissions: () =>
          ask("submissions", () => ({ state: String(this.submitted.length), list: [...this.submitted] })),
        submit: (_, { emailId = "" }, state) => ask("submit", () => this.submit(emailId, state)),
        fileAsSent: (id) => ask("fileAsSent", () => move(id, "sent")),
      },
      keep: (record, files) => store([structuredClone(record), new Map(files)]),
      forget: () => store(undefined),
      pause: () => Promise.resolve(),
      after: (milliseconds, run) => {
        const timer = () => run();
        this.timers.set(timer, milliseconds);
        return () => this.timers.delete(timer);
      },
    };
  }
}

function attempt(run: () => unknown): void {
  try {
    run();
  } catch {
    // Nobody gets the response.
  }
}

test("a change is in the browser at once, and on the server after a pause", async () => {
  const world = new World();
  world.draft.edit({ body: "a" });
  assert.equal(world.kept?.[0].content.body, "a");
  await world.elapse(SAVE_PAUSE_MILLISECONDS - 1);
  assert.deepEqual(world.summary(), []);
  await world.elapse(SAVE_PAUSE_MILLISECONDS);
  assert.deepEqual([world.summary(), isSafe(world.draft.record)], [["drafts a 0"], true]);
  world.draft.edit({ body: "b" });
  const [interval] = [...world.timers].find(([, after]) => after === SAVE_INTERVAL_MILLISECONDS) ?? [];
  world.draft.edit({ body: "c" });
  assert(interval && world.timers.has(interval), "typing does not put off the save for ever");
});

test("an untouched composer leaves nothing", async () => {
  const world = new World();
  world.draft.amend({ body: "signature" });
  world.draft.close();
  await settle();
  assert.deepEqual([world.requestCount, world.kept, world.draft.isFinished], [0, undefined, true]);
});

test("a saved draft that is shown again is still saved", async () => {
  const world = new World();
  world.draft.edit({ body: "a" });
  await world.draft.saveNow();
  world.reopen();
  world.draft.tidy({ body: "<div>a</div>" });
  assert(isSafe(world.draft.record));
});

test("attachments follow their new blob ids, and are uploaded again if those are gone", async () => {
  const world = new World();
  world.attach("f");
  await settle();
  world.uploads.clear();
  for (const body of ["a", "b"]) {
    world.draft.edit({ body });
    await world.draft.saveNow();
  }
  assert.deepEqual([world.summary(), world.uploads.size], [["drafts b 1"], 0]);
  world.emails.clear();
  world.draft.edit({ body: "c" });
  await world.elapse(SAVE_PAUSE_MILLISECONDS);
  assert.deepEqual([world.summary(), world.uploads.size], [["drafts c 1"], 1]);
});

test("a refused save keeps the older version, and the draft stays open", async () => {
  const world = new World();
  world.draft.edit({ body: "a" });
  await world.draft.saveNow();
  world.refusals = { create: "overQuota" };
  world.draft.edit({ body: "b" });
  world.draft.close();
  await settle();
  assert.deepEqual([world.summary(), world.draft.failure?.of, world.draft.isFinished], [["drafts a 0"], "save", false]);
  assert.equal(world.kept?.[0].content.body, "b");
  world.draft.discard();
  await settle();
  assert.deepEqual([world.summary(), world.kept], [["trash a 0"], undefined]);
});

test("a mail is not sent without an attachment that has failed", async () => {
  const world = new World();
  world.refusals = { upload: "tooLarge" };
  world.attach("f");
  world.draft.send(0);
  await settle();
  assert.deepEqual([world.submitted, world.draft.failure?.of], [[], "send"]);
  world.refusals = {};
  world.draft.retryUpload("f");
  world.draft.send(0);
  await settle();
  assert.deepEqual(world.summary(), ["sent  1"]);
});

test("a refused mail comes back, and can be sent when it is corrected", async () => {
  const world = new World();
  world.refusals = { submit: "invalidRecipients" };
  world.draft.send(0);
  await settle();
  assert.deepEqual([world.summary(), world.draft.failure?.of], [["drafts  0"], "send"]);
  world.refusals = {};
  world.draft.edit({ body: "a" });
  world.draft.send(0);
  await settle();
  assert.deepEqual([world.summary(), world.submitted.length], [["sent a 0"], 1]);
});

test("a mail that was stopped or refused is not sent at the next visit", async () => {
  for (const isStopped of [true, false]) {
    const world = new World("a");
    world.refusals = isStopped ? {} : { submit: "rateLimit" };
    world.draft.send(0);
    if (isStopped) world.draft.stopSending();
    await settle();
    world.refusals = {};
    world.reopen();
    await settle();
    assert.deepEqual([world.submitted, world.summary()], [[], ["drafts a 0"]]);
  }
});

test("the version that is submitted stays, also if the draft is amended meanwhile", async () => {
  const world = new World();
  world.draft.send(0);
  const stop = world.draft.changes.listen(() => {
    stop();
    world.draft.amend({ body: "amended" });
  });
  await settle();
  assert.deepEqual([world.summary(), world.draft.failure], [["sent  0"], undefined]);
});

test("a draft that has gone from the server is saved again, and sent only after a warning", async () => {
  const world = new World("a");
  world.emails.clear();
  world.draft.send(0);
  await settle();
  assert.deepEqual([world.summary(), world.draft.hasConflict], [["drafts a 0"], true]);
  world.draft.send(0);
  await settle();
  assert.deepEqual(world.summary(), ["sent a 0"]);
});

test("a draft is not safe while a file, a change or its submission is only in the browser", async () => {
  const world = new World();
  world.refusals = { upload: "tooLarge" };
  world.attach("f");
  await world.draft.saveNow();
  assert.deepEqual([world.summary(), isSafe(world.draft.record)], [["drafts  0"], false]);
  world.draft.detach("f");
  assert(!isSafe(world.draft.record));
  await world.draft.saveNow();
  assert(isSafe(world.draft.record));
  world.draft.changes.listen(() => assert(!isSafe(world.draft.record)));
  world.draft.send(0);
  await settle();
});

test("a mail that was left for long is given back and not sent", async () => {
  const world = new World();
  world.draft.edit({ body: "a" });
  world.draft.send(0);
  const sending = world.kept?.[0].sending;
  assert(sending);
  sending.since -= RESUME_MILLISECONDS_MAX + 1;
  world.reopen();
  await settle();
  assert.deepEqual([world.submitted, world.summary(), world.draft.record.intent], [[], ["drafts a 0"], "edit"]);
});

test("sending again after an unknown outcome finds the first submission", async () => {
  const world = new World();
  world.faults.set(2, "response");
  world.draft.changes.listen(() => world.draft.isWaiting && (world.refusals = { submissions: "refused" }));
  world.draft.send(0);
  await settle();
  assert.deepEqual([world.submitted.length, world.draft.failure?.of], [1, "send"]);
  world.refusals = {};
  world.draft.send(0);
  await settle();
  assert.deepEqual([world.submitted.length, world.draft.isFinished], [1, true]);
});

test("whichever two requests fail in whichever way, the mail is sent once and whole, and no draft remains", async () => {
  const kinds: Fault[] = ["request", "response", "late", "tab"];
  const faults = Array.from({ length: 14 }, (_, at) => kinds.map((kind) => [at, kind] as const)).flat();
  const check = async (...both: (typeof faults)[number][]) => {
    const world = new World();
    world.faults = new Map(both);
    world.attach("f");
    await settle();
    world.draft.edit({ body: "a" });
    await world.elapse(SAVE_PAUSE_MILLISECONDS);
    world.draft.edit({ body: "b" });
    world.draft.send(0);
    await settle();
    assert.deepEqual(
      [world.summary(), world.submitted.length, world.kept],
      [["sent b 1"], 1, undefined],
      both.join(" "),
    );
  };
  await Promise.all(faults.flatMap((one) => faults.filter(([at]) => at > one[0]).map((other) => check(one, other))));
});

test("a draft is not settled while the server has an older version of it", () => {
  const saved = {
    ...newRecord("o", { attachments: [] } as unknown as Content),
    revision: 2,
    savedRevision: 2,
    emailId: "new",
  };
  const records = [saved, { ...saved, obsoleteIds: ["old"] }, { ...saved, mayHaveStrays: true }];
  assert.deepEqual(records.map(isSettled), [true, false, false]);
});
