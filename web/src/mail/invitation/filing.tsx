// Below an event in a message: what the user's calendar has of it, that day, and the buttons that answer or file it.
import { useEffect, useRef, useState } from "preact/hooks";
import { myAddress } from "../../core/session";
import { t, word } from "../../core/texts";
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
import { withoutBidiControls } from "../ui/people";
import { notify, notifyFailure } from "../ui/toasts";
import { ANSWERS, type Click, outcomeOf } from "./click";
import { Day } from "./day";
import { askForProposal, type MeetingDate } from "./proposing";
import { fetchHeader, fetchStanding, type Mailed, post } from "./server";
import type { Standing } from "./standing";

const ANSWERABLE: Standing[] = ["new", "filed", "update_pending"];
const WARNINGS: Standing[] = [
  "outdated",
  "cancelled_since",
  "update_pending",
  "cancel_pending",
  "reply_pending",
  "doubted",
  "refused",
];
const SEARCHED_DAYS = 400;
const NAMED_RECIPIENTS_MAX = 3;

type Found = Awaited<ReturnType<typeof fetchStanding>>;
type Props = Opened & { event: CalendarEvent; text: string };

const isOwnAddress = (address = "") => [myAddress(), ...(state.me?.addresses ?? [])].includes(address.toLowerCase());

/** A message in a team's or a colleague's mailbox is for their calendar, unless the user takes part too. */
function calendarFor({ account, event }: Props): Collection | undefined {
  const writable = state.calendars?.filter(isWritable) ?? [];
  const takesPart = [event.organizer, ...event.attendees].some((one) => isOwnAddress(one?.email));
  const theirs = takesPart || account.isOwn ? [] : writable.filter(({ owner }) => owner === account.name);
  return theirs.find(({ name }) => name.endsWith("default")) ?? theirs[0] ?? writable[0];
}

async function comingInstances(href: string) {
  const coming = { start: Date.now(), end: Date.now() + SEARCHED_DAYS * DAY };
  const instances = await fetchInstances(href.replace(/[^/]*$/, ""), [href], coming);
  return instances.filter(({ when }) => when.end > coming.start).sort((a, b) => a.when.start - b.when.start);
}

/** Of a series that has begun and is in the calendar, it is the next instance. Undefined if that is over. */
async function comingTime(text: string, href: string | null): Promise<When | undefined> {
  const object = parse(text);
  const event = masterOf(object) ?? eventsOf(object)[0];
  const fields = event && readFields(object, event);
  if (fields && fields.when.end > Date.now()) return fields.when;
  if (!href || !fields?.rule) return undefined;
  return (await comingInstances(href))[0]?.when;
}

/** The dates of a filed series for which another time can be proposed. */
async function datesOfSeries(href: string, isAllDay: boolean): Promise<MeetingDate[]> {
  const instances = (await comingInstances(href)).filter(({ isCancelled }) => !isCancelled);
  if (instances.length === 0) throw new Error(t("invitation.refusal.no_proposal"));
  return instances.map(({ when, recurrenceId }) => ({
    when,
    instance: { start: recurrenceId ?? when.start, isAllDay },
  }));
}

/** Gives the text that tells what has happened. */
async function perform(calendar: string, click: Click, mailed: Mailed): Promise<string> {
  const receipt = await post(calendar, click, mailed);
  if (receipt.state === "refused") throw new Error(word("invitation.refusal", receipt.effect));
  const { key, to } = outcomeOf(click, receipt);
  const some = to.slice(0, NAMED_RECIPIENTS_MAX).join(t("read.event.comma"));
  const count = to.length - NAMED_RECIPIENTS_MAX;
  return t(key, { address: count > 0 ? t("common.and_more", { some, count }) : some });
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

function Warning({ standing, effect, doubt, sender, storedTime }: Found) {
  const text = t(`invitation.standing.${standing}`);
  if (standing !== "outdated") {
    const details = doubt
      ? [t(`invitation.doubt.${doubt}`, { sender: withoutBidiControls(sender ?? "") })]
      : standing === "refused"
        ? [word("invitation.refusal", effect)]
        : [];
    return <Note icon="warning" tone="warning" text={text} details={details} />;
  }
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
  const { standing, mailed, when, href, sender, proposal, storedTime } = data;
  const mayAnswer = ANSWERABLE.includes(standing) && !event.isCancelled && data.effect !== "own_meeting";
  const mayDecide = proposal?.state === "open" && data.state !== "refused";
  const given = ANSWERS.find((one) => standing === "filed" && one === data.answer?.toLowerCase());
  const apply = (click: Click) => run(click.action, () => perform(calendar.href, click, mailed));
  const button = (text: string, onClick: () => void) => (
    <button aria-disabled={!!running} onClick={() => running ?? onClick()}>
      {text}
    </button>
  );
  const isSeries = !!event.recurrence || event.hasExceptions;
  const propose = async (first: When) => {
    const dates = isSeries && href ? await datesOfSeries(href, event.isAllDay) : [{ when: first }];
    askForProposal(dates, given, async (click) => {
      notify({ text: await asPendingWrite(perform(calendar.href, click, mailed)) });
      await reload();
    });
  };
  const onProposalFailure = (failure: unknown) => notifyFailure(t("calendar.not_loaded"), failure);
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
            onClick={() => apply({ action: answer })}
          >
            {answer === given && <MailIcon name="check" />} {t(`read.event.button.${answer}`)}
          </button>
        ))}
      {mayAnswer &&
        when &&
        // Only the server knows the dates of a series, and only once the calendar has that version.
        (!isSeries || standing === "filed") &&
        button(t("invitation.propose"), () => void propose(when).catch(onProposalFailure))}
      {mayDecide && !proposal.is_for_series && button(t("invitation.take"), () => apply({ action: "take" }))}
      {mayDecide && button(t("invitation.refuse"), () => apply({ action: "refuse" }))}
      {standing === "doubted" &&
        sender &&
        button(t("invitation.trust", { sender: withoutBidiControls(sender) }), () =>
          apply({ action: "apply", sender }),
        )}
      {["cancel_pending", "reply_pending", "update_pending"].includes(standing) &&
        !mayAnswer &&
        button(t("invitation.apply"), () => apply({ action: "apply" }))}
      {!isWarning && (
        <p class="muted small">{t(`invitation.standing.${standing === "new" && !mayAnswer ? "absent" : standing}`)}</p>
      )}
    </div>
  );
  return (
    <>
      {isWarning && <Warning {...data} />}
      {mayDecide && storedTime && <p>{t("invitation.present_time", { time: whenText(storedTime) })}</p>}
      {(mayAnswer || mayDecide) && when ? (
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
  // Exchange names no organizer in an answer.
  const isScheduling =
    ["reply", "counter"].includes(method) || (["request", "cancel", "declinecounter"].includes(method) && !!organizer);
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
