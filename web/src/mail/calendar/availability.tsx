// The free time of a meeting's people side by side, and the first times that suit them all.
import { useEffect, useMemo, useState } from "preact/hooks";
import { myAddress } from "../../core/session";
import { locale, t } from "../../core/texts";
import { ToolButton } from "../ui/icons";
import { nameOf } from "../ui/people";
import {
  addDays,
  atMinute,
  dayAfter,
  overlaps,
  type Period,
  startOfDay,
  startOfWeek,
  type When,
  wholeDay,
} from "./days";
import type { Attendee } from "./event";
import { clashesOf, freeSlots, isBusyAt, monthsAround, WORK_END, WORK_START } from "./free_time";
import { minutesOn } from "./layout";
import { startingAt } from "./series";
import { fetchBusyTimes } from "./server";
import { format, hourText } from "./words";

const DAYS_ASKED = 28;
const SUGGESTIONS_MAX = 3;
const NAMED_DATES_MAX = 3;

/** By address. It is null if the server does not tell, and missing until the server has answered. */
export type BusyTimes = Map<string, Period[] | null>;

export function periodAround({ start }: When): Period {
  const monday = startOfWeek(start, 1);
  return { start: monday, end: dayAfter(monday, DAYS_ASKED) };
}

/** Each address is asked for once, until the period changes. The meeting itself is no busy time. */
export function useBusyTimes(addresses: string[], period: Period, ownUid?: string): BusyTimes {
  const [known, setKnown] = useState<Record<string, Period[] | null>>({});
  const keyOf = (address: string) => `${period.start} ${period.end} ${address}`;
  const missing = addresses.filter((address) => !(keyOf(address) in known));
  const question = missing.map(keyOf).join();
  useEffect(() => {
    if (missing.length === 0) return;
    void fetchBusyTimes(myAddress(), missing, period, ownUid)
      .catch(() => undefined)
      .then((found) => {
        const answers = missing.map((address) => [keyOf(address), found?.get(address) ?? null] as const);
        setKnown((old) => ({ ...old, ...Object.fromEntries(answers) }));
      });
    // eslint-disable-next-line react-hooks/exhaustive-deps -- `question` stands for the addresses and the period.
  }, [question]);
  return new Map(addresses.filter((one) => !missing.includes(one)).map((one) => [one, known[keyOf(one)] ?? null]));
}

interface Props {
  people: Attendee[];
  busy: BusyTimes;
  when: When;
  setWhen: (when: When) => void;
}

/** A picture of what `Availability` also says in words. A click moves the meeting. */
function Timetable({ people, busy, when, setWhen }: Props) {
  const day = startOfDay(when.start);
  const own = minutesOn(day, when);
  const first = Math.floor(Math.min(WORK_START - 60, own.top) / 60);
  const hourCount = Math.ceil(Math.max(WORK_END + 60, own.bottom) / 60) - first;
  const placeOf = (period: Period) => {
    const { top, bottom } = minutesOn(day, period);
    return { top: `${(100 * (top / 60 - first)) / hourCount}%`, height: `${(100 * (bottom - top)) / 60 / hourCount}%` };
  };
  const onClick = ({ currentTarget, clientY }: MouseEvent) => {
    const { top, height } = (currentTarget as Element).getBoundingClientRect();
    setWhen(startingAt(when, atMinute(day, 30 * Math.floor(2 * (first + ((clientY - top) / height) * hourCount)))));
  };
  return (
    <div class="cal-timetable" style={{ "--hours": hourCount, "--people": people.length }} aria-hidden>
      <div class="names">
        {people.map((one) => (
          <span key={one.email} title={nameOf(one)}>
            {nameOf(one)}
          </span>
        ))}
      </div>
      <div class="labels">
        {Array.from({ length: hourCount }, (_, index) => (
          <span key={index}>{hourText(atMinute(day, 60 * (first + index)))}</span>
        ))}
      </div>
      <div class="columns" onClick={onClick}>
        {people.map(({ email }) => (
          <div key={email} class={busy.get(email) === null ? "unknown" : ""}>
            {busy
              .get(email)
              ?.map((period) => overlaps(period, wholeDay(day)) && <span key={period.start} style={placeOf(period)} />)}
          </div>
        ))}
        <span class="meeting" style={placeOf(when)} />
      </div>
    </div>
  );
}

