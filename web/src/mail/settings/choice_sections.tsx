// The sections with the choices of mail/choices.ts.
import { useChoice } from "../../core/choices";
import { formatDuration } from "../../core/format";
import { t } from "../../core/texts";
import { Preferences } from "../../shell/preferences";
import { Card } from "../../ui/layout";
import {
  conversations,
  density,
  format,
  listWidth,
  readingPane,
  shortcuts,
  sideWidth,
  undoSeconds,
  usualReminder,
} from "../choices";
import { ReadingSettings } from "../read/settings";
import { UNDO_CHOICES } from "../write/preferences";
import { ChoiceCheckbox, ChoiceSelect } from "./controls";

function ColumnWidths() {
  const isDragged = [useChoice(sideWidth), useChoice(listWidth)].some(Boolean);
  const reset = () => [sideWidth, listWidth].forEach((width) => width.set(""));
  return (
    <div class="heading">
      <p class="muted">{t("settings.widths")}</p>
      <button aria-disabled={!isDragged} onClick={reset}>
        {t("settings.reset_widths")}
      </button>
    </div>
  );
}

export const AppearanceSection = () => (
  <>
    <Card title={t("settings.language_and_theme")}>
      <Preferences />
    </Card>
    <Card title={t("settings.list")}>
      <div class="side-by-side">
        <ChoiceSelect
          choice={density}
          label={t("settings.density")}
          texts={{ comfortable: t("settings.comfortable"), compact: t("settings.compact") }}
        />
        <ChoiceSelect
          choice={readingPane}
          label={t("settings.pane")}
          texts={{ right: t("settings.pane_right"), off: t("common.off") }}
        />
      </div>
      <ChoiceCheckbox choice={conversations} label={t("settings.conversations")} />
      <ColumnWidths />
    </Card>
  </>
);

const undoTexts = () =>
  Object.fromEntries(UNDO_CHOICES.map((seconds) => [seconds, seconds ? formatDuration(seconds) : t("common.off")]));

const reminderTexts = () =>
  Object.fromEntries(
    usualReminder.values?.map((one) => [one, one === "off" ? t("common.off") : formatDuration(60 * Number(one))]) ?? [],
  );

export const HabitsSection = () => (
  <>
    <Card title={t("write.settings")}>
      <div class="side-by-side">
        <ChoiceSelect
          choice={format}
          label={t("write.format")}
          texts={{ rich: t("write.rich"), plain: t("write.plain") }}
        />
        <ChoiceSelect<string> choice={undoSeconds} label={t("write.undo_time")} texts={undoTexts()} />
      </div>
    </Card>
    <ReadingSettings />
    <Card title={t("mail.section.calendar")}>
      <ChoiceSelect<string> choice={usualReminder} label={t("settings.reminder")} texts={reminderTexts()} />
    </Card>
    <Card title={t("settings.keyboard")}>
      <ChoiceCheckbox choice={shortcuts} label={t("mail.use_shortcuts")} />
    </Card>
  </>
);
