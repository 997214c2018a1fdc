// All objects of one type, for types that have few. They are fetched at first use, and again at each change.
import { useEffect } from "preact/hooks";
import { Store, useStore } from "../../core/store";
import type { Id } from "../jmap/types";

export class WatchedList<T> {
  readonly byAccount = new Store<Record<Id, { data?: T[]; error?: unknown }>>({});
  private readonly latest = new Map<Id, Promise<T[]>>();

  constructor(private readonly fetch: (accountId: Id) => Promise<T[]>) {}

  /** Does not wait for a refresh. */
  async load(accountId: Id): Promise<T[]> {
    return this.byAccount.value[accountId]?.data ?? this.latest.get(accountId) ?? this.reload(accountId);
  }

  /** Does nothing for an account that nobody has asked for. */
  refresh(accountId: Id): void {
    if (this.latest.has(accountId)) void this.reload(accountId);
  }

  /** A failure is also in `byAccount`, so the result need not be awaited. */
  reload(accountId: Id): Promise<T[]> {
    const request = this.fetch(accountId);
    const tell = (outcome: { data?: T[]; error?: unknown }) => {
      if (this.latest.get(accountId) !== request) return;
      if (!outcome.data) this.latest.delete(accountId);
      this.byAccount.set({ ...this.byAccount.value, [accountId]: outcome });
    };
    this.latest.set(accountId, request);
    request.then(
      (data) => tell({ data }),
      (error: unknown) => tell({ data: this.byAccount.value[accountId]?.data, error }),
    );
    return request;
  }

  want(accountId: Id): void {
    if (!this.latest.has(accountId)) void this.reload(accountId);
  }
}

export function useWatched<T>(list: WatchedList<T>, accountId: Id): { data?: T[]; error?: unknown } {
  useEffect(() => list.want(accountId), [list, accountId]);
  return useStore(list.byAccount)[accountId] ?? {};
}

const START_MILLISECONDS = 2000;

/** For requests that the first view must not wait behind. Gives the function that cancels it. */
export function afterStart(run: () => void): () => void {
  const timer = setTimeout(run, START_MILLISECONDS);
  return () => clearTimeout(timer);
}
