// What a user does to events: each action shows at once, and tells how it went, with a way to undo it.
import { t } from "../../core/texts";
import { move } from "../dav/client";
import { asPendingWrite } from "../lifecycle";
import { notify, notifyFailure } from "../ui/toasts";
import type { Fields } from "./event";
import { awaitRooms } from "./rooms";
import { type Edit, EmptySeries, ImmovableSeries, type Scope } from "./series";
import { fetchInstances, keyOf, type Occurrence } from "./server";
import { declinesByDeleting, inviteeOf, refreshCalendars, showWhile, tellsGuests } from "./store";
import { Conflict, createEvent, newHref, removeEvent, saveEdit, type Target, undoWrites, type Write } from "./writes";

let queue: Promise<unknown> = Promise.resolve();

/** One after the other, so that each builds on the one before. */
function inTurn<T>(work: () => Promise<T>): Promise<T> {
  const outcome = asPendingWrite(queue.then(work));
  queue = outcome.catch(() => undefined);
  return outcome;
}

/** The page's own refusals get their text. */
export function explained(error: unknown): unknown {
  if (error instanceof ImmovableSeries) return new Error(t("calendar.immovable"));
  if (error instanceof EmptySeries) return new Error(t("calendar.series_ends_too_early"));
  return error instanceof Conflict ? new Error(t("calendar.changed_elsewhere")) : error;
}

export const tellFailure = (error: unknown) => notifyFailure(t("calendar.not_saved"), explained(error));

function offerUndo(text: string, undo: () => Promise<unknown>): void {
  const run = () =>
    inTurn(undo)
      .finally(() => void refreshCalendars())
      .then(
        () => notify({ text: t("mail.undone") }),
        (error: unknown) => notifyFailure(t("mail.undo_failed"), explained(error)),
      );
  notify({ text, undo: () => void run() });
}

/** Only the server knows whether a change is news to the others. */
const isSilent = (writes: Write[]) => writes.every(({ hasSent }) => hasSent === false);

function tellDone(text: string, fields: Fields & { calendar: string }, writes: Write[]): void {
  const isTold = tellsGuests(fields) && !isSilent(writes);
  if (isTold && fields.attendees.some((one) => one.isRoom))
    for (const { href, to } of writes) if (to) awaitRooms(fields.calendar, href, fields.when.start);
  offerUndo(isTold ? t("calendar.guests_told", { done: text }) : text, () => undoWrites(writes, !inviteeOf(fields)));
}

export async function create(calendar: string, fields: Fields): Promise<void> {
  const href = newHref(calendar);
  const shown = { ...fields, calendar, href, key: keyOf(href), etag: "", uid: "" };
  const saving = inTurn(() => createEvent(href, fields));
  // The instances of a series have keys of their own, and would stand beside it.
  const writes = await showWhile({ key: shown.key, shown: fields.rule ? undefined : shown }, saving);
  tellDone(t("calendar.created"), shown, writes);
}

/** `occurrence` has the ETag of the version that `edit.before` shows. */
export async function change(target: Omit<Target, "expand">, edit: Edit): Promise<void> {
  const { occurrence } = target;
  const shown = { ...occurrence, ...edit.after };
  const saving = inTurn(() => saveEdit({ ...target, expand: fetchInstances }, edit));
  tellDone(t("calendar.saved"), shown, await showWhile({ key: occurrence.key, shown }, saving));
}

export async function answer(occurrence: Occurrence, scope: Scope, status: string): Promise<void> {
  const invitee = inviteeOf(occurrence);
  const attendees = occurrence.attendees.map((one) => (one === invitee ? { ...one, status } : one));
  // Other instances may have another answer than this one, so it is written even where it seems unchanged.
  const unanswered = occurrence.attendees.map((one) => (one === invitee ? { ...one, status: "" } : one));
  const edit = { before: { ...occurrence, attendees: unanswered }, after: { ...occurrence, attendees } };
  const target = { occurrence, scope, expand: fetchInstances, repeatsAnswer: invitee?.status === status };
  const saving = inTurn(() => saveEdit(target, edit));
  const writes = await showWhile({ key: occurrence.key, shown: edit.after }, saving);
  const address = occurrence.organizer?.email ?? "";
  notify({ text: isSilent(writes) ? t("calendar.saved") : t("read.event.sent", { address }) });
}

export async function remove(occurrence: Occurrence, scope: Scope): Promise<void> {
  const removing = inTurn(() => removeEvent({ occurrence, scope, expand: fetchInstances }, !inviteeOf(occurrence)));
  const done = t("calendar.deleted");
  const text = declinesByDeleting(occurrence) ? t("calendar.organizer_told", { done }) : done;
  tellDone(text, occurrence, await showWhile({ key: occurrence.key }, removing));
}

export async function moveToCalendar({ href, key }: Occurrence, calendar: string): Promise<void> {
  const destination = newHref(calendar);
  await showWhile(
    { key },
    inTurn(() => move(href, destination)),
  );
  offerUndo(t("calendar.moved"), () => move(destination, href));
}
