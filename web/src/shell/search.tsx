// The search box of the menu. It finds pages, and for administrators people, lists, aliases, domains and a mail by its id.
import { useEffect, useRef } from "preact/hooks";
import { api, path } from "../core/api";
import { goTo } from "../core/route";
import { hasRole } from "../core/session";
import { t, word } from "../core/texts";
import { Icon } from "../ui/icon";
import { type Suggestion, useSuggestions } from "../ui/suggestions";
import { USER_PAGES } from "../user/pages";
import { permittedPages } from "./pages";

const PEOPLE_SHOWN_MAX = 5;
const OTHERS_SHOWN_MAX = 3;
/** The server looks at so many rows of a kind that has no index. */
const ROWS_SEARCHED = 1000;
/** The id in the Received field, or a queue id. */
const MAIL_ID = /^([0-9a-f]{16}|[0-9a-f]{8}-[0-9a-f]+)$/i;

function findPages(text: string): Suggestion[] {
  return [...permittedPages(), ...USER_PAGES]
    .map(({ name, icon }) => ({ value: `/${name}`, title: word("page", name), icon }))
    .filter(({ title }) => title.toLowerCase().includes(text.toLowerCase()))
    .slice(0, OTHERS_SHOWN_MAX);
}

async function findPeople(search: string): Promise<Suggestion[]> {
  const { accounts } = await api.get("/people", { search, sort: "match", limit: PEOPLE_SHOWN_MAX });
  return accounts
    .filter(({ role }) => role)
    .map(({ address, name, team }) => ({
      value: path`/accounts/${address}`,
      title: name || address,
      detail: [team && t("people.team"), name && address].filter(Boolean).join(" · "),
      icon: team ? "people" : "person",
    }));
}

async function findAddresses(kind: "aliases" | "lists", text: string): Promise<Suggestion[]> {
  const page = await api.get(`/${kind}`, { text, limit: ROWS_SEARCHED });
  const rows = "aliases" in page ? page.aliases : page.lists;
  const icon = kind === "aliases" ? "at" : "list";
  const found = rows.slice(0, OTHERS_SHOWN_MAX).map(({ address }): Suggestion => {
    return { value: path`/${kind}/${address}`, title: address, detail: word("search", kind), icon };
  });
  if (page.next === undefined && rows.length <= OTHERS_SHOWN_MAX) return found;
  const rest: Suggestion = { value: path`/${kind}/${text}`, title: word("search", `all_${kind}`), icon: "search" };
  return [...found.filter(({ value }) => value !== rest.value), rest];
}

async function findDomains(text: string): Promise<Suggestion[]> {
  const { domains } = await api.get("/domains", { text, limit: ROWS_SEARCHED });
  return domains.slice(0, OTHERS_SHOWN_MAX).map(({ domain }) => {
    return { value: path`/domains/${domain}`, title: domain, detail: t("common.domain"), icon: "globe" };
  });
}

async function findAnything(text: string): Promise<Suggestion[]> {
  if (!hasRole("helpdesk")) return findPages(text);
  const mail: Suggestion = { value: path`/trace/${text}`, title: text, detail: t("search.mail"), icon: "route" };
  const [people, domains, lists, aliases] = await Promise.all([
    findPeople(text),
    findDomains(text),
    findAddresses("lists", text),
    findAddresses("aliases", text),
  ]);
  const found = [...people, ...findPages(text), ...domains, ...lists, ...aliases];
  if (MAIL_ID.test(text)) found.push(mail);
  // Enter chooses the first one.
  const isExact = ({ title }: Suggestion) => Number(title.toLowerCase() === text.toLowerCase());
  return found.sort((a, b) => isExact(b) - isExact(a));
}

export function Search() {
  const input = useRef<HTMLInputElement>(null);
  const { suggestFor, field, isOpen, list } = useSuggestions({
    find: findAnything,
    choose: (place) => {
      if (input.current) input.current.value = "";
      goTo(place);
    },
    noMatch: t("search.no_match"),
  });
  useEffect(() => {
    const focusAtControlK = (event: KeyboardEvent) => {
      if (event.key !== "k" || !(event.ctrlKey || event.metaKey)) return;
      event.preventDefault();
      input.current?.focus();
    };
    addEventListener("keydown", focusAtControlK);
    return () => removeEventListener("keydown", focusAtControlK);
  }, []);
  const label = t(hasRole("helpdesk") ? "search.label" : "search.pages");
  return (
    <div class="search suggesting" role="search">
      <Icon name="search" />
      <input
        ref={input}
        role="combobox"
        aria-label={label}
        aria-expanded={isOpen}
        aria-keyshortcuts="Control+K Meta+K"
        placeholder={label}
        maxLength={100}
        autocomplete="off"
        autocapitalize="none"
        spellcheck={false}
        onInput={(event) => suggestFor(event.currentTarget.value.trim())}
        {...field}
      />
      {list}
    </div>
  );
}
