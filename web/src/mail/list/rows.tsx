// The scrolling part of a list.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { t } from "../../core/texts";
import { linkTo, place } from "../place";
import { isUnread } from "../store/folders";
import type { Row } from "../store/list";
import { Conversations } from "./commands";
import { type Controller, prefetch } from "./controller";
import { startDrag } from "./drag";
import { RowContent } from "./row";
import { isSelected, only } from "./selection";

/** A pointer that rests on a row for this long is likely to click it. */
const HOVER_MILLISECONDS = 120;
let hoverTimer = 0;

function ListRow({
  controller,
  row,
  position,
  hasTabStop,
}: {
  controller: Controller;
  row: Row;
  position: number;
  hasTabStop: boolean;
}) {
  const { list, selection, toggle, scrolling } = controller;
  const { account } = list;
  const alone = new Conversations(list, only(row.threadId));
  const isChosen = isSelected(selection, row.threadId);
  const onOpen = (event: MouseEvent) => {
    event.preventDefault();
    if (event.shiftKey || event.ctrlKey || event.metaKey) toggle(position, event.shiftKey);
    else controller.open(row);
  };
  const mayFlag = Object.keys(row.email.mailboxIds).every((id) => account.mailbox(id)?.myRights.maySetKeywords);
  const states = { unread: row.emails.some(isUnread), selected: isChosen, cursor: position === controller.cursor };
  return (
    <li
      class={["mail-row", ...Object.entries(states).flatMap(([name, isSo]) => (isSo ? name : []))].join(" ")}
      style={scrolling.styleOf(position)}
      aria-posinset={position + 1}
      aria-setsize={list.view().total}
      draggable
      onDragStart={(event) => startDrag(event, isChosen ? controller.selected : alone)}
      onPointerEnter={() => (hoverTimer = setTimeout(() => prefetch(list, [row]), HOVER_MILLISECONDS))}
      onPointerLeave={() => clearTimeout(hoverTimer)}
    >
      <RowContent
        {...{ list, row, hasTabStop, onOpen }}
        href={linkTo({ ...place.value, threadId: row.threadId })}
        isOpen={row.threadId === controller.openId}
        isSelected={isChosen}
        onSelect={(event) => toggle(position, event.shiftKey)}
        onFlag={
          mayFlag
            ? () =>
                alone
                  .commands()
                  .find(({ name }) => name === "flag")
                  ?.run()
            : undefined
        }
      />
    </li>
  );
}

/** `children` follow the last row. */
export function ListRows({ controller, children }: { controller: Controller; children: ComponentChildren }) {
  const { list, scrolling, cursor, openId } = controller;
  const { start, rows } = list.view();
  const element = useRef<HTMLUListElement>(null);
  const cursorId = rows[(cursor ?? -1) - start]?.threadId;
  // The focus follows the cursor, so that a screen reader tells the row, unless the user works elsewhere.
  useLayoutEffect(() => {
    const focused = document.activeElement;
    if (!openId && (focused === document.body || focused?.closest(".mail-rows, .mail-pane, .mail-folders")))
      element.current?.querySelector<HTMLElement>(".cursor a")?.focus({ preventScroll: true });
  }, [cursorId, openId]);
  const tabStop = cursor !== undefined && scrolling.positions.includes(cursor) ? cursor : scrolling.first;
  return (
    <div class="mail-rows" {...scrolling.scroller}>
      <ul ref={element} style={{ height: scrolling.height }} aria-label={t("mail.conversations")}>
        {scrolling.positions.map((position) => {
          const row = rows[position - start];
          if (!row)
            return <li key={position} class="mail-row placeholder" style={scrolling.styleOf(position)} aria-hidden />;
          return <ListRow key={row.threadId} {...{ controller, row, position }} hasTabStop={position === tabStop} />;
        })}
      </ul>
      {children}
    </div>
  );
}
