import { useStore } from "../../core/store";
import { t } from "../../core/texts";
import { Card } from "../../ui/layout";
import { allowedSenders, senderChanges, setAllowedSenders } from "./consent";

export function ReadingSettings() {
  useStore(senderChanges);
  const count = allowedSenders().length;
  return (
    <Card title={t("read.settings.title")} text={t("read.settings.text")}>
      <div class="actions">
        <p>{count > 0 ? t("read.settings.senders", { count }) : t("read.settings.no_senders")}</p>
        {count > 0 && <button onClick={() => setAllowedSenders([])}>{t("read.settings.forget")}</button>}
      </div>
    </Card>
  );
}
