// The user's changes that the server has not confirmed yet. They lie over the Emails as the server last told them, and
// never alter those. So a change that fails is rolled back by dropping it, whatever others lie above or below it.
import { type Batch, isTransient, JmapError, refusalOf } from "../jmap/client";
import type { EmailState, Id } from "../jmap/types";
import { type Change, patchBetween, reverted } from "./changes";
import { announceChange, until } from "./revision";

/** More Emails than are in memory. */
export interface ManyEmails {
  known: EmailState[];
  /** It is called when the server has all earlier edits, so that it finds the list as the user saw it. */
  loadAll: () => Promise<EmailState[]>;
}

export type Targets = EmailState[] | ManyEmails;

/** The Emails that a response is about, each with its error if it has one. */
export type Outcomes = Map<Id, JmapError | undefined>;

/** Takes an edit to the server for which a patch will not do. */
export interface Carrier {
  /** Adds its next calls for some of these Emails. If the function that it gives throws, that is the error of all. */
  addTo(batch: Batch, ids: Id[]): () => Outcomes;
  /** Whether it is too late to leave that Email out. */
  isUnderWay?(id: Id): boolean;
}

interface Step {
  before: EmailState;
  after: EmailState;
}

export interface Edit {
  change: Change;
  carrier?: Carrier;
  /** The Emails that are still to be changed, each with a state for the case that it is not in the cache. */
  targets: Map<Id, EmailState>;
  /** Those that the server has patched, or may have. */
  sent: Map<Id, Step>;
  /** Of all its Emails, once it is complete. */
  count: number;
  /** All targets are known. */
  isComplete: boolean;
  loadAll?: ManyEmails["loadAll"];
  failedAttempts: number;
  hasChanged: boolean;
  failure?: unknown;
  /** It is called once, at the end. */
  onFailure: (error: unknown) => void;
}

/** The Emails as the server last told them. */
export interface Confirmed {
  get(id: Id): EmailState | undefined;
  update(id: Id, state: EmailState): void;
}

const EMAILS_PER_REQUEST = 500;
/** With the pauses between them, they outlast a failover. */
const ATTEMPTS_MAX = 7;

export const mayPass = (error: JmapError) =>
  isTransient(error) || error.type === "serverPartialFail" || error.type === "stateMismatch";

const byId = (emails: EmailState[]) => new Map(emails.map((email) => [email.id, email]));

export class Edits {
  /** In the order of the user's actions, in which they are sent too. */
  private queue: Edit[] = [];
  private lastSent?: Edit;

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

  /** A change that removes Emails needs a carrier. */
  add(targets: Targets, change: Change, onFailure: Edit["onFailure"], carrier?: Carrier): Edit {
    const { known, loadAll } = Array.isArray(targets) ? { known: targets, loadAll: undefined } : targets;
    const progress = { sent: new Map<Id, Step>(), isComplete: !loadAll, failedAttempts: 0, hasChanged: false };
    const edit: Edit = { change, carrier, targets: byId(known), count: known.length, loadAll, onFailure, ...progress };
    this.queue.push(edit);
    this.changed();
    return edit;
  }

  /** What has not been sent yet never is. */
  cancel(edit: Edit): void {
    edit.isComplete = true;
    edit.targets = new Map([...edit.targets].filter(([id]) => edit.sent.has(id) || edit.carrier?.isUnderWay?.(id)));
    this.changed();
  }

  /** Cancels it, and changes the rest back by another edit. */
  undo(edit: Edit, onFailure: Edit["onFailure"]): void {
    this.cancel(edit);
    const revert: Change = (email) => {
      const step = edit.sent.get(email.id);
      return step ? reverted(email, step.before, step.after) : email;
    };
    const changed = [...edit.sent.values()].map((step) => step.after);
    this.add(changed, revert, onFailure);
  }

