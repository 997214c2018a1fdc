// Below an event in a message: what the user's calendar has of it, that day, and the buttons that answer or file it.
import { useEffect, useRef, useState } from "preact/hooks";
import { myAddress } from "../../core/session";
import { t } from "../../core/texts";
import { DAY, type When } from "../calendar/days";
import { readFields } from "../calendar/event";
import { eventsOf, masterOf } from "../calendar/series";
import { fetchInstances } from "../calendar/server";
import { isWritable, refreshCalendars, state, useCalendars } from "../calendar/store";
import { linkToDay } from "../calendar/views";
import { titleOf, whenText } from "../calendar/words";
import { importFile, isTurnedOff } from "../dav/client";
import type { Collection } from "../dav/collections";
import { parse } from "../dav/content_lines";
import { asPendingWrite } from "../lifecycle";
import type { CalendarEvent } from "../read/calendar";
import { Note } from "../read/note";
import type { Opened } from "../read/opened";
import { onStateChange } from "../store/accounts";
import { MailIcon } from "../ui/icons";
import { Problem } from "../ui/states";
import { notify, notifyFailure } from "../ui/toasts";
import { Day } from "./day";
import { type Answer, ANSWERS, fetchHeader, fetchStanding, post } from "./server";
import type { Standing } from "./standing";

const ANSWERABLE: Standing[] = ["new", "filed", "update_pending"];
const WARNINGS: Standing[] = [
  "outdated",
  "cancelled_since",
  "update_pending",
  "cancel_pending",
  "reply_pending",
  "refused",
];
const SEARCHED_DAYS = 400;

type Props = Opened & { event: CalendarEvent; text: string };

const isOwnAddress = (address = "") => [myAddress(), ...(state.me?.addresses ?? [])].includes(address.toLowerCase());

/** A message in a team's or a colleague's mailbox is for their calendar, unless the user takes part too. */
function calendarFor({ account, event }: Props): Collection | undefined {
  const writable = state.calendars?.filter(isWritable) ?? [];
  const takesPart = [event.organizer, ...event.attendees].some((one) => isOwnAddress(one?.email));
  const theirs = takesPart || account.isOwn ? [] : writable.filter(({ owner }) => owner === account.name);
  return theirs.find(({ name }) => name.endsWith("default")) ?? theirs[0] ?? writable[0];
}

/** Of a series that has begun and is in the calendar, it is the next instance. Undefined if that is over. */
async function comingTime(text: string, href: string | null): Promise<When | undefined> {
  const object = parse(text);
  const event = masterOf(object) ?? eventsOf(object)[0];
  const fields = event && readFields(object, event);
  if (fields && fields.when.end > Date.now()) return fields.when;
  if (!href || !fields?.rule) return undefined;
  const coming = { start: Date.now(), end: Date.now() + SEARCHED_DAYS * DAY };
  const instances = await fetchInstances(href.replace(/[^/]*$/, ""), [href], coming);
  return instances
    .map(({ when }) => when)
    .sort((a, b) => a.start - b.start)
    .find(({ end }) => end > coming.start);
}

/** Runs one piece of work at a time. */
function useWork(onDone: () => Promise<unknown>) {
  const [running, setRunning] = useState<string>();
  const run = (name: string, work: () => Promise<string>) => {
    if (running) return;
    setRunning(name);
    void asPendingWrite(work())
      .then(
        (text) => notify({ text }),
        (error: unknown) => notifyFailure(t("calendar.not_saved"), error),
      )
      .then(onDone)
      .finally(() => setRunning(undefined));
  };
  return { running, run };
}

/** It follows the calendar, so an answer from a phone shows here too. */
function useStanding(props: Props, calendar: string) {
  const { event, text } = props;
  const header = useRef<string>();
  const load = async () => {
    const mailed = { header: (header.current ??= await fetchHeader(props)), text, method: event.method };
    const receipt = await fetchStanding(calendar, mailed);
    return { ...receipt, mailed, when: await comingTime(text, receipt.href).catch(() => undefined) };
  };
  const [found, setFound] = useState<{ data?: Awaited<ReturnType<typeof load>>; error?: unknown }>({});
  const turn = useRef(0);
  const reload = async () => {
    const own = ++turn.current;
    const outcome = await load().then(
      (data) => ({ data }),
      (error: unknown) => ({ error }),
    );
    if (own === turn.current) setFound(outcome);
  };
  useEffect(() => {
    void reload();
    return onStateChange("Calendar", () => void reload());
    // eslint-disable-next-line react-hooks/exhaustive-deps -- `reload` depends on nothing else that can change.
  }, [calendar]);
  return { ...found, reload };
}

