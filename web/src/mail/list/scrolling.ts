// Scrolling through a list of which only the rows on the screen are in the document. All rows have the same height.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Id } from "../jmap/types";
import type { MailList, Rows } from "../store/list";

const ROW_HEIGHT_REM = 4.8;
const SPARE_ROWS = 6;
/** Firefox ignores heights above 17 million pixels. A longer list scrolls faster than its scroll bar. */
const HEIGHT_MAX = 15_000_000;

/** Where each list was left. */
const offsets = new WeakMap<MailList, number>();

export function positionOf({ start, rows }: Rows, threadId: Id | undefined): number | undefined {
  const index = threadId ? rows.findIndex((row) => row?.threadId === threadId) : -1;
  return index < 0 ? undefined : start + index;
}

export function useScrolling(list: MailList) {
  const element = useRef<HTMLDivElement>(null);
  const [rowHeight] = useState(() =>
    Math.round(ROW_HEIGHT_REM * parseFloat(getComputedStyle(document.documentElement).fontSize)),
  );
  const [screenHeight, setScreenHeight] = useState(innerHeight);
  // In the list at its full height.
  const [offset, setOffset] = useState(offsets.get(list) ?? 0);
  const view = list.view();
  const fullHeight = (view.total ?? 0) * rowHeight;
  const scale = fullHeight > HEIGHT_MAX ? (fullHeight - screenHeight) / (HEIGHT_MAX - screenHeight) : 1;
  const first = Math.floor(offset / rowHeight);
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
    const scroller = element.current;
    if (!scroller) return;
    scrollTo(offset);
    const observer = new ResizeObserver(() => scroller.clientHeight > 0 && setScreenHeight(scroller.clientHeight));
    observer.observe(scroller);
    return () => observer.disconnect();
    // eslint-disable-next-line react-hooks/exhaustive-deps -- Only at the start.
  }, []);
  useLayoutEffect(() => list.show(first, count), [list, first, count]);

  // Rows that come or go above the screen must not move those on it.
  const anchor = useRef<{ threadId?: Id; position: number }>({ position: 0 });
  useLayoutEffect(() => {
    const moved = (positionOf(view, anchor.current.threadId) ?? anchor.current.position) - anchor.current.position;
    const isShift = moved !== 0 && offset > 0 && Math.abs(moved) < first + count;
    if (isShift) scrollTo(offset + moved * rowHeight);
    const position = first + (isShift ? moved : 0);
    anchor.current = { threadId: view.rows[position - view.start]?.threadId, position };
  });

  const from = Math.max(0, first - SPARE_ROWS);
  const to = Math.min(view.total ?? 0, first + count + SPARE_ROWS);
  return {
    scroller: { ref: element, onScroll },
    height: Math.min(fullHeight, HEIGHT_MAX),
    first,
    positions: Array.from({ length: Math.max(0, to - from) }, (_, index) => from + index),
    styleOf: (position: number) => ({ height: rowHeight, top: position * rowHeight - offset + offset / scale }),
    reveal: (position: number) => {
      const top = position * rowHeight;
      if (top < offset) scrollTo(top);
      else if (top + rowHeight > offset + screenHeight) scrollTo(top + rowHeight - screenHeight);
    },
  };
}
