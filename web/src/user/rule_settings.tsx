// What the pages for out-of-office and for filing rules share: both edit the one Sieve script of the console.
import { api } from "../core/api";
import type { Rules } from "../core/api_types";
import { useGet } from "../core/loading";
import { t } from "../core/texts";
import { ActionButton } from "../ui/action";
import { Notice } from "../ui/layout";

export type RuleChanges = Partial<Pick<Rules, "vacation" | "forward" | "rules" | "rules_version">>;

export const useRuleSettings = (address: string) => useGet("/accounts/{address}/rules", { address });

/** A hand-written script is included only if the page has told of it, so `shown` is what the page has. */
export async function saveRuleSettings(address: string, shown: Rules, changes: RuleChanges): Promise<string> {
  await api.patch("/accounts/{address}/rules", {
    address,
    ...changes,
    include_own_script: shown.own_script !== undefined,
  });
  return t("common.saved");
}

export function ScriptNotice({ address, settings }: { address: string; settings: Rules }) {
  const name = settings.own_script;
  if (settings.suspended) {
    return (
      <Notice tone="warning">
        <p>{t("rules.suspended")}</p>
        <ActionButton run={() => saveRuleSettings(address, settings, {})}>{t("rules.resume")}</ActionButton>
      </Notice>
    );
  }
  if (name === undefined) return null;
  return <Notice tone="plain">{t("rules.own_script", { name })}</Notice>;
}
