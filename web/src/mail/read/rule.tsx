// Makes a rule that files mail like the open message.
import { api } from "../../core/api";
import type { Condition, Rule } from "../../core/api_types";
import { myAddress } from "../../core/session";
import { t } from "../../core/texts";
import { openDialog } from "../../ui/dialog";
import { RuleEditor } from "../../user/rules";
import { nameOf } from "../ui/people";
import { notify } from "../ui/toasts";
import type { Opened } from "./opened";

const RULES = "/accounts/{address}/rules";
const RULE_NAME_CHARACTERS_MAX = 30;

/** For the message's mailing list, or else for its sender. */
function ruleFor({ email, body }: Opened): Rule {
  const list = /<([^<>]+)>/.exec(body["header:List-Id:asText"] ?? "")?.[1];
  const [from] = email.from ?? [];
  const condition: Condition = list
    ? { field: "list", test: "contains", value: list }
    : { field: "from", test: "is", value: from?.email ?? "" };
  const name = [...(list ?? (from ? nameOf(from) : ""))].slice(0, RULE_NAME_CHARACTERS_MAX).join("");
  return { name, match: "all", conditions: [condition], action: "move", target: "" };
}

export function makeRule(opened: Opened): void {
  const address = myAddress();
  const save = async (rule: Rule) => {
    const { rules, rules_version, suspended } = await api.get(RULES, { address });
    await api.patch(RULES, { address, rules: [...rules, rule], rules_version });
    notify({ text: t(suspended ? "rules.suspended" : "read.rule_saved") });
  };
  openDialog(t("rules.add"), <RuleEditor address={address} rule={ruleFor(opened)} save={save} />);
}
