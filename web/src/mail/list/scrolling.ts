// Scrolling through a list of which only the rows on the screen are in the document. All rows have the same height.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Id } from "../jmap/types";
import type { MailList, Rows } from "../store/list";
import { isByTime, timeOf } from "../store/order";
import { geometryOf, headingsOf } from "./days";

/** By the number of their lines. The style sheet has a class for each. */
const ROW_HEIGHTS_REM = { three: 4.6, two: 3.4, "one roomy": 2.8, one: 2.15 };
export type RowLayout = keyof typeof ROW_HEIGHTS_REM;

const HEADING_HEIGHT_REM = 1.8;
const SPARE_ROWS = 6;
/** Firefox ignores heights above 17 million pixels. A longer list scrolls faster than its scroll bar. */
const HEIGHT_MAX = 15_000_000;

/** Where each list was left. */
const offsets = new WeakMap<MailList, number>();
let isNextAtTop = false;

/** Whoever chooses a folder wants its newest mail. Back leads to where the list was left. */
export const startNextListAtTop = () => void (isNextAtTop = true);
export const scrollListToTop = () => document.querySelector(".mail-rows")?.scrollTo(0, 0);

export function positionOf({ start, rows }: Rows, key: Id | undefined): number | undefined {
  const index = key ? rows.findIndex((row) => row?.key === key) : -1;
  return index < 0 ? undefined : start + index;
}

/** Only those in the window are known. There are few, so their coming and going hardly moves the scroll bar. */
function headingsIn(list: MailList) {
  const { sort, mailboxId } = list.spec;
  const { start, rows } = list.view();
  if (!isByTime(sort) || list.account.mailbox(mailboxId)?.role === "snoozed") return [];
  return headingsOf(
    start,
    rows.map((row) => row && timeOf(row.email, sort)),
  );
}

export function useScrolling(list: MailList, layout: RowLayout) {
  const element = useRef<HTMLDivElement>(null);
  const [rem] = useState(() => parseFloat(getComputedStyle(document.documentElement).fontSize));
  const [rowHeight, headingHeight] = [Math.round(ROW_HEIGHTS_REM[layout] * rem), Math.round(HEADING_HEIGHT_REM * rem)];
  const [screenHeight, setScreenHeight] = useState(innerHeight);
  // In the list at its full height.
  const [offset, setOffset] = useState(isNextAtTop ? 0 : (offsets.get(list) ?? 0));
  const view = list.view();
  const headings = headingsIn(list);
  const { topOf, positionAt } = geometryOf(headings, rowHeight, headingHeight);
  const fullHeight = topOf(view.total ?? 0);
  const scale = fullHeight > HEIGHT_MAX ? (fullHeight - screenHeight) / (HEIGHT_MAX - screenHeight) : 1;
  const first = positionAt(offset);
  const count = Math.ceil(screenHeight / rowHeight) + 1;

  const onScroll = () => {
    if (!element.current?.offsetHeight) return;
    offsets.set(list, element.current.scrollTop * scale);
    setOffset(element.current.scrollTop * scale);
  };
  const scrollTo = (to: number) => {
    if (element.current) element.current.scrollTop = to / scale;
    onScroll();
  };

  useLayoutEffect(() => {
    isNextAtTop = false;
    const scroller = element.current;
    if (!scroller) return;
    scrollTo(offset);
    const observer = new ResizeObserver(() => scroller.clientHeight > 0 && setScreenHeight(scroller.clientHeight));
    observer.observe(scroller);
    return () => observer.disconnect();
    // eslint-disable-next-line react-hooks/exhaustive-deps -- Only at the start.
  }, []);
  useLayoutEffect(() => list.show(first, count), [list, first, count]);

  // Rows and headings that come or go above the screen must not move those on it.
  const anchor = useRef<{ key?: Id; position: number; top: number }>();
  useLayoutEffect(() => {
    const before = anchor.current;
    const now = positionOf(view, before?.key);
    const isNear = before && now !== undefined && offset > 0 && Math.abs(now - before.position) < first + count;
    const isShift = isNear && topOf(now) !== before.top;
    if (isShift) scrollTo(offset + topOf(now) - before.top);
    const position = isShift ? now : first;
    anchor.current = { key: view.rows[position - view.start]?.key, position, top: topOf(position) };
  });

  const onScreen = (top: number) => top - offset + offset / scale;
  const from = Math.max(0, first - SPARE_ROWS);
  const to = Math.min(view.total ?? 0, first + count + SPARE_ROWS);
  return {
    scroller: { ref: element, onScroll },
    height: Math.min(fullHeight, HEIGHT_MAX),
    layout,
    first,
    headings: headings
      .filter(({ position }) => position >= from && position < to)
      .map(({ age, position }) => ({
        age,
        style: { height: headingHeight, top: onScreen(topOf(position) - headingHeight) },
      })),
    positions: Array.from({ length: Math.max(0, to - from) }, (_, index) => from + index),
    styleOf: (position: number) => ({ height: rowHeight, top: onScreen(topOf(position)) }),
    reveal: (position: number) => {
      const top = topOf(position);
      if (top < offset) scrollTo(position > 0 ? top : 0);
      else if (top + rowHeight > offset + screenHeight) scrollTo(top + rowHeight - screenHeight);
    },
  };
}
