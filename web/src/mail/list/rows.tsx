// The scrolling part of a list.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { t } from "../../core/texts";
import { linkTo } from "../place";
import { isUnread } from "../store/folders";
import type { Row } from "../store/list";
import { MailIcon, ToolButton } from "../ui/icons";
import { takeContextMenu } from "../ui/menu";
import { Conversations } from "./commands";
import { type Controller, placeOfRow, prefetch } from "./controller";
import { startDrag } from "./drag";
import { withLater } from "./on_demand";
import { RowContent } from "./row";
import { isSelected, only } from "./selection";
import { useSwipe } from "./swipe";

/** A pointer that rests on a row for this long is likely to click it. */
const HOVER_MILLISECONDS = 120;
let hoverTimer = 0;

/**
 * Only the row under the mouse has them. The keyboard has shortcuts and the context menu instead. The second click of a
 * double click would hit the row that has moved up.
 */
const HoverButtons = ({ row, conversations }: { row: Row; conversations: Conversations }) => (
  <span class="hover">
    {(["archive", "trash", "read", "snooze"] as const)
      .flatMap((name) => conversations.find(name) ?? [])
      .map(({ name, icon, label, run }) => (
        <ToolButton
          key={name}
          {...{ icon, label }}
          aria-label={`${label}: ${row.email.subject ?? ""}`}
          tabIndex={-1}
          onClick={({ detail }) => detail === 2 || run()}
        />
      ))}
  </span>
);

interface ListRowProps {
  controller: Controller;
  row: Row;
  position: number;
  hasTabStop: boolean;
  showsSize: boolean;
  /** The selection as it is by then, also after the row has left the screen. */
  selected: () => Conversations;
}

function ListRow({ controller, row, position, hasTabStop, showsSize, selected }: ListRowProps) {
  const { list, selection, selectedCount, toggle, scrolling } = controller;
  const { account } = list;
  const isOpen = row.key === controller.openId;
  const alone = (isOpen && controller.current) || new Conversations(list, only(row.key));
  const isChosen = isSelected(selection, row.key);
  const [isHovered, setHovered] = useState(false);
  const { swipe, handlers } = useSwipe(alone);
  const onOpen = (event: MouseEvent) => {
    event.preventDefault();
    if (event.shiftKey || event.ctrlKey || event.metaKey) toggle(position, event.shiftKey);
    else controller.open(row);
  };
  const onContextMenu = (event: MouseEvent) => {
    const open = takeContextMenu(event, t("mail.more"));
    if (open) withLater((later) => open(later.rowMenu(account, row, isChosen ? selected : () => alone)));
  };
  const onPointerEnter = ({ pointerType }: PointerEvent) => {
    setHovered(pointerType === "mouse");
    hoverTimer = setTimeout(() => prefetch(list, [row]), HOVER_MILLISECONDS);
  };
  const onPointerLeave = () => {
    setHovered(false);
    clearTimeout(hoverTimer);
  };
  const mayFlag = Object.keys(row.email.mailboxIds).every((id) => account.mailbox(id)?.myRights.maySetKeywords);
  const states = {
    unread: row.emails.some(isUnread),
    flagged: row.emails.some(({ keywords }) => keywords.$flagged),
    open: isOpen && selectedCount < 2,
    selected: isChosen,
    cursor: position === controller.cursor,
    swiped: swipe,
  };
  return (
    <li
      class={["mail-row", ...Object.entries(states).flatMap(([name, isSo]) => (isSo ? name : []))].join(" ")}
      style={{ ...scrolling.styleOf(position), "--swipe": swipe && `${swipe.distance}px` }}
      aria-posinset={position + 1}
      aria-setsize={list.view().total}
      draggable
      onDragStart={(event) => startDrag(event, isChosen ? controller.selected : alone)}
      {...{ onContextMenu, onPointerEnter, onPointerLeave, ...handlers }}
    >
      <RowContent
        {...{ list, row, isOpen, hasTabStop, showsSize, onOpen }}
        href={linkTo(placeOfRow(list, row))}
        isSelected={isChosen}
        onSelect={(event) => toggle(position, event.shiftKey)}
        onFlag={mayFlag ? () => alone.find("flag")?.run() : undefined}
      />
      {isHovered && selectedCount === 0 && <HoverButtons row={row} conversations={alone} />}
      {swipe && (
        <span class={`swipe ${swipe.distance > 0 ? "good" : "bad"} ${swipe.isFarEnough ? "far" : ""}`}>
          <MailIcon name={swipe.command.icon} />
          {swipe.command.label}
        </span>
      )}
    </li>
  );
}

/** `children` follow the last row. */
export function ListRows({
  controller,
  showsSize,
  children,
}: {
  controller: Controller;
  showsSize: boolean;
  children: ComponentChildren;
}) {
  const { list, scrolling, cursor, openId } = controller;
  const { start, rows } = list.view();
  const element = useRef<HTMLUListElement>(null);
  const latest = useRef(controller);
  latest.current = controller;
  const selected = () => latest.current.selected;
  const cursorId = rows[(cursor ?? -1) - start]?.key;
  // The focus follows the cursor, so that a screen reader tells the row, unless the user works elsewhere.
  useLayoutEffect(() => {
    const focused = document.activeElement;
    if (!openId && (focused === document.body || focused?.closest(".mail-rows, .mail-pane, .mail-folders")))
      element.current?.querySelector<HTMLElement>(".cursor a")?.focus({ preventScroll: true });
  }, [cursorId, openId]);
  const tabStop = cursor !== undefined && scrolling.positions.includes(cursor) ? cursor : scrolling.first;
  return (
    <div class="mail-rows" {...scrolling.scroller}>
      <ul
        ref={element}
        class={scrolling.layout}
        style={{ height: scrolling.height }}
        aria-label={t(list.spec.isUnthreaded ? "mail.messages" : "mail.conversations")}
      >
        {scrolling.positions.map((position) => {
          const row = rows[position - start];
          if (!row)
            return <li key={position} class="mail-row placeholder" style={scrolling.styleOf(position)} aria-hidden />;
          return (
            <ListRow key={row.key} {...{ controller, row, position, showsSize, selected }} hasTabStop={position === tabStop} />
          );
        })}
        {scrolling.headings.map(({ age, style }) => (
          <li key={age} class="mail-age" style={style} aria-hidden>
            {t(`mail.age.${age}`)}
          </li>
        ))}
      </ul>
      {children}
    </div>
  );
}
