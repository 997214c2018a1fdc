// An event in a message, and the buttons that answer an invitation.
import { useState } from "preact/hooks";
import { useLoading } from "../../core/loading";
import { t, word } from "../../core/texts";
import { Facts } from "../../ui/layout";
import { setKeyword } from "../actions";
import type { BodyPart } from "../jmap/types";
import { allAccounts } from "../store/accounts";
import { MailIcon } from "../ui/icons";
import { nameOf, withoutBidiControls } from "../ui/people";
import { notify, notifyFailure } from "../ui/toasts";
import { ownAddressTest } from "../write/identities";
import { sendPrepared } from "../write/prepared";
import { type Answer, type CalendarEvent, type Person, readEvent } from "./calendar";
import { useLifetime } from "./lifetime";
import { fetchText } from "./downloads";
import { formatterFor, organisersTimeText, recurrenceText, whenText } from "./event_words";
import { fullName } from "./header";
import { Note } from "./note";
import type { Opened } from "./opened";
import { textsOf } from "./parts";
import { Linked } from "./text_part";

const CALENDAR_BYTES_MAX = 1 << 20;
const LISTED_ATTENDEES_MAX = 12;
const ANSWERS: Answer[] = ["accepted", "tentative", "declined"];

/** The answer is kept with the Email, so that each device shows it. */
const keywordOf = (answer: Answer) => `$invitation_${answer}`;

const isTeam = (address: string) => allAccounts().some(({ isOwn, name }) => !isOwn && name === address.toLowerCase());

/** `me` is the user as an attendee. One who was invited through a list is not among them, and answers all the same. */
async function loadEvent({ account }: Opened, part: BodyPart, signal: AbortSignal) {
  const [file, isOwn] = await Promise.all([fetchText(account.id, part, signal), ownAddressTest(account)]);
  const event = readEvent(file);
  if (!event) return null;
  const unlisted: Person = { name: null, email: account.name, status: "needs-action" };
  // The user may also write for a team that is invited too.
  const me =
    event.attendees.find(({ email }) => email.toLowerCase() === account.name) ??
    event.attendees.find(({ email }) => isOwn(email) && !isTeam(email)) ??
    unlisted;
  const organizer = event.organizer?.email ?? "";
  const mayAnswer = event.method === "request" && !event.isCancelled && organizer.includes("@") && !isOwn(organizer);
  // Here, since a date that cannot be written must not break the page.
  const texts = { when: whenText(event), there: organisersTimeText(event), repeats: recurrenceText(event) };
  return { event, texts, me: mayAnswer ? me : undefined };
}

function Answers({ account, email, event, me }: Opened & { event: CalendarEvent; me: Person }) {
  const [sending, setSending] = useState<Answer>();
  const given = ANSWERS.find((answer) => email.keywords[keywordOf(answer)]);
  const send = async (answer: Answer) => {
    if (sending || answer === given || !event.organizer) return;
    const to = { name: event.organizer.name, email: event.organizer.email };
    setSending(answer);
    try {
      await sendPrepared({
        account,
        from: me.email,
        to: [to],
        subject: t(`read.event.subject.${answer}`, { summary: event.summary.replace(/\s+/g, " ") }),
        text: `${t(`read.event.said.${answer}`, { name: nameOf(me) })}\n\n${event.summary}\n${whenText(event)}\n`,
        calendar: event.reply(me, answer, new Date()),
      });
      if (given) setKeyword(account, [email], keywordOf(given), false);
      setKeyword(account, [email], keywordOf(answer), true);
      notify({ text: t("read.event.sent", { address: to.email }) });
    } catch (error) {
      notifyFailure(t("read.event.send_failed"), error);
    } finally {
      setSending(undefined);
    }
  };
  return (
    <div class="actions" role="group" aria-label={t("read.event.answer")}>
      {ANSWERS.map((answer) => (
        <button
          key={answer}
          class={answer === (sending ?? given) ? "primary" : ""}
          aria-pressed={answer === given}
          aria-disabled={sending !== undefined}
          onClick={() => void send(answer)}
        >
          {answer === given && <MailIcon name="check" />} {t(`read.event.button.${answer}`)}
        </button>
      ))}
    </div>
  );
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
  const { event, texts, me } = data;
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
      {me && <Answers {...opened} event={event} me={me} />}
    </div>
  );
}
