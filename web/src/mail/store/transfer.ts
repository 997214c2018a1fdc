// Moving Emails to another account, where they get new ids. An original is destroyed only by the request that has
// copied it, or by the one after a response that showed its copy. So a failure can leave two, but never none.
//
// Email/copy cannot simply be repeated. It names the state of the other account, so a repetition by the browser fails.
// After any failure, the copies that were made all the same are looked for among the Emails that are new there.
import { type Batch, isTransient, JmapError, OBJECTS_MAX, refusalOf } from "../jmap/client";
import type { Email, EmailBody, EmailState, Id } from "../jmap/types";
import type { MailAccount } from "./account";
import { isSnoozed } from "./changes";
import { type Carrier, type Edit, mayPass, type Outcomes, type Targets } from "./edits";
import { STATE_PROPERTIES } from "./email_cache";

type Place = Pick<EmailState, "mailboxIds" | "snoozed">;
type Original = Email & EmailBody;

interface Plan {
  fromState: string;
  toState: string;
  steps: { original: Original; copy?: EmailState }[];
}

declare module "../jmap/types" {
  interface Methods {
    "Email/copy": [SetArguments & { fromAccountId: Id; onSuccessDestroyOriginal: boolean }, SetResult<EmailState>];
  }
}

/** With these, a request ends long before its timeout. */
const EMAILS_AT_ONCE = 50;
const BYTES_AT_ONCE = 20_000_000;

const LIKENESS = ["messageId", "receivedAt", "size", "subject", "preview"] as const;
const PROPERTIES = [...STATE_PROPERTIES, ...LIKENESS];

const likenessOf = (email: Original) => JSON.stringify(LIKENESS.map((name) => email[name]));

/** No two of them are alike, so a copy can only be that of one. */
function firstFew(emails: Original[]): Original[] {
  let bytes = 0;
  const distinct = [...new Map(emails.map((email) => [likenessOf(email), email])).values()];
  return distinct.filter(({ size }, index) => (bytes += size) <= BYTES_AT_ONCE || index === 0);
}

class Transfer implements Carrier {
  /** By the ids of the copies. */
  readonly moved = new Map<Id, { original: Place; copy: EmailState }>();
  /** The originals that may have been copied, and the other account's state before that. */
  private tried = new Map<Id, Original>();
  private sinceState = "";
  /** It counts only for the next request. */
  private plan?: Plan;

  constructor(
    private readonly fromId: Id,
    private readonly to: MailAccount,
    private readonly placeFor: (id: Id) => Place | undefined,
  ) {}

  isUnderWay(id: Id): boolean {
    return this.tried.has(id);
  }

  addTo(batch: Batch, ids: Id[]): () => Outcomes {
    const { plan } = this;
    this.plan = undefined;
    this.tried = new Map([...this.tried].filter(([id]) => ids.includes(id)));
    const steps = plan?.steps.filter(({ original }) => ids.includes(original.id)) ?? [];
    if (!plan || steps.length === 0) return this.addLook(batch, ids);
    const isCopied = steps.some(({ copy }) => copy);
    return isCopied ? this.addRemoval(batch, { ...plan, steps }) : this.addMove(batch, { ...plan, steps });
  }

  private addLook(batch: Batch, waiting: Id[]): () => Outcomes {
    const ids = this.tried.size > 0 ? [...this.tried.keys()] : waiting.slice(0, EMAILS_AT_ONCE);
    const originals = batch.add("Email/get", { accountId: this.fromId, ids, properties: PROPERTIES });
    const target = batch.add("Email/get", { accountId: this.to.id, ids: [], properties: ["id"] });
    const findCopies = this.tried.size > 0 ? this.addSearch(batch) : undefined;
    return () => {
      const copies = findCopies?.();
      const copyOf = (original: Original) => copies?.get(likenessOf(original));
      const { list, notFound, state } = originals.result;
      // Without a Message-ID, a likeness is not enough to destroy the original.
      const steps = firstFew(list).map((one) => ({ original: one, copy: one.messageId ? copyOf(one) : undefined }));
      this.plan = { fromState: state, toState: target.result.state, steps };
      const outcomeOf = (original?: Original) => {
        const copy = original && copyOf(original);
        return copy ? this.finish(original, copy) : new JmapError("notFound");
      };
      return new Map(notFound.map((id) => [id, outcomeOf(this.tried.get(id))]));
    };
  }