function Warning({ standing, reason, storedTime }: Awaited<ReturnType<typeof fetchStanding>>) {
  const text = t(`invitation.standing.${standing}`);
  if (standing !== "outdated")
    return <Note icon="warning" tone="warning" text={text} details={standing === "refused" ? [reason] : []} />;
  return (
    <Note icon="warning" tone="warning" text={text} details={storedTime ? [whenText(storedTime)] : []}>
      <a class="button" href={linkToDay(storedTime?.start ?? Date.now(), "week")}>
        {t("invitation.open_calendar")}
      </a>
    </Note>
  );
}

function Scheduling({ calendar, ...props }: Props & { calendar: Collection }) {
  const { event } = props;
  const { data, error, reload } = useStanding(props, calendar.href);
  const { running, run } = useWork(reload);
  if (error !== undefined) return <Problem text={t("calendar.not_loaded")} error={error} retry={() => void reload()} />;
  if (!data) return null;
  const { standing, mailed, when, href } = data;
  const organizer = event.organizer?.email ?? "";
  const isOrganizer = calendar.level === "owner" ? isOwnAddress(organizer) : organizer.toLowerCase() === calendar.owner;
  const mayAnswer = ANSWERABLE.includes(standing) && !event.isCancelled && !isOrganizer;
  const given = standing === "filed" ? data.answer?.toLowerCase() : undefined;
  const apply = (action: Answer | "apply") =>
    run(action, async () => {
      const receipt = await post(calendar.href, action, mailed);
      if (receipt.state === "refused") throw new Error(receipt.reason);
      // The server sends no answer for a meeting that is over.
      const isSent = action !== "apply" && (when ?? event.recurrence);
      return isSent ? t("read.event.sent", { address: organizer }) : t("invitation.applied");
    });
  const isWarning = WARNINGS.includes(standing);
  const actions = (
    <div class="actions" role="group" aria-label={t("read.event.answer")}>
      {mayAnswer &&
        ANSWERS.map((answer) => (
          <button
            key={answer}
            class={answer === (running ?? given) ? "primary" : ""}
            aria-pressed={answer === given}
            aria-disabled={!!running}
            onClick={() => answer !== given && apply(answer)}
          >
            {answer === given && <MailIcon name="check" />} {t(`read.event.button.${answer}`)}
          </button>
        ))}
      {data.state === "pending" && href && !mayAnswer && (
        <button aria-disabled={!!running} onClick={() => apply("apply")}>
          {t("invitation.apply")}
        </button>
      )}
      {!isWarning && (
        <p class="muted small">{t(`invitation.standing.${standing === "new" && !mayAnswer ? "absent" : standing}`)}</p>
      )}
    </div>
  );
  return (
    <>
      {isWarning && <Warning {...data} />}
      {mayAnswer && when ? (
        <Day title={titleOf({ title: event.summary })} owner={calendar.owner} text={props.text} {...{ when, href }}>
          {actions}
        </Day>
      ) : (
        actions
      )}
    </>
  );
}

/** For a file that asks for no answer, such as a ticket. An import matches by UID, so a second click adds nothing. */
function Adding({ calendar, text }: Props & { calendar: Collection }) {
  const { running, run } = useWork(refreshCalendars);
  const add = async () => {
    const { failed, problems } = await importFile(calendar.href, new Blob([text]));
    if (failed > 0) throw new Error(problems[0]);
    return t("invitation.standing.filed");
  };
  return (
    <div class="actions">
      <button aria-disabled={!!running} onClick={() => run("add", add)}>
        <MailIcon name="plus" /> {t("invitation.add")}
      </button>
    </div>
  );
}

export function Filing(props: Props) {
  useCalendars();
  useEffect(() => void refreshCalendars(), []);
  const { method, organizer, isCancelled } = props.event;
  const calendar = calendarFor(props);
  const isScheduling = ["request", "reply", "cancel"].includes(method) && !!organizer;
  if (calendar && isScheduling) return <Scheduling {...props} calendar={calendar} />;
  if (calendar)
    return ["", "publish", "request"].includes(method) && !isCancelled ? (
      <Adding {...props} calendar={calendar} />
    ) : null;
  if (state.error === undefined) return null;
  if (isTurnedOff(state.error))
    return method === "request" && !isCancelled ? <p class="muted small">{t("invitation.no_calendar")}</p> : null;
  return <Problem text={t("calendar.not_loaded")} error={state.error} retry={() => void refreshCalendars()} />;
}
