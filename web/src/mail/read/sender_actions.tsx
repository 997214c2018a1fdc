// What a user can do about a sender: block, unsubscribe, or file its mail by a rule.
import { api } from "../../core/api";
import type { Condition, Rule } from "../../core/api_types";
import { myAddress } from "../../core/session";
import { Store } from "../../core/store";
import { t } from "../../core/texts";
import { openDialog } from "../../ui/dialog";
import { RuleEditor } from "../../user/rules";
import { Batch } from "../jmap/client";
import type { EmailBody, Id } from "../jmap/types";
import { nameOf } from "../ui/people";
import { notify, notifyFailure } from "../ui/toasts";
import { compose } from "../write/composer";
import type { Opened } from "./opened";
import { linkTarget } from "./references";

declare module "../jmap/types" {
  interface Methods {
    "Email/unsubscribe": [{ accountId: Id; emailId: Id }, { host: string }];
  }
}

const SENDERS = "/accounts/{address}/senders";
const RULES = "/accounts/{address}/rules";
const RULE_NAME_CHARACTERS_MAX = 30;

export async function blockSender(sender: string): Promise<void> {
  const entry = { address: myAddress(), sender: sender.toLowerCase() };
  try {
    const { senders } = await api.get(SENDERS, { address: entry.address });
    const opinion = senders.find((one) => one.sender === entry.sender)?.opinion;
    await api.put(SENDERS, { ...entry, opinion: "bad" });
    const restore = () => (opinion ? api.put(SENDERS, { ...entry, opinion }) : api.delete(SENDERS, entry));
    const undo = () =>
      void restore().then(
        () => notify({ text: t("mail.undone") }),
        (error: unknown) => notifyFailure(t("mail.undo_failed"), error),
      );
    notify({ text: t("read.blocked", { sender }), undo });
  } catch (error) {
    notifyFailure(t("mail.failed"), error);
  }
}

/** The address to write to, or else the page to visit. */
function unsubscribeLink(body: EmailBody): string | undefined {
  const links = (body["header:List-Unsubscribe:asURLs"] ?? []).flatMap((url) => linkTarget(url) ?? []);
  return links.find((url) => url.startsWith("mailto:")) ?? links.find((url) => url.startsWith("http"));
}

export const canUnsubscribe = (body: EmailBody) => !!(body.explanation?.unsubscribeHost ?? unsubscribeLink(body));

/** The Emails by which the user has unsubscribed since the page was loaded. */
export const unsubscribed = new Store<Id[]>([]);

function follow(link: string): void {
  if (link.startsWith("mailto:")) compose({ mailto: link });
  else open(link, "_blank", "noopener,noreferrer");
}

/** By RFC 8058 if the sender offers that. */
export async function unsubscribe({ account, email, body }: Opened): Promise<void> {
  const link = unsubscribeLink(body);
  if (!body.explanation?.unsubscribeHost) return follow(link ?? "");
  unsubscribed.set([...unsubscribed.value, email.id]);
  try {
    const batch = new Batch();
    const call = batch.add("Email/unsubscribe", { accountId: account.id, emailId: email.id });
    await batch.send();
    notify({ text: t("read.unsubscribed_at", { host: call.result.host }) });
  } catch {
    unsubscribed.set(unsubscribed.value.filter((id) => id !== email.id));
    const action = link ? { label: t("read.unsubscribe_by_hand"), run: () => follow(link) } : undefined;
    notify({ text: t("read.unsubscribe_failed"), action, seconds: 20 });
  }
}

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