  /** For the new Emails of the other account. If it cannot tell them, all is copied again. */
  private addSearch(batch: Batch): () => Map<string, EmailState> {
    const accountId = this.to.id;
    const changes = batch.add("Email/changes", { accountId, sinceState: this.sinceState, maxChanges: OBJECTS_MAX });
    const created = batch.add("Email/get", { accountId, "#ids": changes.ref("/created"), properties: PROPERTIES });
    return () => {
      const outage = [changes.error, created.error].find(isTransient);
      if (outage) throw outage;
      return new Map(created.resultIfAny?.list.map((email) => [likenessOf(email), email]));
    };
  }

  private addMove(batch: Batch, { toState, steps }: Plan): () => Outcomes {
    if (this.tried.size === 0) this.sinceState = toState;
    for (const { original } of steps) this.tried.set(original.id, original);
    const copying = batch.add("Email/copy", {
      fromAccountId: this.fromId,
      accountId: this.to.id,
      ifInState: toState,
      create: Object.fromEntries(steps.map(({ original: { id } }) => [id, { id, ...this.placeFor(id) }])),
      onSuccessDestroyOriginal: true,
    });
    const outcomeOf = (original: Original) => {
      const created = copying.result.created?.[original.id];
      if (!created) return refusalOf(copying, original.id) ?? new JmapError("serverFail");
      const copy = { ...original, ...this.placeFor(original.id), ...created };
      return this.finish(original, copy, refusalOf(copying.implied("Email/set"), original.id));
    };
    return () => new Map(steps.map(({ original }) => [original.id, outcomeOf(original)]));
  }

  private addRemoval(batch: Batch, { fromState, steps }: Plan): () => Outcomes {
    const copied = steps.flatMap(({ original, copy }) => (copy ? { id: original.id, original, copy } : []));
    const destroy = copied.map(({ id }) => id);
    const set = batch.add("Email/set", { accountId: this.fromId, ifInState: fromState, destroy });
    return () => new Map(copied.map(({ id, original, copy }) => [id, this.finish(original, copy, refusalOf(set, id))]));
  }

  /** `refusal` is that of destroying the original. The copy then stays too. */
  private finish(original: Original, copy: EmailState, refusal?: JmapError): JmapError | undefined {
    if (refusal && refusal.type !== "notFound") return mayPass(refusal) ? refusal : new JmapError("onlyCopied");
    const snoozed = isSnoozed(original) ? original.snoozed : undefined;
    this.moved.set(copy.id, { original: { mailboxIds: original.mailboxIds, snoozed }, copy });
    this.to.sync();
    return undefined;
  }
}

const vanishing = () => null;

export interface Move {
  from: MailAccount;
  to: MailAccount;
  mailboxId: Id;
}

/** The Emails leave all their mailboxes. An undo moves the copies back into those. */
export function transfer({ from, to, mailboxId }: Move, emails: Targets, onFailure: Edit["onFailure"]) {
  const forth = new Transfer(from.id, to, () => ({ mailboxIds: { [mailboxId]: true } }));
  const edit = from.edits.add(emails, vanishing, onFailure, forth);
  const copies = () => [...forth.moved.values()].map(({ copy }) => copy);
  const undo = (onUndoFailure: Edit["onFailure"]) => {
    from.edits.cancel(edit);
    const back = new Transfer(to.id, from, (id) => forth.moved.get(id)?.original);
    const loadAll = () => from.edits.finished(edit).then(copies);
    to.edits.add({ known: copies(), loadAll }, vanishing, onUndoFailure, back);
  };
  return { edit, undo };
}
