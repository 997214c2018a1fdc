import { choiceChanges } from "../../core/choices";
import { useStore } from "../../core/store";
import { t } from "../../core/texts";
import { Card } from "../../ui/layout";
import { imageSenders } from "../choices";

export function ReadingSettings() {
  useStore(choiceChanges);
  const { members } = imageSenders;
  const count = members.length;
  return (
    <Card title={t("read.settings.title")} text={t("read.settings.text")}>
      <div class="heading">
        <p>{count > 0 ? t("settings.image_senders", { count }) : t("read.settings.no_senders")}</p>
        {count > 1 && <button onClick={() => imageSenders.set(members, false)}>{t("read.settings.forget")}</button>}
      </div>
      {count > 0 && (
        <ul class="items settings-senders">
          {members.map((address) => (
            <li key={address} class="heading">
              <bdi>{address}</bdi>
              <button onClick={() => imageSenders.set([address], false)}>{t("common.remove")}</button>
            </li>
          ))}
        </ul>
      )}
    </Card>
  );
}
