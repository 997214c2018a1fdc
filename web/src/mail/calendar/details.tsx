// The card that a click on an event opens beside it.
import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";
import { useLoading } from "../../core/loading";
import { t, word } from "../../core/texts";
import { closeDialog, openDialog } from "../../ui/dialog";
import { Linked } from "../read/text_part";
import { MailIcon, type MailIconName, ToolButton } from "../ui/icons";
import { Menu } from "../ui/menu";
import { withoutBidiControls } from "../ui/people";
import { notifyFailure } from "../ui/toasts";
import { compose } from "../write/composer";
import { answer, explained, remove } from "./actions";
import { editCopy, editEvent } from "./editor";
import { Guest } from "./guests";
import { decliningRoom, explainRefusal } from "./rooms";
import { withScope } from "./scope";
import type { Occurrence } from "./server";
import { calendarOf, inviteeOf, isMine, mayEdit, occurrencesIn, tellsGuests, useCalendars } from "./store";
import { reminderText, repeatText, titleOf, whenText } from "./words";
import { loadEvent, type Stored } from "./writes";

const ANSWERS = ["accepted", "tentative", "declined"] as const;
/** In pixels, about as in the style sheet. */
const CARD_WIDTH = 420;

export const colourOf = ({ colour, calendar }: Occurrence) =>
  colour && CSS.supports("color", colour) ? colour : (calendarOf(calendar)?.colour ?? "grey");

export const askToDelete = (occurrence: Occurrence) =>
  withScope(occurrence, "delete", (scope) => remove(occurrence, scope));

function Fact({ icon, children }: { icon: MailIconName; children: ComponentChildren }) {
  return (
    <div class="cal-fact">
      <MailIcon name={icon} />
      <div>{children}</div>
    </div>
  );
}

function Guests({ attendees, organizer }: Occurrence) {
  const people = attendees.filter((one) => !one.isRoom);
  const counts = [...ANSWERS, "needs-action"].flatMap((status) => {
    const count = people.filter((one) => one.status === status).length;
    return count > 0 ? t("calendar.answer_count", { count, answer: word("calendar.status", status) }) : [];
  });
  const isListed = attendees.some(({ email }) => email === organizer?.email);
  const all = organizer && !isListed ? [{ ...organizer, status: "accepted" }, ...attendees] : attendees;
  return (
    <Fact icon="people">
      <p class="muted small">{counts.join(" · ")}</p>
      <ul class="cal-guests">
        {all.map((one) => (
          <Guest key={one.email} guest={one} isOrganizer={one.email === organizer?.email} />
        ))}
      </ul>
    </Fact>
  );
}

function RoomRefusal({ occurrence }: { occurrence: Occurrence }) {
  const room = decliningRoom(occurrence);
  const { data } = useLoading(room && occurrence.etag, async () => room && explainRefusal(occurrence, room));
  return room && data ? (
    <Fact icon="warning">
      <p class="cal-bad">{data}</p>
    </Fact>
  ) : null;
}

function Answers({ occurrence, given }: { occurrence: Occurrence; given: string }) {
  const give = (status: string) => withScope(occurrence, "answer", (scope) => answer(occurrence, scope, status));
  return (
    <div class="actions cal-answers" role="group" aria-label={t("read.event.answer")}>
      {ANSWERS.map((status) => (
        <button
          key={status}
          class={status === given ? "primary" : ""}
          aria-pressed={status === given}
          onClick={() => give(status)}
        >
          {t(`read.event.button.${status}`)}
        </button>
      ))}
    </div>
  );
}

function writeToGuests(occurrence: Occurrence): void {
  const people = [occurrence.organizer ?? [], occurrence.attendees].flat().filter((one) => !one.isRoom && !isMine(one));
  const to = people.map(({ email }) => encodeURIComponent(email)).join();
  closeDialog();
  compose({ mailto: `mailto:${to}?subject=${encodeURIComponent(occurrence.title)}` });
}