/** Who is busy on the series' other dates. */
function useClashes(people: Attendee[], when: When, dates: When[] | undefined, uid: string | undefined) {
  const others = useMemo(() => dates?.filter(({ start }) => start !== when.start) ?? [], [dates, when.start]);
  const addresses = others.length > 0 ? people.map(({ email }) => email) : [];
  const busy = useBusyTimes(addresses, monthsAround(others), uid);
  const answered = [...busy.keys()].join();
  // eslint-disable-next-line react-hooks/exhaustive-deps -- `answered` stands for the people and their times.
  const clashes = useMemo(() => clashesOf(others, people, ({ email }) => busy.get(email) ?? []), [others, answered]);
  return { clashes, busy, isComplete: busy.size === new Set(addresses).size };
}

/** `dates` are those of the meeting's series, and `uid` is its own if it is stored. */
export function Availability({ dates, uid, ...props }: Props & { dates?: When[]; uid?: string }) {
  const { people, busy, when, setWhen } = props;
  const { clashes, ...series } = useClashes(people, when, dates, uid);
  const isComplete = series.isComplete && people.every(({ email }) => busy.has(email));
  const namesOf = (some: Attendee[]) => new Intl.ListFormat(locale()).format(some.map(nameOf));
  const engaged = people.filter(({ email }) => isBusyAt(busy.get(email) ?? [], when));
  const unknown = people.filter(({ email }) => busy.get(email) === null || series.busy.get(email) === null);
  const problems = [
    engaged.length > 0 && t("calendar.busy_then", { names: namesOf(engaged) }),
    ...clashes
      .slice(0, NAMED_DATES_MAX)
      .map((one) => t("calendar.busy_on", { day: format("day", one.date.start), names: namesOf(one.people) })),
    clashes.length > NAMED_DATES_MAX && t("calendar.busy_on_more", { count: clashes.length - NAMED_DATES_MAX }),
  ].filter(Boolean);
  const needed = people.flatMap(({ email, isOptional }) => (isOptional ? [] : (busy.get(email) ?? [])));
  const range = { start: Math.max(Date.now(), startOfDay(when.start)), end: periodAround(when).end };
  const slots = isComplete ? freeSlots(needed, range, when.end - when.start, SUGGESTIONS_MAX) : [];
  const turn = (days: number) => setWhen(startingAt(when, addDays(when.start, days)));
  return (
    <div class="cal-availability">
      <div class="toolbar">
        <strong>{format("day", when.start)}</strong>
        <ToolButton icon="left" label={t("calendar.day_earlier")} onClick={() => turn(-1)} />
        <ToolButton icon="right" label={t("calendar.day_later")} onClick={() => turn(1)} />
      </div>
      <Timetable {...props} />
      <p class="small" role="status">
        {!isComplete ? (
          t("common.loading")
        ) : problems.length > 0 ? (
          <span class="cal-bad cal-clashes">{problems.join("\n")}</span>
        ) : (
          unknown.length < people.length && (
            <span class="cal-good">{t(unknown.length > 0 ? "calendar.others_free" : "calendar.all_free")}</span>
          )
        )}{" "}
        {unknown.length > 0 && <span class="muted">{t("calendar.time_unknown", { names: namesOf(unknown) })}</span>}
      </p>
      {slots.length > 0 && (
        <div class="cal-slots" role="group" aria-labelledby="cal-slots">
          <span id="cal-slots" class="muted small">
            {t("calendar.suits_all")}
          </span>
          {slots.map((slot, index) => (
            <button
              key={index}
              type="button"
              aria-pressed={slot.start === when.start}
              onClick={() => setWhen({ ...when, ...slot })}
            >
              {format("shortDayAndTime", slot.start)}
            </button>
          ))}
        </div>
      )}
    </div>
  );
}