  finished(edit: Edit): Promise<void> {
    return until(() => !this.queue.includes(edit));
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
    if (edit && !edit.isComplete) void this.complete(edit);
    if (!edit?.isComplete) return undefined;
    this.lastSent = edit;
    if (edit.carrier) {
      const ids = [...edit.targets.keys()].slice(0, EMAILS_PER_REQUEST);
      const receive = edit.carrier.addTo(batch, ids);
      return () => this.settle(edit, outcomesOf(receive, ids));
    }
    const steps = this.nextSteps(edit);
    if (steps.length === 0) {
      this.changed();
      return this.addTo(batch, accountId);
    }
    for (const [id, step] of steps) edit.sent.set(id, step);
    const update = Object.fromEntries(steps.map(([id, { before, after }]) => [id, patchBetween(before, after)]));
    const set = batch.add("Email/set", { accountId, update });
    return () => this.settle(edit, new Map(steps.map(([id]) => [id, refusalOf(set, id)])));
  }

  /** For a request that was refused as a whole. */
  failLastSent(error: unknown): void {
    if (this.lastSent) this.fail(this.lastSent, error);
  }

  private fail(edit: Edit, error: unknown): void {
    for (const id of edit.targets.keys()) edit.sent.delete(id);
    edit.targets.clear();
    edit.isComplete = true;
    edit.failure = error;
    this.changed();
  }

  private nextSteps(edit: Edit): [Id, Step][] {
    const steps: [Id, Step][] = [];
    for (const [id, state] of edit.targets) {
      if (steps.length === EMAILS_PER_REQUEST) break;
      const before = this.confirmed.get(id) ?? state;
      // A step whose outcome is unknown is repeated as it was, so that it can still be undone.
      const step = edit.sent.get(id) ?? { before, after: edit.change(before) ?? before };
      if (Object.keys(patchBetween(step.before, step.after)).length === 0) edit.targets.delete(id);
      else steps.push([id, step]);
    }
    return steps;
  }

  /** Throws if some Emails are to be tried again after a pause. */
  private settle(edit: Edit, outcomes: Outcomes): void {
    let isRepeated = false;
    for (const [id, error] of outcomes) {
      if (error && mayPass(error) && edit.failedAttempts + 1 < ATTEMPTS_MAX) {
        isRepeated = true;
        continue;
      }
      edit.targets.delete(id);
      if (error) edit.sent.delete(id);
      const step = edit.sent.get(id);
      if (step) this.confirm(id, step.after);
      edit.hasChanged ||= !error;
      edit.failure ??= error;
    }
    if (outcomes.size > 0) edit.failedAttempts = isRepeated ? edit.failedAttempts + 1 : 0;
    this.dropFinished();
    if (isRepeated) throw new JmapError("serverUnavailable");
  }

  private confirm(id: Id, state: EmailState): void {
    this.confirmed.update(id, state);
    for (const later of this.queue) if (later.targets.has(id)) later.targets.set(id, state);
  }

  private async complete(edit: Edit): Promise<void> {
    const { loadAll } = edit;
    if (!loadAll) return; // It is running.
    edit.loadAll = undefined;
    try {
      const all = await loadAll();
      if (!edit.isComplete) edit.targets = new Map([...edit.targets, ...byId(all)]);
      edit.count = edit.targets.size;
      edit.isComplete = true;
      this.changed();
    } catch (error) {
      this.fail(edit, error);
    }
  }

  private dropFinished(): void {
    const finished = this.queue.filter((edit) => edit.targets.size === 0 && edit.isComplete);
    this.queue = this.queue.filter((edit) => !finished.includes(edit));
    for (const { failure, onFailure } of finished) if (failure !== undefined) onFailure(failure);
  }

  private changed(): void {
    this.dropFinished();
    announceChange();
    this.wake();
  }
}

function outcomesOf(receive: () => Outcomes, ids: Id[]): Outcomes {
  try {
    return receive();
  } catch (error) {
    if (!(error instanceof JmapError)) throw error;
    return new Map(ids.map((id) => [id, error]));
  }
}
