// Where the user is in a list: the open conversation, the keyboard's cursor and the selection.
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { t } from "../../core/texts";
import type { Id } from "../jmap/types";
import { go, goToList, type Place, place } from "../place";
import { firstShown } from "../store/bodies";
import type { MailList, Row } from "../store/list";
import { notifyFailure } from "../ui/toasts";
import { compose } from "../write/composer";
import { type CommandName, Conversations } from "./commands";
import { positionOf, type RowLayout, useScrolling } from "./scrolling";
import { countOf, isSelected, NOTHING, only, type RangeEnd, keysBetween, withoutLost, withRows } from "./selection";

export type Controller = ReturnType<typeof useController>;

export const prefetch = (list: MailList, rows: (Row | undefined)[]) =>
  list.account.bodies.prefetch(rows.flatMap((row) => (row ? firstShown(row.emails) : [])));

function rowAt(list: MailList, position: number): Row | undefined {
  const { start, rows } = list.view();
  return rows[position - start];
}

export const placeOfRow = ({ spec }: MailList, { email }: Row): Place => ({
  ...place.value,
  threadId: email.threadId,
  emailId: spec.isUnthreaded ? email.id : undefined,
});

/** The row that is open at that place. */
const keyAt = ({ spec }: MailList, { threadId, emailId }: Place) => (spec.isUnthreaded && emailId) || threadId;

/** From one conversation to another it replaces the entry in the history, so that Back leads to the list. */
const show = (list: MailList, row: Row) => go(placeOfRow(list, row), { replace: place.value.threadId !== undefined });

/** Whether the selection stays. Rows that a keyword takes out of the list must not be hit unseen by the next command. */
const staysAfter = (name: CommandName, list: MailList) =>
  (name === "read" && !list.filtersBy("$seen")) || (name === "flag" && !list.filtersBy("$flagged"));

function useSelection(list: MailList) {
  const [chosen, setSelection] = useState(NOTHING);
  const selection = withoutLost(chosen, list);
  useLayoutEffect(() => {
    if (selection !== chosen) setSelection((now) => withoutLost(now, list));
  }, [list, selection, chosen]);
  const anchor = useRef<RangeEnd>();
  const toggle = (position: number, isRange = false) => {
    const row = rowAt(list, position);
    if (!row) return;
    const from = isRange && countOf(selection, list) > 0 && anchor.current;
    const ids = from ? keysBetween(list, from, { row, position }) : [row.key];
    const apply = (all: Id[]) => setSelection((now) => withRows(now, all, !isSelected(now, row.key)));
    anchor.current = { row, position };
    if (Array.isArray(ids)) apply(ids);
    else ids.then(apply, (error: unknown) => notifyFailure(t("mail.failed"), error));
  };
  useLayoutEffect(() => {
    list.onArrival = (ids) => setSelection((now) => (now.isAll ? withRows(now, ids, false) : now));
    return () => (list.onArrival = undefined);
  }, [list]);
  return { selection, setSelection, toggle };
}

export function useController(list: MailList, at: Place, layout: RowLayout) {
  const openId = keyAt(list, at);
  useLayoutEffect(() => void (openId && list.keep(openId)), [list, openId]);
  useLayoutEffect(() => () => list.dropKept(), [list]);
  const scrolling = useScrolling(list, layout);
  const { selection, setSelection, toggle } = useSelection(list);
  const [cursorId, setCursorId] = useState(openId);
  const currentId = openId ?? cursorId;
  const cursor = positionOf(list.view(), currentId);

  const moveTo = (position: number) => {
    const row = rowAt(list, position);
    if (!row) return;
    setCursorId(row.key);
    scrolling.reveal(position);
    if (place.value.threadId) show(list, row);
  };
  const open = (row: Row) => {
    const { key, email, emails } = row;
    setCursorId(key);
    const { account, spec, contains } = list;
    const isInDrafts = account.mailbox(spec.mailboxId)?.role === "drafts";
    const meant = isInDrafts ? emails.filter(contains) : emails;
    const resumes = meant.length === 1 && account.isDraft(email) && account.isOwn;
    // An answer is written in its conversation.
    if (!resumes || emails.length > 1) show(list, row);
    if (resumes) compose({ kind: "draft", account, email });
  };

  // When the user's own action takes the current conversation out of the list, the next one takes its place.
  const last = useRef<{ key?: Id; position?: number }>({});
  useLayoutEffect(() => {
    const { key, position } = last.current;
    last.current = { key: currentId, position: cursor };
    if (cursor !== undefined || position === undefined || !key || key !== currentId) return;
    if (!list.editedKeys().has(key)) return;
    const next = rowAt(list, position) ?? rowAt(list, position - 1);
    setCursorId(next?.key);
    if (openId && next) show(list, next);
    else goToList();
  }, [list, currentId, cursor, openId]);

  const neighbours = cursor === undefined ? [] : [0, 1, 2, -1].map((step) => rowAt(list, cursor + step));
  const neighbourIds = neighbours.map((row) => row?.emails.at(-1)?.id).join();
  useEffect(() => {
    // Apart, so that the open one does not wait for the others.
    prefetch(list, neighbours.slice(0, 1));
    prefetch(list, neighbours);
    // eslint-disable-next-line react-hooks/exhaustive-deps -- The ids stand for the rows.
  }, [list, neighbourIds]);

  const selectedCount = countOf(selection, list);
  const selected = new Conversations(list, selection, (name) => staysAfter(name, list) || setSelection(NOTHING));
  const closeAfter = (name: CommandName) => {
    // An open conversation counts as read, so it is closed when it is marked as unread.
    if (name === "read" && list.emailsOf(currentId ?? "")?.some((email) => !email.keywords.$seen)) goToList();
    // The first snooze changes the order of the inbox, and the new list does not know the next conversation.
    if (name === "snooze" && !list.account.withRole("snoozed")) goToList();
  };
  const current = currentId ? new Conversations(list, only(currentId), closeAfter) : undefined;
  return {
    list,
    scrolling,
    selection,
    selectedCount,
    setSelection,
    toggle,
    selected,
    current,
    /** What a shortcut acts on. */
    subject: selectedCount > 0 ? selected : cursor !== undefined || openId ? current : undefined,
    openId,
    /** What the pane shows. Undefined while it is fetched. */
    openEmails: list.account
      .thread(at.threadId ?? "")
      ?.filter((email) => list.shows(email) && (openId === at.threadId || email.id === openId)),
    cursor,
    open,
    openCursor: () => neighbours[0] && open(neighbours[0]),
    step: (by: number) => {
      const from = positionOf(list.view(), keyAt(list, place.value) ?? cursorId);
      moveTo(from === undefined ? scrolling.first : from + by);
    },
  };
}
