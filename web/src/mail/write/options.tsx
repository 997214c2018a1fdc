// The marks of a draft: the menu that sets them, and the row that shows them.
import { t } from "../../core/texts";
import { MailIcon, type MailIconName } from "../ui/icons";
import { Menu } from "../ui/menu";
import type { Draft } from "./draft";
import type { Importance } from "./types";

interface Mark {
  icon: MailIconName;
  label: string;
  isOn: boolean;
  run: () => void;
}

function marksIn(draft: Draft): Mark[] {
  const { importance, wantsReceipt = false } = draft.content;
  const level = (icon: MailIconName, its: Importance) => ({
    ...{ icon, label: t(`write.importance.${its}`), isOn: importance === its },
    run: () => draft.edit({ importance: importance === its ? undefined : its }),
  });
  const askForReceipt = () => draft.edit({ wantsReceipt: !wantsReceipt });
  return [
    level("urgent", "high"),
    level("unhurried", "low"),
    { icon: "opened", label: t("write.receipt"), isOn: wantsReceipt, run: askForReceipt },
  ];
}

export function Options({ draft }: { draft: Draft }) {
  const items = marksIn(draft).map((mark) => ({ ...mark, detail: mark.isOn ? "✓" : undefined }));
  return <Menu label={t("write.options")} hasText items={items} />;
}

export function ChosenMarks({ draft }: { draft: Draft }) {
  const chosen = marksIn(draft).filter(({ isOn }) => isOn);
  if (chosen.length === 0) return null;
  return (
    <div class="write-marks">
      {chosen.map(({ icon, label, run }) => (
        <button key={icon} type="button" class={icon} aria-label={t("write.remove", { name: label })} onClick={run}>
          <MailIcon name={icon} /> {label} <MailIcon name="close" />
        </button>
      ))}
    </div>
  );
}
