// Which rows of a list are selected, and which Emails an action on them changes.
import type { EmailState, Id } from "../jmap/types";
import type { Targets } from "../store/edits";
import type { MailList, Row } from "../store/list";
import { loadArrivals, loadKeys, loadRows } from "../store/many";

export interface Selection {
  /** Then `keys` are the exceptions. */
  isAll: boolean;
  keys: ReadonlySet<Id>;
  /** The state of the list when all of it was selected. What has come since is not selected. */
  since?: string;
}

export const NOTHING: Selection = { isAll: false, keys: new Set() };

export const everything = (list: MailList): Selection => ({ isAll: true, keys: new Set(), since: list.state });

export const only = (key: Id): Selection => ({ isAll: false, keys: new Set([key]) });

export const isSelected = ({ isAll, keys }: Selection, key: Id) => keys.has(key) !== isAll;

/** Without those that are known to have left the list. */
export function countOf({ isAll, keys }: Selection, list: MailList): number {
  const count = [...keys].filter((id) => list.emailsOf(id)?.some(list.contains) ?? true).length;
  return isAll ? Math.max(0, (list.view().total ?? 0) - count) : count;
}

export function withRows(selection: Selection, some: Id[], areSelected: boolean): Selection {
  const keys = new Set(selection.keys);
  for (const id of some) {
    if (areSelected === selection.isAll) keys.delete(id);
    else keys.add(id);
  }
  return { ...selection, keys };
}

/** The next command must not hit rows that another client has read, and that are no longer to be seen. */
export function withoutLost(selection: Selection, list: MailList): Selection {
  const lost = selection.isAll ? [] : [...selection.keys].filter((key) => list.hasLostAsRead(key));
  return lost.length > 0 ? withRows(selection, lost, false) : selection;
}

/** A row, and where it was seen. Mail that comes or goes changes its position. */
export interface RangeEnd {
  row: Row;
  position: number;
}

/** Of the rows from one to the other, in either order. A promise if they are not all in memory. */
export function keysBetween(list: MailList, one: RangeEnd, other: RangeEnd): Id[] | Promise<Id[]> {
  const ids = list.view().rows.map((row) => row?.key);
  const indexes = [one, other].map(({ row }) => ids.indexOf(row.key));
  const known = ids.slice(Math.min(...indexes), Math.max(...indexes) + 1);
  if (!indexes.includes(-1) && known.every((id) => id !== undefined)) return known;
  const [first, last] = one.position < other.position ? [one, other] : [other, one];
  return loadKeys(list, first.row.email.id, last.row.email.id);
}

/** The Emails of the selected rows that are in memory. */
export function knownRows(list: MailList, selection: Selection): EmailState[][] {
  const shown = () => list.view().rows.flatMap((row) => row?.key ?? []);
  const ids = selection.isAll ? shown().filter((id) => isSelected(selection, id)) : [...selection.keys];
  return ids.map((id) => list.emailsOf(id)).filter((emails) => emails !== undefined);
}

/** `pick` chooses among the Emails of one row. Mail that arrives later is not among them. */
export function targetsOf(list: MailList, selection: Selection, pick: (thread: EmailState[]) => EmailState[]): Targets {
  const threads = knownRows(list, selection);
  const known = threads.flatMap(pick);
  const { start, rows, total } = list.view();
  const isWhole = selection.isAll
    ? start === 0 && rows.length === total && rows.every(Boolean)
    : threads.length === selection.keys.size;
  const since = selection.since ?? list.state;
  if (isWhole || since === undefined) return known;
  const loadAll = async () => {
    const ids = selection.isAll ? await loadKeys(list) : [...selection.keys];
    const selected = ids.filter((id) => isSelected(selection, id));
    const all = await loadRows(list, selected);
    const arrivals = await loadArrivals(list, since);
    return all.flatMap((thread) => pick(thread.filter(({ id }) => !arrivals.has(id))));
  };
  return { known, loadAll };
}
