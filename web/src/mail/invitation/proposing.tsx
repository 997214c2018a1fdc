// The dialog in which a guest proposes another time.
import { Fragment } from "preact";
import { useState } from "preact/hooks";
import { t } from "../../core/texts";
import { ask } from "../../ui/dialog";
import { Input, type Options, Select, type Values } from "../../ui/form";
import type { When } from "../calendar/days";
import { whenText } from "../calendar/words";
import { type Answer, ANSWERS, type Click, fieldValuesOf, whenOfFields } from "./click";

/** The comment travels in the URL. */
const COMMENT_CHARACTERS_MAX = 300;

/** A date of the meeting. Only those of a series have an `instance`. */
export type MeetingDate = Pick<Click, "instance"> & { when: When };

function Times({ dates }: { dates: MeetingDate[] }) {
  const [chosen, setChosen] = useState("0");
  const date = dates[Number(chosen)];
  if (!date) return null;
  const [start, end] = fieldValuesOf(date.when);
  const type = date.when.isAllDay ? "date" : "datetime-local";
  const options: Options = dates.map(({ when }, at) => [String(at), whenText(when)]);
  return (
    <>
      {date.instance && (
        <Select name="date" label={t("invitation.instead_of")} options={options} onChoice={setChosen} />
      )}
      <Fragment key={chosen}>
        <Input name="start" type={type} label={t("calendar.start")} initial={start} required />
        <Input name="end" type={type} label={t("calendar.end")} initial={end} required />
      </Fragment>
    </>
  );
}

/** The dialog stays open with its texts if `send` fails. */
export function askForProposal(dates: MeetingDate[], given: Answer | undefined, send: (click: Click) => Promise<void>) {
  const run = async (values: Values) => {
    const date = dates[values.number("date")];
    const when = date && whenOfFields(values.text("start"), values.text("end"), date.when.isAllDay);
    if (!when) throw new Error(t("invitation.needs_later_end"));
    if (when.start === date.when.start && when.end === date.when.end) throw new Error(t("invitation.same_time"));
    const action = values.text("answer") as Answer;
    await send({ action, when, instance: date.instance, comment: values.text("comment") });
  };
  const answers: Options = ANSWERS.map((answer) => [answer, t(`read.event.button.${answer}`)]);
  ask({
    title: t("invitation.propose"),
    submit: t("invitation.send_proposal"),
    run,
    fields: (
      <>
        <Times dates={dates} />
        <Select
          name="answer"
          label={t("invitation.answer_meanwhile")}
          options={answers}
          initial={given ?? "tentative"}
        />
        <Input name="comment" label={t("read.event.comment")} maxLength={COMMENT_CHARACTERS_MAX} />
      </>
    ),
  });
}
