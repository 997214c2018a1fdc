// Finds the mail that a filing rule would have met. A search goes by words, so the conditions are tested here, as the
// rule's Sieve script does.
import type { Condition, Rule } from "../../core/api_types";
import type { EmailAddress, EmailState, Filter, Id } from "../jmap/types";
import { STATE_PROPERTIES } from "./email_cache";
import { getAll, loadIds } from "./many";

const LIST_ID = "header:List-Id:asText";
const PROPERTIES = { from: ["from"], to: ["to", "cc"], subject: ["subject"], list: [LIST_ID], body: [] };

export type Headers = Partial<
  Record<"from" | "to" | "cc", EmailAddress[] | null> & Record<"subject" | typeof LIST_ID, string | null>
>;
type Conditions = Pick<Rule, "conditions" | "match">;

export const canBeTested = ({ field }: Pick<Condition, "field">) => field !== "body";

/** Sieve ignores the case of ASCII letters only. */
const folded = (text: string) => text.replace(/[A-Z]/g, (letter) => letter.toLowerCase());

function textsOf(headers: Headers, { field, test }: Condition): string[] {
  if (field === "subject" || field === "list") return [headers[field === "list" ? LIST_ID : field] ?? ""];
  const addresses = (field === "from" ? [headers.from] : [headers.to, headers.cc]).flatMap((some) => some ?? []);
  return addresses.map(({ name, email }) => (test === "is" || !name ? email : `${name} <${email}>`));
}

export function matches({ conditions, match }: Conditions, headers: Headers): boolean {
  const holds = (condition: Condition) => {
    const [texts, value] = [textsOf(headers, condition).map(folded), folded(condition.value)];
    if (condition.test === "is") return texts.includes(value);
    return texts.some((text) => text.includes(value)) === (condition.test === "contains");
  };
  return conditions.every(canBeTested) && (match === "any" ? conditions.some(holds) : conditions.every(holds));
}

/** Searches that find at least what matches. They spare fetching a whole mailbox for the usual rules. */
function narrowing({ conditions, match }: Conditions): Filter[] {
  if (match === "any") return [];
  return conditions.flatMap(({ field, test, value }) => (field === "from" && test === "is" ? { from: value } : []));
}

export async function loadMatches(accountId: Id, mailboxId: Id, rule: Conditions): Promise<EmailState[]> {
  const filter: Filter = { operator: "AND", conditions: [{ inMailbox: mailboxId }, ...narrowing(rule)] };
  const ids = await loadIds({ query: { accountId, filter } });
  const properties = new Set([...STATE_PROPERTIES, ...rule.conditions.flatMap(({ field }) => PROPERTIES[field])]);
  const calls = await getAll("Email/get", accountId, ids, [...properties]);
  return calls
    .flatMap((get) => get.result.list)
    .filter((email) => email.mailboxIds[mailboxId] && matches(rule, email))
    .map(({ id, threadId, mailboxIds, keywords, snoozed }) => ({ id, threadId, mailboxIds, keywords, snoozed }));
}
