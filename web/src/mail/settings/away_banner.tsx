// Reminds the user that the out-of-office reply is on.
import { useStore } from "../../core/store";
import { t } from "../../core/texts";
import { ActionButton } from "../../ui/action";
import { call, errorOf } from "../jmap/client";
import { ownAccount } from "../store/accounts";
import { syncSettings, vacation } from "./sync";

async function turnOff(): Promise<void> {
  const update = { singleton: { isEnabled: false } };
  const { notUpdated } = await call("VacationResponse/set", { accountId: ownAccount().id, update });
  if (notUpdated?.singleton) throw errorOf(notUpdated.singleton);
  await syncSettings();
}

export function AwayBanner() {
  const { isEnabled, fromDate, toDate } = useStore(vacation) ?? {};
  const now = new Date().toISOString();
  if (!isEnabled || (fromDate && now < fromDate) || (toDate && now > toDate)) return null;
  return (
    <p class="settings-away warning">
      <a href="#/settings/away">{t("settings.away_is_on")}</a>
      <ActionButton run={turnOff}>{t("mail.turn_off")}</ActionButton>
    </p>
  );
}
