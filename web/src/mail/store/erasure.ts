// Deleting for good. An Email keeps its id when it is moved, so another client may have rescued one that this page
// still sees in Trash. The server is therefore asked first, and destroys only if nothing has changed since its answer.
import { type Batch, refusalOf } from "../jmap/client";
import type { EmailState, GetResult, Id, Patch } from "../jmap/types";
import { erasingFrom, patchBetween } from "./changes";
import type { Carrier, Outcomes } from "./edits";
import { STATE_PROPERTIES } from "./email_cache";

export class Erasure implements Carrier {
  /** It counts only for the next request. */
  private seen?: GetResult<EmailState>;

  constructor(
    private readonly accountId: Id,
    private readonly mailboxId: Id,
  ) {}

  addTo(batch: Batch, ids: Id[]): () => Outcomes {
    const { accountId, seen } = this;
    this.seen = undefined;
    if (!seen) {
      const get = batch.add("Email/get", { accountId, ids, properties: STATE_PROPERTIES });
      return () => {
        this.seen = get.result;
        return new Map();
      };
    }
    const update: Record<Id, Patch> = {};
    const destroy: Id[] = [];
    for (const email of seen.list.filter(({ mailboxIds }) => mailboxIds[this.mailboxId])) {
      const rest = erasingFrom(this.mailboxId)(email);
      if (rest) update[email.id] = patchBetween(email, rest);
      else destroy.push(email.id);
    }
    const set = batch.add("Email/set", { accountId, ifInState: seen.state, update, destroy });
    return () => new Map(ids.map((id) => [id, refusalOf(set, id)]));
  }
}
