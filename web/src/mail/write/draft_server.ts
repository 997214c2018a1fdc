// A draft's steps as JMAP requests.
import { sessionEvents } from "../../core/api";
import { Batch, callOnce, JmapError, loginHeaders, uploadUrl } from "../jmap/client";
import type { Id, Patch } from "../jmap/types";
import type { MailAccount } from "../store/account";
import { findAccount } from "../store/accounts";
import { distinct } from "./addresses";
import { type DraftServer, Refusal, type Version } from "./draft";
import type { Sending } from "./draft_record";
import { emailOf, newBlobIds, recipientsOf } from "./message";
import type { Attachment, Content } from "./types";

/** A node that has died without closing its connections never answers. */
const STALL_MILLISECONDS = 45_000;
/** A version whose response was lost is among the newest. */
const SEARCHED_DRAFTS_MAX = 100;
const SEARCHED_TWINS_MAX = 10;
const STATE_PROPERTIES = ["keywords", "mailboxIds"];

function uploadError(status: number, detail?: string): JmapError {
  if (status === 401) sessionEvents.dispatchEvent(new Event("ended"));
  const type = { 0: "network", 401: "unauthorized", 413: "tooLarge", 429: "serverUnavailable" }[status];
  return new JmapError(type ?? (status >= 500 ? "network" : "refused"), detail);
}

/** Not by fetch(), which tells no progress. */
export function post(url: string, file: Blob, onProgress: (share: number) => void, signal: AbortSignal): Promise<Id> {
  return new Promise((resolve, reject) => {
    const request = new XMLHttpRequest();
    const abort = () => request.abort();
    let watchdog = setTimeout(abort, STALL_MILLISECONDS);
    signal.addEventListener("abort", abort);
    request.upload.onprogress = ({ loaded, total }) => {
      clearTimeout(watchdog);
      watchdog = setTimeout(abort, STALL_MILLISECONDS);
      onProgress(loaded / Math.max(total, 1));
    };
    request.onloadend = () => {
      clearTimeout(watchdog);
      const { blobId, detail } = (request.response ?? {}) as { blobId?: Id; detail?: string };
      if (blobId) resolve(blobId);
      else reject(uploadError(request.status, detail));
    };
    request.open("POST", url);
    request.responseType = "json";
    for (const [name, value] of Object.entries(loginHeaders())) request.setRequestHeader(name, value);
    request.setRequestHeader("Content-Type", "application/octet-stream");
    request.send(file);
  });
}

function holdOf({ at, undoSeconds }: Sending): Record<string, string> | null {
  if (at && at > Date.now()) return { HOLDUNTIL: new Date(at).toISOString().replace(/\.\d+/, "") };
  return undoSeconds > 0 ? { HOLDFOR: String(undoSeconds) } : null;
}

export async function filing(account: MailAccount, role: "drafts" | "sent" | "trash"): Promise<Patch> {
  return { mailboxIds: { [await account.ensureRole(role)]: true }, "keywords/$draft": role !== "sent" || null };
}

export class JmapDraftServer implements DraftServer {
  private filedId?: Id;

  constructor(private readonly accountId: Id) {}

  async upload(
    { origin }: Attachment,
    file: Blob | undefined,
    onProgress: (share: number) => void,
    signal: AbortSignal,
  ): Promise<Id> {
    const accountId = this.account.id;
    if (file) {
      // A file that has changed on its disk fails like a broken connection, and would be tried for ever.
      await file
        .slice(0, 1)
        .arrayBuffer()
        .catch(() => Promise.reject(new JmapError("fileUnreadable")));
      return post(uploadUrl(accountId), file, onProgress, signal);
    }
    if (!origin) throw new JmapError("blobNotFound");
    const { copied } = await callOnce("Blob/copy", {
      fromAccountId: origin.accountId,
      accountId,
      blobIds: [origin.blobId],
    });
    return copied?.[origin.blobId] ?? Promise.reject(new JmapError("blobNotFound"));
  }

