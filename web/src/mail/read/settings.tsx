import { useLoading } from "../../core/loading";
import { useStore } from "../../core/store";
import { t } from "../../core/texts";
import { Card } from "../../ui/layout";
import { countAllowedSenders, forgetAllowedSenders, senderChanges } from "./consent";

export function ReadingSettings() {
  const count = useLoading(String(useStore(senderChanges)), countAllowedSenders).data ?? 0;
  return (
    <Card title={t("read.settings.title")} text={t("read.settings.text")}>
      <div class="actions">
        <p>{count > 0 ? t("read.settings.senders", { count }) : t("read.settings.no_senders")}</p>
        {count > 0 && <button onClick={() => void forgetAllowedSenders()}>{t("read.settings.forget")}</button>}
      </div>
    </Card>
  );
}
