// Beside the view: the button for a new event, a small month, and the list of calendars.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { choiceChanges } from "../../core/choices";
import { useStore } from "../../core/store";
import { t } from "../../core/texts";
import { hiddenCalendars } from "../choices";
import type { Collection } from "../dav/collections";
import type { Place } from "../place";
import { MailIcon, ToolButton } from "../ui/icons";
import { Menu, type MenuItems } from "../ui/menu";
import { useIsNarrow } from "../ui/width";
import {
  askForCalendar,
  askForImport,
  askToRemoveCalendar,
  exportCalendar,
  showHiddenCalendars,
} from "./calendar_dialogs";
import { dayAfter, daysFrom, minuteOfDay, startOfDay, startOfMonth, startOfWeek } from "./days";
import { editNewEvent } from "./editor";
import { WORK_START } from "./free_time";
import { clicked } from "./movement";
import { showSharing } from "./sharing";
import { isFirst, isOwn, isShown, isWritable, useCalendars } from "./store";
import { type Focus, focusOf, linkToDay, periodOf } from "./views";
import { firstWeekday, format } from "./words";

const DAYS_BY_KEY: Record<string, number> = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -7, ArrowDown: 7 };

/** Today it begins at the next half hour, and on another day in the morning. */
export function createOn(day: number): void {
  editNewEvent(clicked({ day, minute: day === startOfDay(Date.now()) ? minuteOfDay(Date.now()) + 30 : WORK_START }));
}

/** One of its days is reached with Tab, and the others with the arrow keys. */
function SmallMonth({ focus }: { focus: Focus }) {
  const [own, setOwn] = useState({ from: focus.day, cursor: focus.day });
  const cursor = own.from === focus.day ? own.cursor : focus.day;
  const setCursor = (day: number) => setOwn({ from: focus.day, cursor: day });
  const grid = useRef<HTMLDivElement>(null);
  const followsKey = useRef(false);
  useLayoutEffect(() => {
    if (followsKey.current) grid.current?.querySelector<HTMLElement>("[tabindex='0']")?.focus();
    followsKey.current = false;
  }, [cursor]);
  const onKeyDown = (event: KeyboardEvent) => {
    const step = DAYS_BY_KEY[event.key];
    if (!step) return;
    event.preventDefault();
    followsKey.current = true;
    setCursor(dayAfter(cursor, step));
  };
  const month = startOfMonth(cursor);
  const days = daysFrom(startOfWeek(month, firstWeekday()), 42);
  const marked = periodOf(focus.view === "week" ? focus : { ...focus, view: "day" });
  const today = startOfDay(Date.now());
  return (
    <div class="cal-small-month">
      <div class="toolbar">
        <strong>{format("month", month)}</strong>
        <ToolButton
          icon="left"
          label={t("calendar.month_earlier")}
          onClick={() => setCursor(startOfMonth(cursor, -1))}
        />
        <ToolButton icon="right" label={t("calendar.month_later")} onClick={() => setCursor(startOfMonth(cursor, 1))} />
      </div>
      <div ref={grid} class="days" onKeyDown={onKeyDown}>
        {days.slice(0, 7).map((day, index) => (
          <span key={index} aria-hidden>
            {format("narrowWeekday", day)}
          </span>
        ))}
        {days.map((day) => (
          <a
            key={day}
            class={`${startOfMonth(day) === month ? "" : "cal-outside"} ${marked.start <= day && day < marked.end ? "marked" : ""}`}
            href={linkToDay(day, focus.view)}
            tabIndex={day === cursor ? 0 : -1}
            aria-label={format("fullDay", day)}
            aria-current={day === today && "date"}
          >
            {new Date(day).getDate()}
          </a>
        ))}
      </div>
    </div>
  );
}

function menuOf(calendar: Collection): MenuItems {
  const mayManage = isOwn(calendar) || calendar.level === "admin";

  return [
    { icon: "edit", label: t("calendar.name_and_colour"), run: () => askForCalendar(calendar) },
    mayManage && { icon: "people", label: t("calendar.share"), run: () => showSharing(calendar) },
    isWritable(calendar) && { icon: "upload", label: t("calendar.import"), run: () => askForImport(calendar) },
    { icon: "download", label: t("calendar.export"), run: () => exportCalendar(calendar) },
    !isFirst(calendar) && {
      icon: isOwn(calendar) ? "trash" : "close",
      label: t(isOwn(calendar) ? "calendar.delete" : "calendar.hide"),
      run: () => askToRemoveCalendar(calendar),
    },
  ];
}

function Calendars({
  title,
  calendars,
  add,
}: {
  title: string;
  calendars: Collection[];
  add: { label: string; onClick: () => void };
}) {
  return (
    <div role="group" aria-label={title}>
      <div class="group">
        <span>{title}</span>
        <ToolButton icon="plus" {...add} />
      </div>
      <ul>
        {calendars.map((calendar) => (
          <li key={calendar.href} style={{ "--colour": calendar.colour }}>
            <label title={isOwn(calendar) ? undefined : calendar.owner}>
              <input
                type="checkbox"
                checked={isShown(calendar)}
                onChange={() => hiddenCalendars.set([calendar.name], isShown(calendar))}
              />
              <span class="name">{calendar.title}</span>
            </label>
            <Menu label={t("calendar.menu_of", { name: calendar.title })} items={menuOf(calendar)} />
          </li>
        ))}
      </ul>
    </div>
  );
}

export function Sidebar({ at }: { at: Place }) {
  useStore(choiceChanges);
  const calendars = useCalendars();
  const focus = focusOf(at, useIsNarrow());
  if (calendars.length === 0) return null;
  return (
    <>
      <button class="primary compose" onClick={() => createOn(focus.day)}>
        <MailIcon name="plus" />
        {t("calendar.new_event")}
      </button>
      <div class="mail-folders cal-side">
        <SmallMonth focus={focus} />
        <Calendars
          title={t("calendar.own")}
          calendars={calendars.filter(isOwn)}
          add={{ label: t("calendar.new_calendar"), onClick: () => askForCalendar() }}
        />
        <Calendars
          title={t("calendar.others")}
          calendars={calendars.filter((one) => !isOwn(one))}
          add={{ label: t("calendar.open_other"), onClick: showHiddenCalendars }}
        />
      </div>
    </>
  );
}
