// Aliases and mailing lists.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { api } from "../core/api";
import type { Alias, List } from "../core/api_types";
import { type Paging, usePaging } from "../core/loading";
import { hasRole } from "../core/session";
import { t, word } from "../core/texts";
import { ColleagueInput, ColleaguesInput } from "../ui/colleagues";
import { ask, askToRemove, showDialog } from "../ui/dialog";
import { AddressInput, Checkbox, Input, SearchBox, type Values } from "../ui/form";
import { Card, Lines, Page } from "../ui/layout";
import { ModerationSelect, WaitingPosts } from "../user/lists";
import { type Column, PagedTable } from "../ui/table";

type Kind = "aliases" | "lists";

const ADDRESSES_SHOWN_MAX = 5;

const memberText = (member: string) =>
  member.startsWith("@") ? t("lists.whole_domain", { domain: member.slice(1) }) : member;

export function SomeOf({ addresses }: { addresses: string[] }) {
  const count = addresses.length - ADDRESSES_SHOWN_MAX;
  const shown = addresses.slice(0, ADDRESSES_SHOWN_MAX).map(memberText);
  const textOf = (some: string, index: number) => {
    if (index < shown.length - 1) return `${some},`;
    return count > 0 ? t("common.and_more", { some, count }) : some;
  };
  return (
    <div>
      {shown.map((text, index) => [
        <span key={text} class="unbroken">
          {textOf(text, index)}
        </span>,
        " ",
      ])}
    </div>
  );
}

const savedText = ({ warnings = [] }: Alias | List) => warnings.length === 0 && t("common.saved");

// A dialog sends only what its user has changed, because somebody else may have changed the rest meanwhile.
const added = (typed: string[], shown: string[] = []) => typed.filter((one) => !shown.includes(one));
const removed = (typed: string[], shown: string[] = []) => added(shown, typed);
const ifChanged = <T,>(typed: T, shown?: T) => (typed === shown ? undefined : typed);

async function saveAlias(values: Values, shown?: Alias) {
  const address = shown?.address ?? values.text("address");
  const targets = values.list("targets");
  // This fails if it has been removed, so that it is not created again.
  if (shown) await api.get("/aliases/{address}", { address });
  return api.post("/aliases", {
    address,
    targets: added(targets, shown?.targets),
    without: removed(targets, shown?.targets),
    // "*@domain" is the catch-all.
    pattern: !shown && address.includes("*") && !address.startsWith("*@"),
    only_if_new: !shown,
  });
}

async function saveList(values: Values, shown?: List) {
  const address = shown?.address ?? values.text("address");
  const [members, senders, owners] = [values.list("members"), values.list("senders"), values.list("owners")];
  const sendersNow = shown ? (await api.get("/lists/{address}", { address })).senders : [];
  return api.post("/lists", {
    address,
    members: added(members, shown?.members),
    without: removed(members, shown?.members),
    senders: [...added(sendersNow, removed(senders, shown?.senders)), ...added(senders, shown?.senders)],
    members_only: ifChanged(values.flag("members_only"), shown?.members_only),
    owner: ifChanged(values.text("owner"), shown?.owner),
    owners: owners.join() === (shown?.owners ?? []).join() ? undefined : owners,
    moderation: ifChanged(values.text("moderation") as List["moderation"], shown?.moderation ?? "nobody"),
    list_fields: ifChanged(values.flag("list_fields"), shown?.list_fields ?? false),
    only_if_new: !shown,
  });
}

const editAlias = (alias?: Alias) =>
  ask({
    title: alias?.address ?? t("aliases.add"),
    fields: (
      <>
        {!alias && <AddressInput name="address" label={t("common.address")} hint={t("aliases.address_hint")} />}
        <ColleaguesInput name="targets" label={t("aliases.targets")} initial={alias?.targets} required />
      </>
    ),
    run: (values) => saveAlias(values, alias).then(savedText),
  });

const convertAlias = ({ address }: Alias) =>
  ask({
    title: address,
    text: t("aliases.convert_text"),
    submit: t("aliases.convert"),
    run: () => api.post("/aliases/{address}/convert", { address }).then(savedText),
  });

const AliasTargets = ({ targets, pattern }: Alias) => (
  <Lines
    first={<SomeOf addresses={targets} />}
    second={pattern !== undefined && (pattern ? t("aliases.is_pattern") : t("aliases.is_literal"))}
  />
);

