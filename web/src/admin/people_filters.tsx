// What the list of people is narrowed to, and its order.
import { useState } from "preact/hooks";
import type { ArgumentsOf } from "../core/api";
import { type RoleName, ROLES } from "../core/session";
import { t, word } from "../core/texts";
import { type Options, SearchBox, Select } from "../ui/form";
import { useDomainNames } from "./domain_choice";

export type PeopleQuery = ArgumentsOf<"GET", "/people">;

const CONDITIONS: Record<string, PeopleQuery> = {
  any: {},
  locked: { locked: true },
  offboarded: { offboarded: true },
  no_second_factor: { no_second_factor: true },
  never: { never_logged_in: true },
  month: { inactive_days: 30 },
  quarter: { inactive_days: 90 },
  year: { inactive_days: 365 },
};

/** Each with whether it begins with the highest. */
export const ORDERS = { name: false, address: false, "last-login": false, size: true, "quota-use": true };
export type Order = keyof typeof ORDERS;

export interface PeopleFilter {
  search: string;
  domain: string;
  role: RoleName | "";
  condition: string;
  sort: Order;
  descending: boolean;
}

export const queryOf = ({ search, domain, role, condition, sort, descending }: PeopleFilter): PeopleQuery => ({
  search,
  domains: domain ? [domain] : undefined,
  role: role || undefined,
  ...CONDITIONS[condition],
  sort,
  descending,
});

export const isNarrowed = ({ search, domain, role, condition }: PeopleFilter) =>
  search !== "" || domain !== "" || role !== "" || condition !== "any";

type Change = (change: Partial<PeopleFilter>) => void;

/** It is kept in the browser's history, so that Back leads from a person to the same list. */
export function usePeopleFilter(): [PeopleFilter, Change] {
  const everybody = { search: "", domain: "", role: "", condition: "any", sort: "name", descending: false } as const;
  const [filter, setFilter] = useState((history.state as { people?: PeopleFilter } | null)?.people ?? everybody);
  const change: Change = (changed) =>
    setFilter((before) => {
      const people = { ...before, ...changed };
      history.replaceState({ people }, "");
      return people;
    });
  return [filter, change];
}

export function PeopleFilters({ filter, change }: { filter: PeopleFilter; change: Change }) {
  const domains = useDomainNames().data ?? [];
  const all: Options = [["", t("common.all")]];
  const named = (kind: string, names: string[]): Options => names.map((name) => [name, word(kind, name)]);
  return (
    <div class="filters">
      <SearchBox label={t("people.search")} initial={filter.search} onSearch={(search) => change({ search })} />
      {domains.length > 1 && (
        <Select
          name="domain"
          label={t("common.domain")}
          options={[...all, ...domains.map((name) => [name, name] as const)]}
          initial={filter.domain}
          onChoice={(domain) => change({ domain })}
        />
      )}
      <Select
        name="role"
        label={t("account.role")}
        options={[...all, ...named("role", ROLES)]}
        initial={filter.role}
        onChoice={(role) => change({ role: role as RoleName })}
      />
      <Select
        name="condition"
        label={t("common.show")}
        options={named("people.condition", Object.keys(CONDITIONS))}
        initial={filter.condition}
        onChoice={(condition) => change({ condition })}
      />
      <div class="field only-narrow">
        <Select
          name="sort"
          label={t("people.sort")}
          options={named("people.order", Object.keys(ORDERS))}
          initial={filter.sort}
          onChoice={(sort) => change({ sort: sort as Order, descending: ORDERS[sort as Order] })}
        />
      </div>
    </div>
  );
}
