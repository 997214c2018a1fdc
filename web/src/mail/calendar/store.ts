// The user's calendars, and their events by month. A month is fetched before it is shown, and again when its calendar's
// ctag changes. Edits that the server has not confirmed lie over these months, and never alter them.
import { useLayoutEffect, useState } from "preact/hooks";
import { myAddress } from "../../core/session";
import { Store } from "../../core/store";
import { t } from "../../core/texts";
import { hiddenCalendars } from "../choices";
import { type Collection, listCollections, ownPrincipal, type Principal } from "../dav/collections";
import { onReconnection, onStateChange } from "../store/accounts";
import { overlaps, type Period, startOfMonth } from "./days";
import type { Attendee, Fields } from "./event";
import { BLUE, COLOURS, GREY } from "./colours";
import { fetchOccurrences, type Occurrence } from "./server";

interface Month {
  /** The calendar's ctag when the last request was made. */
  ctag: string;
  loading: Promise<void>;
  occurrences?: Occurrence[];
  /** Some of its objects cannot be shown. */
  hasGaps?: boolean;
  error?: unknown;
}

/** Takes the place of the occurrence with this key. Without `shown`, that is removed. */
interface Overlay {
  key: string;
  shown?: Occurrence;
}

/** Beyond this many, those that nobody watches are dropped. */
const MONTHS_KEPT = 100;

/** Counts the changes of all that is in this file. */
export const revision = new Store(0);
const announce = () => revision.set(revision.value + 1);

export const state: { calendars?: Collection[]; me?: Principal; error?: unknown } = {};
const months = new Map<string, Month>();
const watches = new Set<{ period: Period; isWanted: (calendar: Collection) => boolean }>();
let overlays: Overlay[] = [];

export const calendarOf = (href: string) => state.calendars?.find((one) => one.href === href);
export const isShown = (calendar: Collection) => !hiddenCalendars.has(calendar.name);
export const isOwn = (calendar: Collection) => calendar.level === "owner";
export const isWritable = (calendar: Collection | undefined) => !!calendar && calendar.level !== "read";
export const isMine = ({ email }: Attendee) => email === myAddress() || !!state.me?.addresses.includes(email);

/** Whether that attendee or organizer is the one whose calendar it is. */
function isOwnerOf(calendar: Collection | undefined, person: Attendee): boolean {
  return !!calendar && (isOwn(calendar) ? isMine(person) : person.email === calendar.owner);
}

/** The calendar's owner among the attendees of a meeting that somebody else organizes. */
export function inviteeOf({ calendar, organizer, attendees }: Fields & { calendar: string }): Attendee | undefined {
  const its = calendarOf(calendar);
  return organizer && !isOwnerOf(its, organizer) ? attendees.find((one) => isOwnerOf(its, one)) : undefined;
}

/** Whether the server tells the guests of a change. */
export function tellsGuests(event: Fields & { calendar: string; recurrenceId?: number }): boolean {
  const { calendar, organizer, attendees, when, rule, recurrenceId } = event;
  const isOver = when.end <= Date.now() && !rule && recurrenceId === undefined;
  if (!organizer || isOver || inviteeOf(event)) return false;
  const isOurs = isMine(organizer) || isOwnerOf(calendarOf(calendar), organizer);
  return isOurs && attendees.some(({ email }) => email !== organizer.email);
}

/** Whether the server tells the organizer that the calendar's owner declines, if the event is deleted. */
export function declinesByDeleting(event: Occurrence): boolean {
  const invitee = inviteeOf(event);
  if (!invitee || event.isCancelled) return false;
  return event.recurrenceId !== undefined || (invitee.status !== "declined" && event.when.end > Date.now());
}

export const mayEdit = (occurrence: Occurrence) => isWritable(calendarOf(occurrence.calendar)) && !occurrence.isMasked;
/** An invitee can only answer, and set reminders. */
export const mayMove = (occurrence: Occurrence) => mayEdit(occurrence) && !inviteeOf(occurrence);

function monthsOf({ start, end }: Period): number[] {
  const all = [];
  for (let month = startOfMonth(start); month < end; month = startOfMonth(month, 1)) all.push(month);
  return all;
}

const keyOf = (calendar: Collection, month: number) => `${calendar.href} ${month}`;

/** The month's old events stay until the new ones have come. */
function loadMonth(calendar: Collection, start: number): Promise<void> {
  const key = keyOf(calendar, start);
  const old = months.get(key);
  if (old?.ctag === calendar.ctag && old.error === undefined) return old.loading;
  const month: Month = {
    ctag: calendar.ctag,
    occurrences: old?.occurrences,
    hasGaps: old?.hasGaps,
    loading: fetchOccurrences(calendar.href, { start, end: startOfMonth(start, 1) })
      .then(
        (found) => void Object.assign(month, found),
        (error: unknown) => void (month.error = error),
      )
      .then(announce),
  };
  months.set(key, month);
  return month.loading;
}

