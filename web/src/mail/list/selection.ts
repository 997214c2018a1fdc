// Which conversations of a list are selected, and which Emails an action on them changes.
import type { EmailState, Id } from "../jmap/types";
import type { Targets } from "../store/edits";
import type { MailList } from "../store/list";
import { loadThreadIds, loadThreads } from "../store/many";

export interface Selection {
  /** Then `threadIds` are the exceptions. */
  isAll: boolean;
  threadIds: ReadonlySet<Id>;
}

export const NOTHING: Selection = { isAll: false, threadIds: new Set() };
export const EVERYTHING: Selection = { isAll: true, threadIds: new Set() };

export const only = (threadId: Id): Selection => ({ isAll: false, threadIds: new Set([threadId]) });

export const isSelected = ({ isAll, threadIds }: Selection, threadId: Id) => threadIds.has(threadId) !== isAll;

export const countOf = ({ isAll, threadIds }: Selection, list: MailList) =>
  isAll ? Math.max(0, (list.view().total ?? 0) - threadIds.size) : threadIds.size;

export function withThreads({ isAll, threadIds }: Selection, some: Id[], areSelected: boolean): Selection {
  const next = new Set(threadIds);
  for (const id of some) {
    if (areSelected === isAll) next.delete(id);
    else next.add(id);
  }
  return { isAll, threadIds: next };
}

/** Of the rows from one position to another, in either order. A promise if they are not all in memory. */
export function threadIdsBetween(list: MailList, one: number, other: number): Id[] | Promise<Id[]> {
  const [first, count] = [Math.min(one, other), Math.abs(one - other) + 1];
  const { start, rows } = list.view();
  const known =
    first < start ? [] : rows.slice(first - start, first - start + count).flatMap((row) => row?.threadId ?? []);
  return known.length === count ? known : loadThreadIds(list, first, count);
}

/** The selected threads that are in memory. */
export function knownThreads(list: MailList, selection: Selection): EmailState[][] {
  const ids = selection.isAll ? list.threadIds().filter((id) => isSelected(selection, id)) : [...selection.threadIds];
  return ids.map((id) => list.account.thread(id)).filter((emails) => emails !== undefined);
}

/** `pick` chooses among the Emails of one thread. */
export function targetsOf(list: MailList, selection: Selection, pick: (thread: EmailState[]) => EmailState[]): Targets {
  const threads = knownThreads(list, selection);
  const known = threads.flatMap(pick);
  const { start, rows, total } = list.view();
  const isWhole = selection.isAll
    ? start === 0 && rows.length === total && rows.every(Boolean)
    : threads.length === selection.threadIds.size;
  if (isWhole) return known;
  const loadAll = async () => {
    const ids = selection.isAll ? await loadThreadIds(list) : [...selection.threadIds];
    const all = await loadThreads(
      list.account.id,
      ids.filter((id) => isSelected(selection, id)),
    );
    return all.flatMap(pick);
  };
  return { known, loadAll };
}
