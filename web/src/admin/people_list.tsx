// The list of people, with its selection.
import { useState } from "preact/hooks";
import { path } from "../core/api";
import type { ListedPerson } from "../core/api_types";
import { formatShare, formatTime } from "../core/format";
import { usePaging } from "../core/loading";
import { hasRole, myAddress } from "../core/session";
import { t, word } from "../core/texts";
import { ActionButton } from "../ui/action";
import { Badge, Card } from "../ui/layout";
import { type Column, PagedTable } from "../ui/table";
import { usageText } from "../user/folders";
import { askToInvite } from "./invitations";
import { allAddresses, askForQuota, askToLock, exportPeople } from "./people_bulk";
import {
  isNarrowed,
  type Order,
  ORDERS,
  PeopleFilters,
  type PeopleQuery,
  queryOf,
  usePeopleFilter,
} from "./people_filters";

const NEARLY_FULL_PERCENT = 90;

/** Nothing for an account that is as it should be. */
export function AccountBadges({ account }: { account: Pick<ListedPerson, "locked" | "offboarded" | "percent"> }) {
  return (
    <>
      {account.offboarded && <Badge tone="plain" text={t("accounts.offboarded")} />}
      {account.locked && !account.offboarded && <Badge tone="bad" text={t("accounts.locked")} />}
      {account.percent >= NEARLY_FULL_PERCENT && <Badge tone="warning" text={t("accounts.full")} />}
    </>
  );
}

interface Selection {
  addresses: string[];
  set: (addresses: string[]) => void;
}

/** It lasts across pages and orders, and ends when the list is narrowed in another way. */
function useSelection(query: PeopleQuery): Selection {
  const key = JSON.stringify({ ...query, sort: undefined, descending: undefined });
  const [chosen, setChosen] = useState({ key, addresses: [] as string[] });
  return { addresses: chosen.key === key ? chosen.addresses : [], set: (addresses) => setChosen({ key, addresses }) };
}

function PersonCell({ person, selection }: { person: ListedPerson; selection: Selection }) {
  const { address, name, role } = person;
  const others = selection.addresses.filter((one) => one !== address);
  const label = (
    <>
      {name && <strong>{name}</strong>}
      {address}
    </>
  );
  return (
    <div class="person-cell">
      <label class="checkbox">
        <input
          type="checkbox"
          checked={others.length < selection.addresses.length}
          disabled={!role}
          onChange={(event) => selection.set(event.currentTarget.checked ? [...others, address] : others)}
        />
        <span class="unseen">{t("people.select", { address })}</span>
      </label>
      {role ? (
        <a class="person" href={path`#/accounts/${address}`}>
          {label}
        </a>
      ) : (
        <span class="person">{label}</span>
      )}
      <AccountBadges account={person} />
    </div>
  );
}

function roleText({ role, team }: ListedPerson) {
  if (!role) return <span class="muted">{t("people.not_managed")}</span>;
  if (team) return t("people.team");
  return role === "user" ? null : word("role", role);
}

function secondFactorText({ second_factor, protects_mail, enrol_by, team }: ListedPerson) {
  if (second_factor === undefined || team) return null;
  if (enrol_by && new Date(enrol_by) < new Date()) return <Badge tone="bad" text={t("people.factor_overdue")} />;
  if (enrol_by) return t("factor.due", { time: formatTime(enrol_by) });
  if (!second_factor) return <span class="muted">{t("common.off")}</span>;
  return protects_mail ? t("common.on") : t("factor.console_only");
}

function lastLoginText({ role, team, last_login }: ListedPerson) {
  if (!role || team) return null;
  return last_login ? formatTime(last_login) : <span class="muted">{t("people.no_login")}</span>;
}

function Toolbar({ query, total, selection }: { query: PeopleQuery; total: number; selection: Selection }) {
  const { addresses, set } = selection;
  if (addresses.length === 0)
    return (
      <div class="toolbar">
        <p class="muted">{t("people.total", { count: total })}</p>
        <ActionButton key="all" run={() => allAddresses(query).then(set)}>
          {t("people.select_all")}
        </ActionButton>
        <ActionButton run={() => exportPeople(query)}>{t("people.export")}</ActionButton>
      </div>
    );
  // "Select all" must not end with the administrator locked out halfway through.
  const others = addresses.filter((address) => address !== myAddress());
  const invitees = others.map((address) => ({ address }));
  const selected = t("people.selected", { count: addresses.length });
  const aboutOthers =
    others.length < addresses.length ? t("people.selected_others", { count: others.length }) : selected;
  return (
    <div class="toolbar selecting">
      <p role="status">{selected}</p>
      {hasRole("domain-admin") && <button onClick={() => askForQuota(addresses)}>{t("people.set_quota")}</button>}
      {others.length > 0 && <button onClick={() => askToInvite(invitees, aboutOthers)}>{t("invite.title")}</button>}
      {others.length > 0 && <button onClick={() => askToLock(others, false, aboutOthers)}>{t("account.lock")}</button>}
      <button onClick={() => askToLock(addresses, true, selected)}>{t("account.unlock")}</button>
      <button onClick={() => set([])}>{t("people.select_none")}</button>
    </div>
  );
}

export function PeopleList() {
  const [filter, change] = usePeopleFilter();
  const query = queryOf(filter);
  const paging = usePaging("/people", "accounts", query);
  const selection = useSelection(query);
  const columns: Column<ListedPerson>[] = [
    [t("common.name"), (person) => <PersonCell person={person} selection={selection} />, undefined, "name"],
    [t("account.role"), roleText, "short"],
    [t("factor.title"), secondFactorText, "short"],
    [t("people.last_login"), lastLoginText, "short", "last-login"],
    [t("folders.space"), (person) => person.role && usageText(person), "number", "size"],
    [
      t("people.quota_use"),
      ({ role, percent, bytes_max, mails_max }) => role && bytes_max + mails_max > 0 && formatShare(percent / 100),
      "number",
      "quota-use",
    ],
  ];
  const sortBy = (sort: Order) =>
    change({ sort, descending: sort === filter.sort ? !filter.descending : ORDERS[sort] });
  return (
    <Card>
      <PeopleFilters filter={filter} change={change} />
      {!!paging.total && <Toolbar query={query} total={paging.total} selection={selection} />}
      <PagedTable
        paging={paging}
        isSearched={isNarrowed(filter)}
        empty={t("accounts.empty")}
        columns={columns}
        sorting={{ by: filter.sort, isDescending: filter.descending, choose: (order) => sortBy(order as Order) }}
      />
    </Card>
  );
}
