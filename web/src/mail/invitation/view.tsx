// An event in a message.
import { useLoading } from "../../core/loading";
import { t, word } from "../../core/texts";
import { Facts } from "../../ui/layout";
import type { BodyPart } from "../jmap/types";
import { type CalendarEvent, readEvent } from "../read/calendar";
import { fetchText } from "../read/downloads";
import { formatterFor, organisersTimeText, recurrenceText, whenText } from "../read/event_words";
import { fullName } from "../read/header";
import { useLifetime } from "../read/lifetime";
import { Note } from "../read/note";
import type { Opened } from "../read/opened";
import { textsOf } from "../read/parts";
import { Linked } from "../read/text_part";
import { MailIcon } from "../ui/icons";
import { nameOf, withoutBidiControls } from "../ui/people";
import { ANSWERS } from "./click";
import { Filing } from "./filing";

/** The build defines it as invitation.css, so that the page does not have these styles before it needs them. */
declare const INVITATION_STYLES: string;
document.head.append(Object.assign(document.createElement("style"), { textContent: INVITATION_STYLES }));

const CALENDAR_BYTES_MAX = 1 << 20;
const LISTED_ATTENDEES_MAX = 12;

async function loadEvent({ account }: Opened, part: BodyPart, signal: AbortSignal) {
  const text = await fetchText(account.id, part, signal);
  const event = readEvent(text);
  if (!event) return null;
  // Here, since a date that cannot be written must not break the page.
  const texts = { when: whenText(event), there: organisersTimeText(event), repeats: recurrenceText(event) };
  return { event, text, texts };
}

function kindText({ method, isCancelled, isUpdate, attendees: [first] }: CalendarEvent): string {
  const answer = ANSWERS.find((one) => one === first?.status);
  if (isCancelled) return t("read.event.cancelled");
  if (method === "reply" && first && answer) return t(`read.event.said.${answer}`, { name: nameOf(first) });
  if (method === "request") return t(isUpdate ? "read.event.updated" : "read.event.invitation");
  return t(method === "counter" ? "read.event.counter" : "read.event.event");
}

function attendeesText({ attendees }: CalendarEvent): string {
  const names = attendees
    .slice(0, LISTED_ATTENDEES_MAX)
    .map((one) => nameOf(one) + word("read.event.status", one.status, ""));
  const [some, count] = [names.join(t("read.event.comma")), attendees.length - names.length];
  return count > 0 ? t("common.and_more", { some, count }) : some;
}

export function Invitation({ part, ...opened }: Opened & { part: BodyPart }) {
  const key = part.size <= CALENDAR_BYTES_MAX ? (part.blobId ?? undefined) : undefined;
  const signal = useLifetime();
  const { data, error } = useLoading(key, () => loadEvent(opened, part, signal));
  if (error !== undefined) return <Note icon="calendar" text={t("read.event.unreadable")} />;
  if (!data) return null;
  const { event, text, texts } = data;
  const { start, location, organizer, otherEventCount } = event;
  const description = textsOf(opened.body).length === 0 && event.description;
  return (
    <div class={`read-event ${event.isCancelled ? "read-cancelled" : ""}`}>
      <div class="read-date" aria-hidden="true">
        <span>{start && formatterFor(start, { month: "short" }).format(start.date)}</span>
        {start ? start.date[start.isExact ? "getDate" : "getUTCDate"]() : <MailIcon name="calendar" />}
      </div>
      <div>
        <p class="read-kind">{kindText(event)}</p>
        <h3 dir="auto">{withoutBidiControls(event.summary) || t("common.no_subject")}</h3>
      </div>
      <Facts
        facts={[
          [t("read.event.when"), [texts.when, texts.repeats, texts.there].filter(Boolean).join("\n")],
          [t("read.event.where"), location && <Linked text={location} />],
          [t("read.event.organizer"), organizer && fullName(organizer)],
          [t("read.event.attendees"), event.method !== "reply" && attendeesText(event)],
          [t("read.event.comment"), event.comment],
          [t("read.event.description"), description && <Linked text={description} />],
        ]}
      />
      {otherEventCount > 0 && <p class="muted">{t("read.event.others", { count: otherEventCount })}</p>}
      <Filing {...opened} event={event} text={text} />
    </div>
  );
}