const editList = (list?: List) =>
  ask({
    title: list?.address ?? t("lists.add"),
    fields: (
      <>
        {!list && <AddressInput name="address" label={t("common.address")} />}
        <ColleaguesInput
          name="members"
          label={t("lists.members")}
          hint={t("lists.members_hint")}
          initial={list?.members}
        />
        <Checkbox name="members_only" label={t("lists.members_only")} initial={list?.members_only ?? true} />
        <Input name="senders" label={t("lists.senders")} hint={t("senders.hint")} initial={list?.senders.join(", ")} />
        <ColleaguesInput
          name="owners"
          label={t("lists.owners")}
          hint={t("lists.owners_hint")}
          initial={list?.owners}
          rows={2}
        />
        <ModerationSelect initial={list?.moderation} />
        <Checkbox name="list_fields" label={t("lists.list_fields")} initial={list?.list_fields} />
        <ColleagueInput name="owner" label={t("lists.owner")} initial={list?.owner} required={false} />
      </>
    ),
    run: (values) => saveList(values, list).then(savedText),
  });

function Listing<Row extends { address: string }>({
  kind,
  subject,
  useRows,
  columns,
  edit,
  moreActions,
}: {
  kind: Kind;
  /** What is searched for at first. */
  subject: string;
  useRows: (search: { text: string }, scans?: number) => Paging<Row>;
  columns: Column<Row>[];
  edit: (row?: Row) => void;
  moreActions?: (row: Row) => ComponentChildren;
}) {
  const [text, setText] = useState(subject);
  const paging = useRows({ text }, text ? 1000 : undefined);
  const mayEdit = hasRole("domain-admin");
  const actions = (row: Row) => (
    <>
      {moreActions?.(row)}
      <button onClick={() => edit(row)}>{t("common.edit")}</button>
      <button
        class="danger"
        onClick={() =>
          askToRemove(row.address, t("aliases.remove_text"), () =>
            api.delete(`/${kind}/{address}`, { address: row.address }),
          )
        }
      >
        {t("common.remove")}
      </button>
    </>
  );
  return (
    <Page
      title={word("page", kind)}
      text={word(kind, "text")}
      actions={
        mayEdit && (
          <button class="primary" onClick={() => edit()}>
            {word(kind, "add")}
          </button>
        )
      }
    >
      <Card>
        <div class="filters">
          <SearchBox label={t("common.search_address")} initial={subject} onSearch={setText} />
        </div>
        <PagedTable
          paging={paging}
          isSearched={text !== ""}
          empty={word(kind, "empty")}
          columns={[[t("common.address"), (row) => row.address, "address"], ...columns]}
          actions={mayEdit ? actions : undefined}
        />
      </Card>
    </Page>
  );
}

const useAliases = (search: { text: string }, scans?: number) => usePaging("/aliases", "aliases", search, scans);
const useLists = (search: { text: string }, scans?: number) => usePaging("/lists", "lists", search, scans);

export const AliasesPage = ({ subject }: { subject: string }) => (
  <Listing<Alias>
    kind="aliases"
    subject={subject}
    useRows={useAliases}
    edit={editAlias}
    columns={[[t("aliases.targets"), (alias) => <AliasTargets {...alias} />]]}
    moreActions={(alias) =>
      alias.pattern === false && <button onClick={() => convertAlias(alias)}>{t("aliases.convert")}</button>
    }
  />
);

export const ListsPage = ({ subject }: { subject: string }) => (
  <Listing<List>
    kind="lists"
    subject={subject}
    useRows={useLists}
    edit={editList}
    columns={[
      [t("lists.members"), (list) => <SomeOf addresses={list.members} />],
      [
        t("lists.run_by"),
        ({ address, owners = [], list_fields, members_only, moderation = "nobody" }) => (
          <>
            <SomeOf addresses={owners} />
            {(list_fields || members_only || moderation !== "nobody") && hasRole("domain-admin") && (
              <button onClick={() => showDialog(address, <WaitingPosts address={address} />)}>
                {t("my_lists.posts")}
              </button>
            )}
          </>
        ),
      ],
      [
        t("lists.who"),
        (list) => (list.members_only ? [t("lists.members"), ...list.senders].join(", ") : t("lists.everybody")),
      ],
    ]}
  />
);