  async create(content: Content, date: Date, olderId?: Id): Promise<Version> {
    const { account, accountId } = this;
    const inMailbox = await account.ensureRole("drafts");
    const batch = new Batch();
    const older = olderId && batch.add("Email/get", { accountId, ids: [olderId], properties: STATE_PROPERTIES });
    const set = batch.add("Email/set", { accountId, create: { draft: emailOf(content, inMailbox, date) } });
    const query = batch.add("Email/query", { accountId, filter: { inMailbox }, limit: SEARCHED_TWINS_MAX });
    const get = batch.add("Email/get", { accountId, "#ids": query.ref("/ids"), properties: ["messageId", "sentAt"] });
    await batch.send();
    const { created, notCreated, newState: state } = set.result;
    if (!created?.draft) throw new Refusal(notCreated?.draft ?? { type: "serverFail" });
    const { id, attachments } = created.draft;
    const versions = (get.resultIfAny?.list ?? []).filter((one) => one.messageId?.[0] === content.messageId);
    const sentAt = versions.find((one) => one.id === id)?.sentAt;
    const twinIds = versions.filter((one) => one.id !== id && one.sentAt === sentAt).map((one) => one.id);
    const isOlderGone = !!older && older.resultIfAny?.list.some((one) => account.isDraft(one)) === false;
    return { id, state, blobIds: newBlobIds(content, attachments ?? []), twinIds, isOlderGone };
  }

  async versionsOf(messageId: string): Promise<Id[]> {
    const { account, accountId } = this;
    const batch = new Batch();
    const filter = { inMailbox: await account.ensureRole("drafts") };
    const query = batch.add("Email/query", { accountId, filter, limit: SEARCHED_DRAFTS_MAX });
    const get = batch.add("Email/get", { accountId, "#ids": query.ref("/ids"), properties: ["messageId"] });
    await batch.send();
    batch.checkAvailable();
    return get.result.list.filter((one) => one.messageId?.[0] === messageId).map(({ id }) => id);
  }

  async destroy(ids: Id[]): Promise<void> {
    if (ids.length === 0) return;
    const { account, accountId } = this;
    await account.ensureRole("drafts"); // A draft may be known only by its folder.
    const { list } = await callOnce("Email/get", { accountId, ids, properties: STATE_PROPERTIES });
    const destroy = list.filter((one) => account.isDraft(one)).map(({ id }) => id);
    const { notDestroyed } = await callOnce("Email/set", { accountId, destroy });
    const refusal = Object.values(notDestroyed ?? {}).find(({ type }) => type !== "notFound");
    if (refusal) throw new Refusal(refusal);
  }

  async trash(id: Id): Promise<void> {
    await this.update(this.account, id, await filing(this.account, "trash"));
  }

  submissions() {
    return callOnce("EmailSubmission/get", {
      accountId: this.accountId,
      ids: null,
      properties: ["emailId", "undoStatus"],
    });
  }

  async submit(content: Content, sending: Sending, state: string): Promise<Id> {
    const envelope = {
      mailFrom: { email: content.hasNoSender ? "" : content.from.email, parameters: holdOf(sending) },
      rcptTo: distinct(recipientsOf(content)).map(({ email }) => ({ email })),
    };
    const onSuccessUpdateEmail = { "#mail": await filing(this.account, "sent") };
    const batch = new Batch();
    const set = batch.add("EmailSubmission/set", {
      accountId: this.account.id,
      ifInState: state,
      create: { mail: { identityId: content.identityId, emailId: sending.emailId, envelope } },
      onSuccessUpdateEmail,
    });
    await batch.send();
    const { created, notCreated } = set.result;
    // The identity has gone with the right to its address.
    if (notCreated?.mail?.properties?.includes("identityId")) throw new Refusal({ type: "forbiddenFrom" });
    if (!created?.mail) throw new Refusal(notCreated?.mail ?? { type: "serverFail" });
    const filed = batch.responses[1]?.[1] as { updated?: object | null } | undefined;
    this.filedId = Object.keys(filed?.updated ?? {})[0];
    return created.mail.id;
  }

  async fileAsSent(id: Id, { answers }: Content): Promise<void> {
    if (id !== this.filedId) await this.update(this.account, id, await filing(this.account, "sent"));
    const source = answers && findAccount(answers.accountId);
    if (source) await this.update(source, answers.emailId, { [`keywords/${answers.keyword}`]: true });
  }

  private get account(): MailAccount {
    const account = findAccount(this.accountId);
    if (!account) throw new JmapError("accountNotFound");
    return account;
  }

  private async update(account: MailAccount, id: Id, patch: Patch): Promise<void> {
    const { notUpdated } = await callOnce("Email/set", { accountId: account.id, update: { [id]: patch } });
    const refusal = notUpdated?.[id];
    if (refusal && refusal.type !== "notFound") throw new Refusal(refusal);
    account.sync();
  }
}
