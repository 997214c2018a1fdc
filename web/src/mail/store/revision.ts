import { Store } from "../../core/store";

/** Counts the changes of all that the accounts know. */
export const revision = new Store(0);

export const announceChange = () => revision.set(revision.value + 1);

/** `compute` runs at most once for each revision. */
export function perRevision<T>(compute: () => T): () => T {
  let last: { revision: number; value: T } | undefined;
  return () => {
    if (last?.revision !== revision.value) last = { revision: revision.value, value: compute() };
    return last.value;
  };
}

/** Waits for a revision in which the condition holds. */
export function until(condition: () => boolean): Promise<void> {
  return new Promise((resolve) => {
    const check = () => {
      if (!condition()) return;
      stop();
      resolve();
    };
    const stop = revision.listen(check);
    check();
  });
}
