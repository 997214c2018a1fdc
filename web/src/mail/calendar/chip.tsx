// An event in a view, and what the pointer and the keys do there.
import { useLayoutEffect, useRef } from "preact/hooks";
import { t, word } from "../../core/texts";
import { MailIcon } from "../ui/icons";
import { withoutBidiControls } from "../ui/people";
import { change } from "./actions";
import type { When } from "./days";
import { askToDelete, colourOf, showDetails } from "./details";
import { beginDrag, dragByKey, ghost, holdScrolling, slotAt } from "./drag";
import { editNewEvent } from "./editor";
import { isSame } from "./event";
import { clicked } from "./movement";
import { decliningRoom } from "./rooms";
import { withScope } from "./scope";
import type { Occurrence } from "./server";
import { inviteeOf, mayEdit, mayMove } from "./store";
import { format, hoursText, titleOf, whenText } from "./words";

/** "block" stands among the hours, "bar" across days, "line" in a day of the month, and "row" in the list. */
type Shape = "block" | "bar" | "line" | "row";

/** The handlers of a view's free space, where a click or a drag creates an event. */
export const freeSpace = {
  onPointerDown: (event: PointerEvent) => isOnFreeSpace(event) && beginDrag(event, undefined, editNewEvent),
  onClick: (event: MouseEvent) => {
    const slot = isOnFreeSpace(event) && slotAt(event);
    if (slot) editNewEvent(clicked(slot));
  },
  onTouchMove: holdScrolling,
};

const isOnFreeSpace = ({ target }: Event) => !(target as Element).closest("a, button");

/** An event that moves to another day is drawn anew, and gets the keyboard's focus back. */
let focusedKey: string | undefined;

function dropAt(occurrence: Occurrence, when: When): void {
  if (isSame(when, occurrence.when)) return ghost.set(undefined);
  const edit = { before: occurrence, after: { ...occurrence, when } };
  withScope(occurrence, "change", (scope) => change({ occurrence, scope }, edit));
}

function TimeText({ when, shape }: { when: When; shape: Shape }) {
  if (shape === "row") return <span class="time">{when.isAllDay ? t("calendar.all_day") : hoursText(when)}</span>;
  if (when.isAllDay) return null;
  return <span class="time">{shape === "block" ? hoursText(when) : format("time", when.start)}</span>;
}

interface Props {
  shape: Shape;
  /** Its place in the view. */
  style?: Record<string, string | number>;
}

export function Chip({ occurrence, shape, style }: Props & { occurrence: Occurrence }) {
  const { key, when, location, isCancelled } = occurrence;
  const element = useRef<HTMLButtonElement>(null);
  useLayoutEffect(() => {
    if (key === focusedKey && document.activeElement === document.body) element.current?.focus();
  }, [key]);
  const status = isCancelled ? "cancelled" : (inviteeOf(occurrence)?.status ?? "");
  const hasNoRoom = !!decliningRoom(occurrence);
  const isMovable = shape !== "row" && mayMove(occurrence);
  const drop = (to: When) => dropAt(occurrence, to);
  const onKeyDown = (event: KeyboardEvent) => {
    focusedKey = key;
    if (event.key === "Delete" && mayEdit(occurrence)) askToDelete(occurrence);
    else if (isMovable) dragByKey(event, occurrence, drop);
  };
  const [title, place] = [titleOf(occurrence), withoutBidiControls(location)];
  const notes = [word("calendar.status", status, ""), hasNoRoom && t("calendar.room_declined")];
  return (
    <button
      ref={element}
      class={`cal-event cal-${shape}`}
      style={{ ...style, "--colour": colourOf(occurrence) }}
      data-status={status}
      title={[title, whenText(when), place, ...notes].filter(Boolean).join(", ")}
      onClick={(event) => showDetails(occurrence, event.currentTarget)}
      onPointerDown={(event) => isMovable && beginDrag(event, occurrence, drop)}
      onKeyDown={onKeyDown}
    >
      <span class="text">
        <span class="title" dir="auto">
          {hasNoRoom && <MailIcon name="warning" />}
          {title}
        </span>{" "}
        <TimeText when={when} shape={shape} />{" "}
        {place && (shape === "block" || shape === "row") && <span class="place">{place}</span>}
      </span>
      {isMovable && shape !== "line" && <span class="cal-handle" />}
    </button>
  );
}

/** Where a dragged event would go. */
export function Ghost({ when, of, shape, style }: Props & { when: When; of?: Occurrence }) {
  return (
    <div
      class={`cal-event cal-${shape} cal-ghost`}
      style={{ ...style, "--colour": of ? colourOf(of) : "var(--accent)" }}
    >
      <span class="text">
        <span class="title">{titleOf(of ?? { title: "" })}</span>
        <TimeText when={when} shape={shape} />
      </span>
    </div>
  );
}
