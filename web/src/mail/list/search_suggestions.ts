// The operators, folders and people that the search field suggests.
import { t } from "../../core/texts";
import type { Suggestion } from "../../ui/suggestions";
import { folderPath } from "../folder_names";
import { place } from "../place";
import type { MailAccount } from "../store/account";
import { findAccount } from "../store/accounts";
import { nameOf } from "../ui/people";
import { ANYWHERE, type Operator, OPERATORS, STATES, termsOf } from "./search_query";

const SUGGESTIONS_MAX = 8;

interface Completion {
  term: string;
  detail?: string;
}

function valuesOf(operator: Operator, account: MailAccount): { value: string; detail?: string }[] {
  const plain = (values: string[]) => values.map((value) => ({ value }));
  if (operator === "is") return plain(Object.keys(STATES));
  if (operator === "has") return plain(["attachment"]);
  if (operator === "in") return plain([...account.mailboxes().map((folder) => folderPath(account, folder)), ANYWHERE]);
  if (operator === "subject" || operator === "filename") return [];
  if (operator === "larger" || operator === "smaller") return plain(["100K", "1M", "10M"]);
  if (operator === "before" || operator === "after")
    return plain(["yesterday", "7d", "1m", `${new Date().getFullYear()}-01-01`]);
  return account.correspondents().map((one) => ({ value: one.email, detail: one.name ? nameOf(one) : undefined }));
}

function completionsOf(operator: Operator | undefined, typed: string, account: MailAccount): Completion[] {
  const matching = (its: Operator) =>
    valuesOf(its, account)
      .filter(
        ({ value, detail = "" }) =>
          value.toLowerCase() !== typed &&
          ` ${value} ${detail}`
            .toLowerCase()
            .replaceAll("/", " ")
            .includes(` ${typed.replaceAll("/", " ")}`),
      )
      .map(({ value, detail }) => ({ term: `${its}:${/\s/.test(value) ? `"${value}"` : value} `, detail }));
  if (operator) return matching(operator);
  const operators = OPERATORS.filter((one) => one.startsWith(typed)).map((one) => ({
    term: `${one}:`,
    detail: t(`mail.operator.${one}`),
  }));
  // They cover the first results, so there are few.
  return [...operators, ...(typed.length > 2 ? matching("from").slice(0, 2) : [])];
}

/** For the last term of the text. */
export function suggest(text: string): Suggestion[] {
  const account = findAccount(place.value.accountId);
  const last = termsOf(text).at(-1);
  if (!account || (last && last.end < text.length)) return [];
  const before = last ? text.slice(0, last.start) + (last.isNegated ? "-" : "") : "";
  const completions = completionsOf(last?.operator, last?.value.toLowerCase() ?? "", account).slice(0, SUGGESTIONS_MAX);
  return completions.map(({ term, detail }) => ({ value: before + term, title: term, detail }));
}
