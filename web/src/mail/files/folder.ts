// A folder on the server, as an import and an export see it.
import { call, JmapError, jmapSession, OBJECTS_MAX, patiently, refusalOf, Batch, uploadUrl } from "../jmap/client";
import type { Id, IdSet } from "../jmap/types";
import { fetchPart } from "../read/downloads";
import { post } from "../write/draft_server";
import { binaryOf, fromBinary } from "./binary";
import type { Mail } from "./mbox";

export interface Stored {
  id: Id;
  blobId: Id;
  keywords: IdSet;
  receivedAt: string;
  subject: string | null;
  "header:Message-ID"?: string | null;
}

export interface MailFolder {
  readonly messageBytesMax: number;
  /** The oldest is first. `onMissing` gets each message that is damaged, or has been deleted meanwhile. */
  list(onMissing?: (id: Id) => void): Promise<Stored[]>;
  read(blobId: Id): Promise<string>;
  /** Makes one attempt, and gives each message's refusal, if it has one. */
  add(mails: Mail[]): Promise<(JmapError | undefined)[]>;
}

declare module "../jmap/types" {
  interface Methods {
    "Email/import": [{ accountId: Id; emails: Record<string, object> }, SetResult<Email>];
  }
}

/** The list and push need connections too. */
export const TRANSFERS_AT_ONCE = 3;
const PROPERTIES = ["blobId", "keywords", "receivedAt", "subject", "header:Message-ID"];
const IDS_PER_QUERY = 10 * OBJECTS_MAX;

export const groupsOf = <T>(all: T[], size: number) =>
  Array.from({ length: Math.ceil(all.length / size) }, (_, index) => all.slice(index * size, (index + 1) * size));

export class JmapFolder implements MailFolder {
  readonly messageBytesMax = Number(jmapSession.value?.capabilities["urn:ietf:params:jmap:core"]?.maxSizeUpload);

  constructor(
    private readonly accountId: Id,
    private readonly mailboxId: Id,
    private readonly signal: AbortSignal,
  ) {}

  async list(onMissing?: (id: Id) => void): Promise<Stored[]> {
    const { accountId, signal } = this;
    const stored: Stored[] = [];
    for (const ids of groupsOf(await this.ids(), OBJECTS_MAX)) {
      const { list, notFound } = await call("Email/get", { accountId, ids, properties: PROPERTIES }, signal);
      stored.push(...list);
      for (const id of notFound) onMissing?.(id);
    }
    return stored;
  }

  async read(blobId: Id): Promise<string> {
    return binaryOf(await fetchPart(this.accountId, blobId, this.signal));
  }

  async add(mails: Mail[]): Promise<(JmapError | undefined)[]> {
    const { accountId } = this;
    const uploads: (Id | JmapError)[] = [];
    for (const some of groupsOf(mails, TRANSFERS_AT_ONCE))
      uploads.push(...(await Promise.all(some.map((mail) => this.upload(mail)))));
    this.signal.throwIfAborted();
    const emails: Record<string, object> = {};
    for (const [index, { keywords, receivedAt }] of mails.entries()) {
      const blobId = uploads[index];
      if (typeof blobId === "string")
        emails[index] = { blobId, mailboxIds: { [this.mailboxId]: true }, keywords, receivedAt };
    }
    const batch = new Batch();
    const imported = batch.add("Email/import", { accountId, emails });
    // Cancelling does not end this request, so that the counts stay true.
    await batch.send();
    if (imported.error) throw imported.error;
    return uploads.map((upload, index) => (upload instanceof JmapError ? upload : refusalOf(imported, String(index))));
  }

  private upload({ text }: Mail): Promise<Id | JmapError> {
    const { signal } = this;
    const content = new Blob([fromBinary(text.replaceAll("\n", "\r\n"))]);
    if (content.size > this.messageBytesMax) return Promise.resolve(new JmapError("tooLarge"));
    const attempt = () => (signal.throwIfAborted(), post(uploadUrl(this.accountId), content, () => undefined, signal));
    return patiently(attempt, signal).catch((error: unknown) => {
      if (error instanceof JmapError) return error;
      throw error;
    });
  }

  /** Each page begins after the last one's end, because a position would shift while the folder changes. */
  private async ids(): Promise<Id[]> {
    const sort = [{ property: "receivedAt", isAscending: true }];
    const query = { accountId: this.accountId, filter: { inMailbox: this.mailboxId }, sort, limit: IDS_PER_QUERY };
    for (let ids: Id[] = []; ;) {
      const start = { anchor: ids.at(-1), anchorOffset: ids.length > 0 ? 1 : 0 };
      const page = await call("Email/query", { ...query, ...start }, this.signal);
      ids = ids.concat(page.ids);
      if (page.ids.length < IDS_PER_QUERY) return ids;
    }
  }
}
