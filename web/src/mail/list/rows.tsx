// The scrolling part of a list.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { t } from "../../core/texts";
import type { EmailState } from "../jmap/types";
import { linkTo } from "../place";
import { isUnread } from "../store/folders";
import type { Row } from "../store/list";
import { MailIcon, ToolButton } from "../ui/icons";
import { takeContextMenu } from "../ui/menu";
import { steady } from "../ui/steady";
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

/** Most rows stay as they are when another one is opened or changed. */
function useContent({ controller, row, position, hasTabStop, showsSize }: ListRowProps, alone: Conversations) {
  const { list } = controller;
  const latest = useRef({ controller, row, position, alone });
  latest.current = { controller, row, position, alone };
  const onSelect = ({ shiftKey }: MouseEvent) => latest.current.controller.toggle(latest.current.position, shiftKey);
  const onOpen = (event: MouseEvent) => {
    event.preventDefault();
    if (event.shiftKey || event.ctrlKey || event.metaKey) onSelect(event);
    else latest.current.controller.open(latest.current.row);
  };
  const foldersOf = ({ mailboxIds }: EmailState) => Object.keys(mailboxIds).map((id) => list.account.mailbox(id));
  const mayFlag = foldersOf(row.email).every((folder) => folder?.myRights.maySetKeywords);
  const onFlag = mayFlag ? () => latest.current.alone.find("flag")?.run() : undefined;
  const looks = {
    href: linkTo(placeOfRow(list, row)),
    isOpen: row.key === controller.openId,
    isSelected: isSelected(controller.selection, row.key),
    hasTabStop,
    showsSize,
  };
  const folders = row.emails.flatMap(foldersOf).flatMap((folder) => [folder?.name, folder?.role]);
  return steady(
    () => <RowContent {...{ list, row, onOpen, onSelect, onFlag }} {...looks} />,
    [...Object.values(looks), mayFlag, list.snippets.get(row.email.id), row.email, ...row.emails, ...folders],
  );
}

function ListRow(props: ListRowProps) {
  const { controller, row, position, selected } = props;
  const { list, selection, selectedCount, scrolling } = controller;
  const { account } = list;
  const isOpen = row.key === controller.openId;
  const alone = (isOpen && controller.current) || new Conversations(list, only(row.key));
  const isChosen = isSelected(selection, row.key);
  const content = useContent(props, alone);
  const [isHovered, setHovered] = useState(false);
  const { swipe, handlers } = useSwipe(alone);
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
      {content}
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
            <ListRow
              key={row.key}
              {...{ controller, row, position, showsSize, selected }}
              hasTabStop={position === tabStop}
            />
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
