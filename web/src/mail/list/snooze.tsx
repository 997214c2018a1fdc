// The dialog in which a user chooses until when to snooze, or when to send.
import { t } from "../../core/texts";
import { closeDialog, openDialog } from "../../ui/dialog";
import { Form, Input } from "../../ui/form";
import { CancelButton, moveFocusByArrows } from "./folder_choice";
import { formatDate, snoozeChoices } from "./times";

/** As a field of the type datetime-local has it. */
const localText = (time: Date) =>
  new Date(time.getTime() - time.getTimezoneOffset() * 60_000).toISOString().slice(0, 16);

function TimeChoice({ submit, choose }: { submit: string; choose: (time: Date) => void }) {
  const choices = snoozeChoices(new Date());
  const finish = (time: Date) => {
    closeDialog();
    choose(time);
  };
  const finishWithTyped = (text: string) => {
    const time = new Date(text);
    return time > new Date() ? Promise.resolve(finish(time)) : Promise.reject(new Error(t("mail.snooze_past")));
  };
  return (
    <div class="form mail-choice" onKeyDown={moveFocusByArrows}>
      <div class="options">
        {choices.map(({ name, time }) => (
          <button key={name} onClick={() => finish(time)}>
            <span>{t(`mail.snooze_until.${name}`)}</span>
            <span class="muted">
              {formatDate(time, {
                weekday: "short",
                month: "short",
                day: "numeric",
                hour: "numeric",
                minute: "2-digit",
              })}
            </span>
          </button>
        ))}
      </div>
      <Form submit={submit} extra={<CancelButton />} run={(values) => finishWithTyped(values.text("time"))}>
        <Input
          name="time"
          type="datetime-local"
          label={t("mail.snooze_custom")}
          initial={choices[0] && localText(choices[0].time)}
          required
        />
      </Form>
    </div>
  );
}

export const askForTime = (title: string, submit: string, choose: (time: Date) => void) =>
  openDialog(title, <TimeChoice submit={submit} choose={choose} />);

export const askForSnoozeTime = (choose: (time: Date) => void) =>
  askForTime(t("mail.snooze_title"), t("mail.snooze"), choose);
