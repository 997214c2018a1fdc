// The bodies of one account's Emails. They never change, so they are fetched beside the account's other requests.
import { Batch, OBJECTS_MAX } from "../jmap/client";
import type { BodyArguments, Email, EmailBody, Id } from "../jmap/types";
import { announceChange } from "./revision";

const PROPERTIES: (keyof EmailBody)[] = [
  "blobId",
  "size",
  "messageId",
  "inReplyTo",
  "references",
  "sender",
  "cc",
  "bcc",
  "replyTo",
  "sentAt",
  "textBody",
  "htmlBody",
  "attachments",
  "bodyValues",
  "header:List-Unsubscribe:asURLs",
  "header:List-Post:asURLs",
  "header:List-Id:asText",
  "header:X-Original-To:asText:all",
  "header:Importance",
  "header:X-Priority",
  "header:Disposition-Notification-To:asAddresses",
];
const PART_PROPERTIES = [
  "partId",
  "blobId",
  "size",
  "name",
  "type",
  "charset",
  "disposition",
  "cid",
  "location",
  "header:Content-Type",
];

/** What is asked of the parts of a message that is to be shown. */
export const BODY_ARGUMENTS: BodyArguments = {
  bodyProperties: PART_PROPERTIES,
  fetchTextBodyValues: true,
  fetchHTMLBodyValues: true,
  maxBodyValueBytes: 2_000_000,
};

/** So that a response stays below the server's limit. */
const BODIES_PER_REQUEST = 12;
export const CACHED_CHARACTERS_MAX = 16_000_000;

const weightOf = (body: EmailBody) =>
  Object.values(body.bodyValues).reduce((sum, { value }) => sum + value.length, 20_000);

/** Those that a conversation shows when it is opened: the last, and the first unread ones. */
export function firstShown(emails: Email[]): Id[] {
  const unread = emails.filter(({ keywords }) => !keywords.$seen).slice(0, 3);
  return [...new Set([...unread, ...emails.slice(-1)].map(({ id }) => id))];
}

export class Bodies {
  /** The least recently used is first. */
  private readonly cached = new Map<Id, EmailBody>();
  private readonly loading = new Map<Id, Promise<void>>();
  private weight = 0;

  constructor(
    private readonly accountId: Id,
    private readonly isPinned: (id: Id) => boolean,
  ) {}

  get(id: Id): EmailBody | undefined {
    const body = this.cached.get(id);
    if (body && this.cached.delete(id)) this.cached.set(id, body);
    return body;
  }

  /** Afterwards `get` gives each of them that exists. */
  async load(ids: Id[]): Promise<void> {
    const missing = ids.filter((id) => !this.get(id) && !this.loading.has(id)).slice(0, OBJECTS_MAX);
    let turn = Promise.resolve();
    for (let at = 0; at < missing.length; at += BODIES_PER_REQUEST) {
      const some = missing.slice(at, at + BODIES_PER_REQUEST);
      turn = turn.then(() => this.fetch(some)).finally(() => some.forEach((id) => this.loading.delete(id)));
      for (const id of some) this.loading.set(id, turn);
    }
    await Promise.all(ids.flatMap((id) => this.loading.get(id) ?? []));
  }

  /** A failure shows when the Email is opened, and its body is asked for again. */
  prefetch(ids: Id[]): void {
    this.load(ids).catch(() => undefined);
  }

  private async fetch(ids: Id[]): Promise<void> {
    const { accountId } = this;
    const batch = new Batch();
    const get = batch.add("Email/get", {
      accountId,
      ids,
      properties: PROPERTIES,
      ...BODY_ARGUMENTS,
    });
    const explanations = batch.add("Explanation/get", { accountId, ids });
    await batch.sendPatiently();
    for (const body of get.result.list) {
      const explanation = explanations.resultIfAny?.list.find(({ id }) => id === body.id);
      this.cached.set(body.id, { ...body, explanation });
      this.weight += weightOf(body);
    }
    this.evict(ids);
    announceChange();
  }

  private evict(newest: Id[]): void {
    for (const [id, body] of this.cached) {
      if (this.weight <= CACHED_CHARACTERS_MAX) return;
      if (newest.includes(id) || this.isPinned(id)) continue;
      this.cached.delete(id);
      this.weight -= weightOf(body);
    }
  }
}
