// The search field. It searches while the user types, and suggests operators, folders and people.
import { useLayoutEffect, useRef } from "preact/hooks";
import { t } from "../../core/texts";
import { type Suggestion, useSuggestions } from "../../ui/suggestions";
import { folderPath } from "../folder_names";
import { go, type Place, place } from "../place";
import type { MailAccount } from "../store/account";
import { findAccount } from "../store/accounts";
import { MailIcon, ToolButton } from "../ui/icons";
import { nameOf } from "../ui/people";
import { isComposing, useShortcuts } from "../ui/shortcuts";
import { ANYWHERE, type Operator, OPERATORS, STATES, termsOf } from "./search_query";

const TYPING_PAUSE_MILLISECONDS = 200;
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
function suggest(text: string): Promise<Suggestion[]> {
  const account = findAccount(place.value.accountId);
  const last = termsOf(text).at(-1);
  if (!account || (last && last.end < text.length)) return Promise.resolve([]);
  const before = last ? text.slice(0, last.start) + (last.isNegated ? "-" : "") : "";
  const completions = completionsOf(last?.operator, last?.value.toLowerCase() ?? "", account).slice(0, SUGGESTIONS_MAX);
  return Promise.resolve(completions.map(({ term, detail }) => ({ value: before + term, title: term, detail })));
}

export function SearchBox({ at, account }: { at: Place; account?: MailAccount }) {
  const { search = "", accountId, mailboxId, threadId } = at;
  const input = useRef<HTMLInputElement>(null);
  const timer = useRef(0);
  const origin = useRef<Place>({});
  const run = (text: string) => {
    clearTimeout(timer.current);
    const now = place.value;
    if (text.trim() === (now.search ?? "")) return;
    if (text.trim()) go({ accountId: now.accountId, search: text.trim() }, { replace: !!now.search });
    else go(origin.current, { replace: true });
  };
  const put = (text: string) => {
    if (input.current) input.current.value = text;
    suggestFor(text);
    run(text);
  };
  const { suggestFor, field, isOpen, list } = useSuggestions({ find: suggest, choose: put });
  const onInput = (event: Event) => {
    const text = input.current?.value ?? "";
    clearTimeout(timer.current);
    if ((event as InputEvent).isComposing) return;
    suggestFor(text || " ");
    timer.current = setTimeout(() => run(text), TYPING_PAUSE_MILLISECONDS);
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (isComposing(event)) return;
    field.onKeyDown(event);
    if (event.defaultPrevented || !["Enter", "Escape", "ArrowDown"].includes(event.key)) return;
    event.preventDefault();
    if (event.key === "Escape") put("");
    else run(input.current?.value ?? "");
    input.current?.blur();
  };
  // Text whose search has not begun must not lead away from a folder or a conversation that is opened meanwhile.
  useLayoutEffect(() => {
    if (!search) origin.current = { accountId, mailboxId };
    if (input.current && input.current.value.trim() !== search) input.current.value = search;
    return () => clearTimeout(timer.current);
  }, [search, accountId, mailboxId, threadId]);
  // Preact does not know the name of this event.
  useLayoutEffect(() => {
    const element = input.current;
    element?.addEventListener("compositionend", onInput);
    return () => element?.removeEventListener("compositionend", onInput);
  });
  useShortcuts([{ keys: ["/"], label: t("common.search"), group: "move", run: () => input.current?.select() }]);
  const label = account && !account.isOwn ? t("mail.search_in", { account: account.name }) : t("mail.search");
  return (
    <div class="search suggesting" role="search">
      <MailIcon name="search" />
      <input
        ref={input}
        role="combobox"
        aria-expanded={isOpen}
        aria-label={label}
        placeholder={label}
        enterkeyhint="search"
        autocomplete="off"
        autocapitalize="none"
        spellcheck={false}
        {...field}
        onKeyDown={onKeyDown}
        onInput={onInput}
        onClick={(event) => suggestFor(event.currentTarget.value || " ")}
      />
      {search && <ToolButton icon="close" label={t("mail.clear_search")} onClick={() => put("")} />}
      {list}
    </div>
  );
}
