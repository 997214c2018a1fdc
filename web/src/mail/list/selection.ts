// Which conversations of a list are selected, and which Emails an action on them changes.
import type { EmailState, Id } from "../jmap/types";
import type { Targets } from "../store/edits";
import type { MailList, Row } from "../store/list";
import { loadArrivals, loadThreadIds, loadThreads } from "../store/many";

export interface Selection {
  /** Then `threadIds` are the exceptions. */
  isAll: boolean;
  threadIds: ReadonlySet<Id>;
  /** The state of the list when all of it was selected. What has come since is not selected. */
  since?: string;
}

export const NOTHING: Selection = { isAll: false, threadIds: new Set() };

export const everything = (list: MailList): Selection => ({ isAll: true, threadIds: new Set(), since: list.state });

export const only = (threadId: Id): Selection => ({ isAll: false, threadIds: new Set([threadId]) });

export const isSelected = ({ isAll, threadIds }: Selection, threadId: Id) => threadIds.has(threadId) !== isAll;

/** Without those that are known to have left the list. */
export function countOf({ isAll, threadIds }: Selection, list: MailList): number {
  const count = [...threadIds].filter((id) => list.account.thread(id)?.some(list.contains) ?? true).length;
  return isAll ? Math.max(0, (list.view().total ?? 0) - count) : count;
}

export function withThreads(selection: Selection, some: Id[], areSelected: boolean): Selection {
  const threadIds = new Set(selection.threadIds);
  for (const id of some) {
    if (areSelected === selection.isAll) threadIds.delete(id);
    else threadIds.add(id);
  }
  return { ...selection, threadIds };
}

/** A row, and where it was seen. Mail that comes or goes changes its position. */
export interface RangeEnd {
  row: Row;
  position: number;
}

/** Of the rows from one to the other, in either order. A promise if they are not all in memory. */
export function threadIdsBetween(list: MailList, one: RangeEnd, other: RangeEnd): Id[] | Promise<Id[]> {
  const ids = list.view().rows.map((row) => row?.threadId);
  const indexes = [one, other].map(({ row }) => ids.indexOf(row.threadId));
  const known = ids.slice(Math.min(...indexes), Math.max(...indexes) + 1);
  if (!indexes.includes(-1) && known.every((id) => id !== undefined)) return known;
  const [first, last] = one.position < other.position ? [one, other] : [other, one];
  return loadThreadIds(list, first.row.email.id, last.row.email.id);
}

/** The selected threads that are in memory. */
export function knownThreads(list: MailList, selection: Selection): EmailState[][] {
  const shown = () => list.view().rows.flatMap((row) => row?.threadId ?? []);
  const ids = selection.isAll ? shown().filter((id) => isSelected(selection, id)) : [...selection.threadIds];
  return ids.map((id) => list.account.thread(id)).filter((emails) => emails !== undefined);
}

/** `pick` chooses among the Emails of one thread. Mail that arrives later is not among them. */
export function targetsOf(list: MailList, selection: Selection, pick: (thread: EmailState[]) => EmailState[]): Targets {
  const threads = knownThreads(list, selection);
  const known = threads.flatMap(pick);
  const { start, rows, total } = list.view();
  const isWhole = selection.isAll
    ? start === 0 && rows.length === total && rows.every(Boolean)
    : threads.length === selection.threadIds.size;
  const since = selection.since ?? list.state;
  if (isWhole || since === undefined) return known;
  const loadAll = async () => {
    const ids = selection.isAll ? await loadThreadIds(list) : [...selection.threadIds];
    const selected = ids.filter((id) => isSelected(selection, id));
    const all = await loadThreads(list.account.id, selected);
    const arrivals = await loadArrivals(list, since);
    return all.flatMap((thread) => pick(thread.filter(({ id }) => !arrivals.has(id))));
  };
  return { known, loadAll };
}