async function loadWatched(): Promise<void> {
  const watched = new Map<string, Promise<void>>();
  for (const { period, isWanted } of watches)
    for (const month of monthsOf(period))
      for (const calendar of state.calendars?.filter(isWanted) ?? [])
        watched.set(keyOf(calendar, month), loadMonth(calendar, month));
  for (const key of months.keys()) if (months.size > MONTHS_KEPT && !watched.has(key)) months.delete(key);
  await Promise.all(watched.values());
}

export const isFirst = (calendar: Collection) => isOwn(calendar) && calendar.name === "default";

/** The server's title for an account's first calendar is English. */
function titleOf(calendar: Collection): string {
  const isUntitled = ["", "Calendar", `Calendar (${calendar.owner})`].includes(calendar.title);
  return !isUntitled ? calendar.title : isOwn(calendar) ? t("mail.section.calendar") : calendar.owner;
}

/** The colours that no calendar has yet. */
export const spareColours = (calendars: Collection[]) =>
  COLOURS.map(({ hex }) => hex).filter((hex) => !calendars.some(({ colour }) => colour === hex));

/** The user's first calendar is blue, and others without a colour take the spare ones. */
function completed(calendars: Collection[]): Collection[] {
  const spare = spareColours(calendars).filter((hex) => ![BLUE, GREY].includes(hex));
  return calendars.map((one) => ({
    ...one,
    title: titleOf(one),
    colour: one.colour || (isFirst(one) ? BLUE : (spare.shift() ?? GREY)),
  }));
}

async function loadCalendars(): Promise<void> {
  try {
    const [calendars, me] = await Promise.all([listCollections("calendar"), state.me ?? ownPrincipal()]);
    const rank = (one: Collection) => (!isOwn(one) ? 2 : isFirst(one) ? 0 : 1);
    calendars.sort((a, b) => rank(a) - rank(b) || a.title.localeCompare(b.title));
    Object.assign(state, { calendars: completed(calendars), me, error: undefined });
  } catch (error) {
    state.error = error;
  }
  announce();
}

let running = Promise.resolve();
let next: Promise<void> | undefined;

/** Resolves when the watched months have all changes that were made before the call. It never fails. */
export function refreshCalendars(): Promise<void> {
  next ??= running = running.then(async () => {
    next = undefined;
    await loadCalendars();
    await loadWatched();
  });
  return next;
}

/** Keeps the period loaded for those calendars. Gives the function that ends it. */
export function watch(period: Period, isWanted: (calendar: Collection) => boolean): () => void {
  const entry = { period, isWanted };
  watches.add(entry);
  void (state.calendars ? loadWatched() : refreshCalendars());
  return () => watches.delete(entry);
}

const loadedMonths = (period: Period, calendars: Collection[]) =>
  calendars.flatMap((calendar) => monthsOf(period).map((month) => months.get(keyOf(calendar, month))));

export function progressOf(period: Period, calendars: Collection[]) {
  const all = loadedMonths(period, calendars);
  const error = state.error ?? all.find((month) => month?.error)?.error;
  const isLoading = !error && (!state.calendars || all.some((month) => !month?.occurrences));
  return { isLoading, error, hasGaps: all.some((month) => month?.hasGaps) };
}

/** By their start. */
export function occurrencesIn(period: Period, calendars: Collection[]): Occurrence[] {
  const found = new Map<string, Occurrence | undefined>();
  for (const month of loadedMonths(period, calendars))
    for (const one of month?.occurrences ?? []) found.set(one.key, one);
  for (const { key, shown } of overlays) found.set(key, shown);
  return [...found.values()]
    .flatMap((one) =>
      one && overlaps(one.when, period) && calendars.some(({ href }) => href === one.calendar) ? one : [],
    )
    .sort((a, b) => a.when.start - b.when.start || a.key.localeCompare(b.key));
}

/** Shows an edit at once, until the server has it or has refused it. */
export async function showWhile<T>(overlay: Overlay, work: Promise<T>): Promise<T> {
  overlays = [...overlays, overlay];
  announce();
  try {
    return await work;
  } finally {
    void refreshCalendars().then(() => {
      overlays = overlays.filter((one) => one !== overlay);
      announce();
    });
  }
}

/** Draws the component again at each change. */
export function useCalendars(): Collection[] {
  const [, setSeen] = useState(revision.value);
  useLayoutEffect(() => revision.listen(() => setSeen(revision.value)), []);
  return state.calendars ?? [];
}

const refreshIfWatched = () => void (watches.size > 0 && refreshCalendars());
onStateChange("Calendar", refreshIfWatched);
onReconnection(refreshIfWatched);
