// The user's changes that the server has not confirmed yet. They lie over the Emails as the server last told them, and
// never alter those. So a change that fails is rolled back by dropping it, whatever others lie above or below it.
import { type Batch, errorOf, isTransient, type JmapError } from "../jmap/client";
import type { EmailState, Id, Patch } from "../jmap/types";
import { type Change, patchBetween, reverted } from "./changes";
import { announceChange } from "./revision";

/** More Emails than are in memory. */
export interface ManyEmails {
  known: EmailState[];
  loadAll: () => Promise<EmailState[]>;
}

export type Targets = EmailState[] | ManyEmails;

interface Step {
  before: EmailState;
  after: EmailState | null;
}

export interface Edit {
  change: Change;
  /** The Emails that are still to be changed, each with a state for the case that it is not in the cache. */
  targets: Map<Id, EmailState>;
  /** Those that the server has changed, or may have. */
  sent: Map<Id, Step>;
  isComplete: boolean;
  failedAttempts: number;
  onFailure: (error: unknown) => void;
}

/** The Emails as the server last told them. */
export interface Confirmed {
  get(id: Id): EmailState | undefined;
  /** Null: it is destroyed. */
  update(id: Id, state: EmailState | null): void;
}

const EMAILS_PER_REQUEST = 500;
/** With the pauses between them, they outlast a failover. */
const ATTEMPTS_MAX = 7;

const mayPass = (error: JmapError) => isTransient(error) || error.type === "serverPartialFail";
const byId = (emails: EmailState[]) => new Map(emails.map((email) => [email.id, email]));

export class Edits {
  /** In the order of the user's actions, in which they are sent too. */
  private queue: Edit[] = [];

  constructor(
    private readonly confirmed: Confirmed,
    private readonly wake: () => void,
  ) {}

  get isEmpty(): boolean {
    return this.queue.length === 0;
  }

  get pendingCount(): number {
    return this.queue.reduce((sum, edit) => sum + edit.targets.size, 0);
  }

  add(targets: Targets, change: Change, onFailure: Edit["onFailure"]): Edit {
    const isComplete = Array.isArray(targets);
    const known = byId(isComplete ? targets : targets.known);
    const edit: Edit = { change, targets: known, sent: new Map(), isComplete, failedAttempts: 0, onFailure };
    this.queue.push(edit);
    if (!isComplete) void this.complete(edit, targets);
    this.changed();
    return edit;
  }

  /** What has not been sent yet never is. The rest is changed back by another edit. */
  undo(edit: Edit, onFailure: Edit["onFailure"]): void {
    edit.isComplete = true;
    edit.targets = new Map([...edit.targets].filter(([id]) => edit.sent.has(id)));
    const revert: Change = (email) => {
      const step = edit.sent.get(email.id);
      return step?.after ? reverted(email, step.before, step.after) : email;
    };
    this.add(
      [...edit.sent.values()].flatMap((step) => step.after ?? []),
      revert,
      onFailure,
    );
  }

  /** The Email as the user sees it. */
  apply<T extends EmailState>(email: T): T | undefined {
    let shown = email;
    for (const { targets, change } of this.queue) {
      const state = targets.has(email.id) ? change(shown) : shown;
      if (!state) return undefined;
      if (state !== shown) shown = { ...shown, ...state };
    }
    return shown;
  }

  /** The confirmed states of the Emails that wait for a change. */
  pending(): EmailState[] {
    const all = new Map<Id, EmailState>();
    for (const edit of this.queue) {
      for (const [id, state] of edit.targets) if (!all.has(id)) all.set(id, this.confirmed.get(id) ?? state);
    }
    return [...all.values()];
  }

  /** Adds the next changes to a request, if there are any. Gives the function that takes in the response. */
  addTo(batch: Batch, accountId: Id): (() => void) | undefined {
    const edit = this.queue[0];
    if (!edit?.isComplete) return undefined;
    const steps = this.nextSteps(edit);
    if (steps.size === 0) {
      this.changed();
      return this.addTo(batch, accountId);
    }
    const update: Record<Id, Patch> = {};
    const destroy: Id[] = [];
    for (const [id, step] of steps) {
      edit.sent.set(id, step);
      if (step.after) update[id] = patchBetween(step.before, step.after);
      else destroy.push(id);
    }
    const call = batch.add("Email/set", { accountId, update, destroy });
    return () => {
      const refusals = { ...call.resultIfAny?.notUpdated, ...call.resultIfAny?.notDestroyed };
      this.settle(edit, steps, (id) => call.error ?? (refusals[id] && errorOf(refusals[id])));
    };
  }

  /** For a request that was refused as a whole. */
  failNext(error: unknown): void {
    const edit = this.queue[0];
    if (!edit) return;
    for (const id of edit.targets.keys()) edit.sent.delete(id);
    edit.targets.clear();
    this.changed();
    edit.onFailure(error);
  }

  private nextSteps(edit: Edit): Map<Id, Step> {
    const steps = new Map<Id, Step>();
    for (const [id, state] of edit.targets) {
      if (steps.size === EMAILS_PER_REQUEST) break;
      const before = this.confirmed.get(id) ?? state;
      // A step whose outcome is unknown is repeated as it was, so that it can still be undone.
      const step = edit.sent.get(id) ?? { before, after: edit.change(before) };
      if (step.after && Object.keys(patchBetween(step.before, step.after)).length === 0) edit.targets.delete(id);
      else steps.set(id, step);
    }
    return steps;
  }

  /** Throws if some steps are to be repeated after a pause. */
  private settle(edit: Edit, steps: Map<Id, Step>, errorFor: (id: Id) => JmapError | undefined): void {
    let passing: JmapError | undefined;
    let failure: JmapError | undefined;
    for (const [id, { after }] of steps) {
      const error = errorFor(id);
      if (error && mayPass(error) && edit.failedAttempts + 1 < ATTEMPTS_MAX) {
        passing = error;
        continue;
      }
      edit.targets.delete(id);
      if (error) edit.sent.delete(id);
      else this.confirm(id, after);
      // Somebody else has destroyed it, which the same response tells.
      if (error && error.type !== "notFound") failure = error;
    }
    edit.failedAttempts = passing ? edit.failedAttempts + 1 : 0;
    this.dropFinished();
    if (failure) edit.onFailure(failure);
    if (passing) throw errorOf({ type: "serverUnavailable" });
  }

  private confirm(id: Id, state: EmailState | null): void {
    this.confirmed.update(id, state);
    for (const later of this.queue) if (state && later.targets.has(id)) later.targets.set(id, state);
  }

  private async complete(edit: Edit, { loadAll }: ManyEmails): Promise<void> {
    try {
      const all = await loadAll();
      if (!edit.isComplete) edit.targets = byId(all);
    } catch (error) {
      edit.targets.clear();
      edit.onFailure(error);
    }
    edit.isComplete = true;
    this.changed();
  }

  private dropFinished(): void {
    this.queue = this.queue.filter((edit) => edit.targets.size > 0 || !edit.isComplete);
  }

  private changed(): void {
    this.dropFinished();
    announceChange();
    this.wake();
  }
}
