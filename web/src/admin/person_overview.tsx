// All that belongs to one account and all that it can reach, with links to where each is changed.
import type { ComponentChildren } from "preact";
import { path } from "../core/api";
import type { Overview } from "../core/api_types";
import { formatTime } from "../core/format";
import { t, word } from "../core/texts";
import { Card, Facts, Notice } from "../ui/layout";
import { FactorStateOf } from "../user/second_factor";
import { folderName, rightsText } from "../user/folders";

const ITEMS_SHOWN_MAX = 8;

interface Item {
  text: string;
  href?: string;
  note?: string;
}

const itemList = (items: Item[]) => (
  <ul class="items">
    {items.map(({ text, href, note }, index) => (
      <li key={index}>
        {href ? <a href={href}>{text}</a> : text}
        {note && <div class="muted small">{note}</div>}
      </li>
    ))}
  </ul>
);

function listed(items: Item[]): ComponentChildren {
  if (items.length === 0) return <span class="muted">{t("person.none")}</span>;
  if (items.length <= ITEMS_SHOWN_MAX) return itemList(items);
  return (
    <>
      {itemList(items.slice(0, ITEMS_SHOWN_MAX))}
      <details>
        <summary class="muted">{t("person.more", { count: items.length - ITEMS_SHOWN_MAX })}</summary>
        {itemList(items.slice(ITEMS_SHOWN_MAX))}
      </details>
    </>
  );
}

const lastUse = (time?: string) => (time ? t("person.last_used", { time: formatTime(time) }) : t("person.unused"));

const grantNote = (rights: string, folder?: string) =>
  `${folderName(folder ?? t("folders.all"))} · ${rights ? rightsText(rights) : t("rights.none")}`;

export function Addresses({ overview }: { overview: Overview }) {
  const alias = (note?: string) => (text: string) => ({ text, note, href: path`#/aliases/${text}` });
  const aliases = [
    ...overview.aliases.map(alias()),
    ...overview.shared_aliases.map(alias(t("person.shared_alias"))),
    ...overview.configured_aliases.map((text) => ({ text, note: t("person.configured_alias") })),
  ];
  const lists = (addresses: string[]) => listed(addresses.map((text) => ({ text, href: path`#/lists/${text}` })));
  const { owned_lists: owned = [] } = overview;
  return (
    <Card title={t("person.addresses")}>
      <Facts
        facts={[
          [t("page.aliases"), listed(aliases)],
          [t("page.lists"), lists(overview.lists)],
          [t("person.owned_lists"), owned.length > 0 && lists(owned)],
        ]}
      />
    </Card>
  );
}

export function Rights({ overview: { address, reaches, grants, groups, search_right } }: { overview: Overview }) {
  const reached = (isTeam: boolean) =>
    reaches
      .filter(({ team }) => team === isTeam)
      .map(({ owner, rights, folder }) => ({
        text: owner,
        href: isTeam ? path`#/teams/${owner}` : path`#/accounts/${owner}/folders`,
        note: grantNote(rights, folder),
      }));
  const href = path`#/accounts/${address}/folders`;
  const given = [
    ...groups.map(({ group, rights }) => ({ text: group, href, note: rights && grantNote(rights) })),
    ...grants.map(({ user, rights, folder }) => ({ text: user, href, note: grantNote(rights, folder) })),
  ];
  return (
    <Card title={t("person.rights")}>
      <Facts
        facts={[
          [t("person.teams"), listed(reached(true))],
          [t("person.reaches"), listed(reached(false))],
          [t("person.search_right"), search_right && t("person.search_right_text")],
          [t("person.grants"), listed(given)],
        ]}
      />
    </Card>
  );
}

export function Devices({ overview }: { overview: Overview }) {
  const devices = overview.app_passwords.map(({ name, last_used }) => ({ text: name, note: lastUse(last_used) }));
  const sessions: Item[] = overview.sessions.map(({ protocol, client, administrator }) => ({
    text: word("protocol", protocol),
    note: [client, administrator && t("logins.by", { name: administrator })].filter(Boolean).join(" · "),
  }));
  if (overview.console_logins > 0)
    sessions.unshift({ text: t("protocol.web"), note: t("person.logins", { count: overview.console_logins }) });
  const tokens = (rows: Overview["tokens"]) =>
    rows.map(({ name, role, last_used }) => ({ text: name, note: `${word("role", role)} · ${lastUse(last_used)}` }));
  return (
    <Card title={t("person.devices")}>
      {overview.silent_nodes > 0 && <Notice tone="warning">{t("common.incomplete")}</Notice>}
      <Facts
        facts={[
          [t("factor.title"), <FactorStateOf address={overview.address} />],
          [t("apps.title"), listed(devices)],
          [t("person.sessions"), listed(sessions)],
          [t("person.tokens"), listed(tokens(overview.tokens))],
          [t("person.created_tokens"), overview.created_tokens.length > 0 && listed(tokens(overview.created_tokens))],
        ]}
      />
    </Card>
  );
}
