// Brings the messages of files into a folder. One that the folder has is not stored again, so it can be repeated.
import { isTransient, JmapError, pauseAfter } from "../jmap/client";
import type { Id } from "../jmap/types";
import { fromBinary, toBinary } from "./binary";
import type { MailFolder } from "./folder";
import type { Job } from "./job";
import { fieldsOf, type Mail, readMail, withLf, withoutState } from "./mbox";
import { findMessages } from "./sources";

const GROUP_MESSAGES_MAX = 30;
const GROUP_BYTES = 4 << 20;
/** With their pauses, they outlast a failover. */
const ATTEMPTS_MAX = 10;
const SUBJECT_CHARACTERS_MAX = 80;

interface Waiting {
  name: string;
  mail: Mail;
  digest: string;
}

/** What a file and the server may differ in is left out. */
async function digestOf(text: string): Promise<string> {
  const essence = withoutState(withLf(text)).replace(/^>?From (?! *:).*\n/, "");
  return toBinary(new Uint8Array(await crypto.subtle.digest("SHA-256", fromBinary(essence.trimEnd()))));
}

const keyOf = (messageId?: string | null) => (messageId ?? "").replace(/[^!-~]/g, "");

/** What the folder has. Different messages may share a Message-ID or have none, so it only tells which to compare. */
class Contents {
  readonly digests = new Set<string>();
  private unread = new Map<string, Id[]>();

  constructor(private readonly folder: MailFolder) {}

  async load(): Promise<void> {
    this.unread = new Map();
    for (const { blobId, "header:Message-ID": messageId } of await this.folder.list()) {
      const key = keyOf(messageId);
      const namesakes = this.unread.get(key) ?? [];
      this.unread.set(key, namesakes);
      namesakes.push(blobId);
    }
  }

  async has({ mail, digest }: Waiting): Promise<boolean> {
    const namesakes = this.unread.get(keyOf(fieldsOf(mail.text, "Message-ID").at(-1))) ?? [];
    for (let blobId; !this.digests.has(digest) && (blobId = namesakes.shift());) {
      const text = await this.folder.read(blobId).catch((error: unknown) => {
        if (!(error instanceof JmapError)) throw error;
        return ""; // It is gone or damaged, so the file's copy is wanted.
      });
      this.digests.add(await digestOf(text));
    }
    return this.digests.has(digest);
  }
}

/** An encoded subject is left out, since it would tell the user nothing. */
function nameOf(file: string, number: number, text: string): string {
  const [raw = ""] = fieldsOf(text, "Subject");
  const subject = raw.includes("=?") ? "" : new TextDecoder().decode(fromBinary(raw)).slice(0, SUBJECT_CHARACTERS_MAX);
  return `${file} #${number}${subject && ` (${subject})`}`;
}

const mayHaveBeenStored = (error: unknown) =>
  isTransient(error) || (error instanceof JmapError && error.type === "serverPartialFail");

/** Throws if the mailbox is full. */
async function store(group: Waiting[], folder: MailFolder, contents: Contents, job: Job): Promise<void> {
  for (let attempt = 0, waiting = group; waiting.length > 0; attempt++) {
    const refusals = await folder.add(waiting.map(({ mail }) => mail)).catch((error: unknown) => {
      if (!mayHaveBeenStored(error)) throw error;
      return waiting.map(() => error as JmapError);
    });
    job.doneCount += refusals.filter((refusal) => !refusal).length;
    for (const [index, { name }] of waiting.entries()) {
      const refusal = refusals[index];
      if (refusal && refusal.type !== "overQuota" && !mayHaveBeenStored(refusal)) job.omit(name, refusal);
    }
    const full = refusals.find((refusal) => refusal?.type === "overQuota");
    if (full) throw full;
    const unsure = waiting.filter((_, index) => mayHaveBeenStored(refusals[index]));
    const failure = refusals.find(mayHaveBeenStored);
    if (!failure) return;
    if (attempt === ATTEMPTS_MAX) throw failure;
    await pauseAfter(failure, attempt);
    job.signal.throwIfAborted();
    await contents.load();
    for (const { digest } of unsure) contents.digests.delete(digest);
    waiting = [];
    for (const one of unsure) {
      if (await contents.has(one)) job.doneCount++;
      else waiting.push(one);
    }
    for (const { digest } of unsure) contents.digests.add(digest);
  }
}

export async function importFiles(files: File[], folder: MailFolder, job: Job): Promise<void> {
  const contents = new Contents(folder);
  await contents.load();
  const totalBytes = files.reduce((sum, { size }) => sum + size, 1);
  const group: Waiting[] = [];
  let [readBytes, number, lastFile] = [0, 0, ""];
  for await (const found of findMessages(files, folder.messageBytesMax, job.signal)) {
    job.signal.throwIfAborted();
    job.advance(Math.min((readBytes += found.bytes) / totalBytes, 1));
    number = found.name === lastFile ? number + 1 : 1;
    lastFile = found.name;
    if ("problem" in found) {
      job.omit(found.name, found.problem);
      continue;
    }
    const { entry } = found;
    const name = entry.fromLine ? nameOf(found.name, number, entry.text) : found.name;
    const mail = readMail(entry);
    if (!mail) job.omit(name, "no_mail");
    else if (mail.isHidden) job.deletedCount++;
    else if (entry.isTooLarge) job.omit(name, new JmapError("tooLarge"));
    else {
      const one = { name, mail, digest: await digestOf(mail.text) };
      if (await contents.has(one)) job.presentCount++;
      else group.push(one);
      contents.digests.add(one.digest);
    }
    const bytes = group.reduce((sum, one) => sum + one.mail.text.length, 0);
    if (group.length >= GROUP_MESSAGES_MAX || bytes >= GROUP_BYTES) await store(group.splice(0), folder, contents, job);
  }
  await store(group, folder, contents, job);
}
