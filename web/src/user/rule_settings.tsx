// What the pages for out-of-office and for filing rules share: both edit the console's rules of an account.
import { api } from "../core/api";
import type { Rules } from "../core/api_types";
import { useGet } from "../core/loading";
import { hasRole, myAddress } from "../core/session";
import { t } from "../core/texts";
import { ActionButton } from "../ui/action";
import { Notice } from "../ui/layout";

export type RuleChanges = Partial<Pick<Rules, "forward" | "rules" | "rules_version">> & {
  include_own_script?: boolean;
};

export const useRuleSettings = (address: string) => useGet("/accounts/{address}/rules", { address });

/** The help desk sees them, and may change only the out-of-office reply. */
export const mayEditRules = (address: string) => address === myAddress() || hasRole("domain-admin");

export async function saveRuleSettings(address: string, changes: RuleChanges): Promise<string> {
  await api.patch("/accounts/{address}/rules", { address, ...changes });
  return t("common.saved");
}

export function ScriptNotice({ address, settings }: { address: string; settings: Rules }) {
  const name = settings.own_script;
  if (settings.suspended) {
    return (
      <Notice tone="warning">
        <p>{t("rules.suspended")}</p>
        {mayEditRules(address) && (
          <ActionButton run={() => saveRuleSettings(address, { include_own_script: true })}>
            {t("rules.resume")}
          </ActionButton>
        )}
      </Notice>
    );
  }
  if (name === undefined) return null;
  return (
    <Notice tone="plain">
      <p>
        {t("rules.own_script", { name })} {settings.own_script_replies && t("rules.own_reply")}
      </p>
    </Notice>
  );
}