function Details({ opened }: { opened: Occurrence }) {
  // Answers that arrive meanwhile are shown.
  const latest = occurrencesIn(opened.when, useCalendars()).find(({ key }) => key === opened.key);
  const occurrence = latest ?? opened;
  const { when, location, description, attendees, reminders, isPrivate, isCancelled } = occurrence;
  const { data: stored } = useLoading(occurrence.etag, () => loadEvent(occurrence));
  const rule = stored?.occurrence.rule;
  useEffect(() => {
    const closeOutside = ({ target }: Event) => target instanceof HTMLDialogElement && closeDialog();
    addEventListener("click", closeOutside);
    return () => removeEventListener("click", closeOutside);
  }, []);
  const withStored = (use: (stored: Stored) => void) =>
    Promise.resolve(stored ?? loadEvent(occurrence)).then(use, (error: unknown) => {
      closeDialog();
      notifyFailure(t("calendar.not_loaded"), explained(error));
    });
  const [calendar, invitee, isEditable] = [calendarOf(occurrence.calendar), inviteeOf(occurrence), mayEdit(occurrence)];
  return (
    <div class="cal-details" style={{ "--colour": colourOf(occurrence) }}>
      <div class="toolbar">
        {isEditable && <ToolButton icon="edit" label={t("common.edit")} onClick={() => void withStored(editEvent)} />}
        {isEditable && <ToolButton icon="trash" label={t("calendar.delete")} onClick={() => askToDelete(occurrence)} />}
        <Menu
          label={t("mail.more")}
          items={[
            !occurrence.isMasked && {
              icon: "copy",
              label: t("calendar.duplicate"),
              run: () => void withStored(editCopy),
            },
            attendees.length > 0 && {
              icon: "mail",
              label: t("calendar.write_to_guests"),
              run: () => writeToGuests(occurrence),
            },
          ]}
        />
        <ToolButton icon="close" label={t("common.close")} onClick={closeDialog} />
      </div>
      <div class="cal-fact">
        <span class="cal-swatch" />
        <div>
          <p>{whenText(when)}</p>
          {occurrence.recurrenceId !== undefined && (
            <p class="muted">{rule ? repeatText(rule) : t("calendar.repeats")}</p>
          )}
          {isCancelled && <p class="cal-bad">{t("read.event.cancelled")}</p>}
        </div>
      </div>
      {location && (
        <Fact icon="pin">
          <Linked text={withoutBidiControls(location)} />
        </Fact>
      )}
      {tellsGuests(occurrence) && <RoomRefusal occurrence={occurrence} />}
      {attendees.length > 0 && <Guests {...occurrence} />}
      {description && (
        <Fact icon="document">
          <p class="cal-description" dir="auto">
            <Linked text={description} />
          </p>
        </Fact>
      )}
      {reminders.length > 0 && <Fact icon="bell">{reminders.map(reminderText).join(t("read.event.comma"))}</Fact>}
      <Fact icon={isPrivate ? "lock" : "calendar"}>
        {[calendar?.title, isPrivate && t("calendar.private")].filter(Boolean).join(" · ")}
      </Fact>
      {invitee && isEditable && !isCancelled && <Answers occurrence={occurrence} given={invitee.status} />}
    </div>
  );
}

/** The style sheet places the card by these variables: beside its event if there is room, and within the window. */
export function showDetails(occurrence: Occurrence, anchor: Element): void {
  const { left, right, top } = anchor.getBoundingClientRect();
  const beside = right + CARD_WIDTH + 16 < innerWidth ? right + 8 : left - CARD_WIDTH - 8;
  const { style } = document.documentElement;
  style.setProperty("--card-left", `${beside > 0 ? beside : (innerWidth - CARD_WIDTH) / 2}px`);
  style.setProperty("--card-height-share", String(Math.min(0.95, Math.max(0.05, top / innerHeight))));
  openDialog(titleOf(occurrence), <Details opened={occurrence} />);
}
