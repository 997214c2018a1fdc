// What the pages for out-of-office and for filing rules share: both edit the one Sieve script of the console.
import { api, path } from "../core/api";
import { useGet } from "../core/loading";
import { t } from "../core/texts";
import { ActionButton } from "../ui/action";
import { Notice } from "../ui/layout";

export interface Condition {
  field: string;
  test: string;
  value: string;
}

export interface Rule {
  name: string;
  match: string;
  conditions: Condition[];
  action: string;
  target: string;
}

export interface RuleSettings {
  vacation?: { enabled: boolean; subject: string; text: string; first_day: string; last_day: string; zone: string };
  forward?: { to: string[]; keep: boolean };
  rules: Rule[];
  rules_version: string;
  suspended: boolean;
  included: boolean;
  own_script?: string;
}

export const useRuleSettings = (address: string) => useGet<RuleSettings>(path`/accounts/${address}/rules`);

/** A hand-written script is included only if the page has told of it, so `shown` is what the page has. */
export async function saveRuleSettings(
  address: string,
  shown: RuleSettings,
  changes: Partial<RuleSettings>,
): Promise<string> {
  await api.patch(path`/accounts/${address}/rules`, { ...changes, include_own_script: shown.own_script !== undefined });
  return t("common.saved");
}

export function ScriptNotice({ address, settings }: { address: string; settings: RuleSettings }) {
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
