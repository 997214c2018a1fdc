// The user's day around an invitation, with the events that conflict with it.
import type { ComponentChildren } from "preact";
import { useLayoutEffect } from "preact/hooks";
import { useLoading } from "../../core/loading";
import { myAddress } from "../../core/session";
import { t } from "../../core/texts";
import { comingDates } from "../calendar/dates";
import { dayAfter, overlaps, startOfDay, type When, wholeDay } from "../calendar/days";
import { ruleOf } from "../calendar/event";
import { isBusyAt, monthsAround } from "../calendar/free_time";
import { masterOf } from "../calendar/series";
import { fetchBusyTimes, type Occurrence } from "../calendar/server";
import { inviteeOf, isOwn, occurrencesIn, progressOf, useCalendars, watch } from "../calendar/store";
import { linkToDay } from "../calendar/views";
import { format, hoursText, titleOf } from "../calendar/words";
import { parse, textOf } from "../dav/content_lines";
import { MailIcon } from "../ui/icons";

/** Before and after the invitation. */
const NEIGHBOURS_MAX = 2;
const CONFLICTS_MAX = 6;
/** Of a longer event only the beginning is compared, so that a stranger cannot make the page fetch centuries. */
const DAYS_MAX = 31;

interface Props {
  title: string;
  when: When;
  /** The invitation's iCalendar text. */
  text: string;
  /** Whose calendars count. */
  owner: string;
  /** Of the invitation's own event, if a calendar has it. */
  href: string | null;
  /** They appear together with the day, which would otherwise move them from under the pointer. */
  children: ComponentChildren;
}

const isAttended = (event: Occurrence) => !event.isCancelled && inviteeOf(event)?.status !== "declined";

/** The later dates of a series on which the owner is busy. Null if the page cannot tell. */
async function findClashes({ text, when, owner }: Omit<Props, "title" | "href" | "children">, mayAsk: boolean) {
  const object = parse(text);
  const master = masterOf(object);
  if (!master || !(ruleOf(master) || textOf(master, "rdate"))) return [];
  const dates = comingDates(object, when.start)?.filter(({ start }) => start !== when.start);
  if (dates?.length === 0) return [];
  if (!dates || !mayAsk) return null;
  const busy = (await fetchBusyTimes(myAddress(), [owner], monthsAround(dates), textOf(master, "uid"))).get(owner);
  return busy ? dates.filter((date) => isBusyAt(busy, date)) : null;
}

function LaterConflicts({ clashes }: { clashes: When[] }) {
  return (
    <p class="invitation-later">
      <em>{t("invitation.later_conflicts", { count: clashes.length })}</em>
      {clashes.slice(0, CONFLICTS_MAX).map(({ start }) => (
        <a key={start} href={linkToDay(start)}>
          {format("date", start)}
        </a>
      ))}
    </p>
  );
}

export function Day({ title, when, text, owner, href, children }: Props) {
  const calendars = useCalendars().filter((one) => one.owner === owner);
  const [start, end] = [
    startOfDay(when.start),
    Math.min(Math.max(wholeDay(when.start).end, when.end), dayAfter(when.start, DAYS_MAX)),
  ];
  useLayoutEffect(() => watch({ start, end }, (one) => one.owner === owner), [start, end, owner]);
  const { isLoading, error } = progressOf({ start, end }, calendars);
  // In another's busy time, the server would count the filed meeting itself.
  const mayAsk = !href || calendars.some(isOwn);
  const { data: clashes } = useLoading(`${owner} ${when.start}`, () =>
    findClashes({ text, when, owner }, mayAsk).catch(() => null),
  );
  if (isLoading || clashes === undefined) return null;
  if (error !== undefined) return <>{children}</>;

  const others = occurrencesIn({ start, end }, calendars).filter((one) => one.href !== href && isAttended(one));
  const conflicts = others.filter((one) => !one.isFree && overlaps(one.when, when));
  const rest = others.filter((one) => !conflicts.includes(one));
  const near = [
    ...rest.filter((one) => one.when.start < when.start).slice(-NEIGHBOURS_MAX),
    ...rest.filter((one) => one.when.start >= when.start).slice(0, NEIGHBOURS_MAX),
  ];
  const rows = [
    { key: "", title, when, kind: "invited" },
    ...near.map((one) => ({ ...one, title: titleOf(one), kind: "" })),
    ...conflicts.slice(0, CONFLICTS_MAX).map((one) => ({ ...one, title: titleOf(one), kind: "conflict" })),
  ].sort((a, b) => a.when.start - b.when.start);
  return (
    <>
      <div class="invitation-day">
        <p>
          <a href={linkToDay(start)}>{format("day", start)}</a>
          {(conflicts.length > 0 || !clashes?.length) && (
            <span class={conflicts.length > 0 ? "bad" : "good"}>
              <MailIcon name={conflicts.length > 0 ? "warning" : "check"} />
              {conflicts.length > 0
                ? t("invitation.conflicts", { count: conflicts.length })
                : t("invitation.no_conflict")}
            </span>
          )}
        </p>
        {rows.length > 1 && (
          <ul>
            {rows.map((row) => (
              <li key={row.key} class={row.kind}>
                <span>{row.when.isAllDay ? t("calendar.all_day") : hoursText(row.when)}</span>
                <bdi>{row.title}</bdi>
                {row.kind === "conflict" && <em>{t("invitation.conflict")}</em>}
              </li>
            ))}
          </ul>
        )}
        {!clashes && <p class="invitation-later muted">{t("invitation.one_date_checked")}</p>}
        {!!clashes?.length && <LaterConflicts clashes={clashes} />}
      </div>
      {children}
    </>
  );
}
