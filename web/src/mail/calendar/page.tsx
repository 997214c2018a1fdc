// The calendar's page: its toolbar, and the view below it. The shell loads this file when the calendar is first opened.
import { useEffect, useLayoutEffect, useState } from "preact/hooks";
import { choiceChanges } from "../../core/choices";
import { useStore } from "../../core/store";
import { t } from "../../core/texts";
import { calendarView } from "../choices";
import { isTurnedOff } from "../dav/client";
import { go, type Place } from "../place";
import { ToolButton } from "../ui/icons";
import { Menu } from "../ui/menu";
import { useShortcuts } from "../ui/shortcuts";
import { Blank, Problem, Waiting } from "../ui/states";
import { useIsNarrow } from "../ui/width";
import { Agenda, SearchResults } from "./agenda";
import { MINUTE, startOfDay, startOfMonth } from "./days";
import { ghost } from "./drag";
import { MonthGrid, WeekGrid } from "./grids";
import { startReminders } from "./reminders";
import { createOn } from "./sidebar";
import { isShown, occurrencesIn, progressOf, refreshCalendars, state, useCalendars, watch } from "./store";
import { type Focus, focusOf, headingOf, periodOf, placeOf, turned, VIEWS } from "./views";
import { whenText } from "./words";

export { Sidebar } from "./sidebar";

/** The build defines it as calendar.css, so that the page does not have these styles before it needs them. */
declare const CALENDAR_STYLES: string;
document.head.append(Object.assign(document.createElement("style"), { textContent: CALENDAR_STYLES }));

/** So many pages before and after the one that is shown are loaded too, so that turning to them awaits no request. */
const PAGES_AHEAD = { day: 14, week: 3, month: 1, list: 1 };
const VIEW_KEYS = { day: "d", week: "w", month: "m", list: "a" };

const show = (focus: Focus) => go(placeOf(focus));

function useNow(): number {
  const [, setTicks] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => setTicks((ticks) => ticks + 1), MINUTE);
    return () => clearInterval(timer);
  }, []);
  return Date.now();
}

function Toolbar({ focus, heading }: { focus: Focus; heading: string }) {
  const isNarrow = useIsNarrow();
  const showToday = () => show({ ...focus, day: startOfDay(Date.now()) });
  const views = VIEWS.map((view) => ({
    view,
    label: t(`calendar.view.${view}`),
    isChosen: view === focus.view,
    run: () => {
      if (!isNarrow) calendarView.set(view);
      show({ ...focus, view });
    },
  }));
  useShortcuts([
    { keys: ["t"], label: t("calendar.today"), group: "move", run: showToday },
    { keys: ["j", "n"], label: t("common.next"), group: "move", run: () => show(turned(focus, 1)) },
    { keys: ["k", "p"], label: t("common.previous"), group: "move", run: () => show(turned(focus, -1)) },
    ...views.map(({ view, label, run }) => ({ keys: [VIEW_KEYS[view]], label, group: "move" as const, run })),
    { keys: ["c"], label: t("calendar.new_event"), group: "write", run: () => createOn(focus.day) },
    { keys: ["Shift+↑↓←→ Enter"], label: t("calendar.move_event"), group: "act" },
    { keys: ["Alt+Shift+↑↓ Enter"], label: t("calendar.resize_event"), group: "act" },
    { keys: ["Delete"], label: t("calendar.delete"), group: "act" },
  ]);
  return (
    <div class="toolbar cal-toolbar">
      <button onClick={showToday}>{t("calendar.today")}</button>
      <ToolButton icon="left" label={t("common.previous")} onClick={() => show(turned(focus, -1))} />
      <ToolButton icon="right" label={t("common.next")} onClick={() => show(turned(focus, 1))} />
      <h1 id="cal-heading" aria-live="polite">
        {heading}
      </h1>
      {isNarrow ? (
        <Menu icon="columns" label={t("calendar.views")} items={views} />
      ) : (
        <>
          <ToolButton icon="print" label={t("calendar.print")} onClick={() => print()} />
          <div class="cal-views" role="group" aria-label={t("calendar.views")}>
            {views.map(({ view, label, isChosen, run }) => (
              <button key={view} aria-pressed={isChosen} onClick={run}>
                {label}
              </button>
            ))}
          </div>
        </>
      )}
    </div>
  );
}

/** Tells a screen reader where the arrow keys have taken an event. */
function GhostStatus() {
  const dragged = useStore(ghost);
  return (
    <p class="unseen" role="status">
      {dragged && whenText(dragged.when)}
    </p>
  );
}

export function Page({ at }: { at: Place }) {
  useStore(choiceChanges);
  const calendars = useCalendars().filter(isShown);
  const [isNarrow, now] = [useIsNarrow(), useNow()];
  const focus = focusOf(at, isNarrow);
  const { view, day } = focus;
  const period = periodOf(focus);
  const hrefs = calendars.map(({ href }) => href).join();
  useLayoutEffect(() => {
    const [earlier, later] = [-1, 1].map((sign) => periodOf(turned({ view, day }, sign * PAGES_AHEAD[view])));
    // The months in sight are asked for first.
    const stops = [periodOf({ view, day }), { start: earlier?.start ?? day, end: later?.end ?? day }].map((its) =>
      watch(its, isShown),
    );
    return () => stops.forEach((stop) => stop());
  }, [view, day, hrefs]);
  useEffect(() => {
    // From now on, the shell starts the reminders also when only mail is open.
    if (!calendarView.value) calendarView.set("week");
    startReminders();
    return () => ghost.set(undefined);
  }, []);

  const { isLoading, error, hasGaps } = progressOf(period, calendars);
  const shown = { period, now, occurrences: occurrencesIn(period, calendars) };
  const problem = error !== undefined && (
    <Problem text={t("calendar.not_loaded")} error={error} retry={() => void refreshCalendars()} />
  );
  if (!state.calendars && isTurnedOff(error))
    return (
      <>
        <h1 class="unseen">{t("mail.section.calendar")}</h1>
        <Blank icon="calendar" text={t("calendar.off")} />
      </>
    );
  if (at.search)
    return (
      <div class="cal-page">
        <div class="toolbar cal-toolbar">
          <ToolButton icon="back" label={t("mail.clear_search")} onClick={() => go({ page: "calendar" })} />
          <h1>{t("calendar.found", { text: at.search })}</h1>
        </div>
        {state.calendars ? <SearchResults text={at.search} {...{ calendars, now }} /> : problem || <Waiting />}
      </div>
    );
  return (
    <div class="cal-page" aria-busy={isLoading}>
      <Toolbar focus={focus} heading={headingOf(focus, isNarrow)} />
      {problem}
      {hasGaps && <p class="notice warning mail-problem">{t("calendar.gaps")}</p>}
      {view === "month" && <MonthGrid {...shown} month={startOfMonth(day)} />}
      {view === "list" && (isLoading ? <Waiting /> : <Agenda {...shown} />)}
      {(view === "day" || view === "week") && <WeekGrid {...shown} />}
      <ToolButton icon="plus" class="mail-compose" label={t("calendar.new_event")} onClick={() => createOn(day)} />
      <GhostStatus />
    </div>
  );
}
