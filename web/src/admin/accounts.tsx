import { useState } from "preact/hooks";
import { api, path } from "../core/api";
import type { Account } from "../core/api_types";
import { formatNumber } from "../core/format";
import { usePaging } from "../core/loading";
import { goTo } from "../core/route";
import { hasRole } from "../core/session";
import { t } from "../core/texts";
import { ask } from "../ui/dialog";
import { AddressInput, Input, SearchBox, TextArea } from "../ui/form";
import { Badge, Card, Page } from "../ui/layout";
import { PagedTable } from "../ui/table";
import { usageText } from "../user/folders";
import { NewPassword, newPasswordIn } from "../user/security";
import { importAccounts } from "./account_import";

export function AccountState({ account }: { account: Account }) {
  if (account.locked) return <Badge tone="bad" text={t("accounts.locked")} />;
  if (account.bytes_max > 0 && account.bytes >= 0.9 * account.bytes_max)
    return <Badge tone="warning" text={t("accounts.full")} />;
  if (account.password === "none") return <Badge tone="plain" text={t("accounts.no_password")} />;
  return <Badge tone="good" text={t("accounts.active")} />;
}

const addAccount = () =>
  ask({
    title: t("accounts.add"),
    submit: t("common.create"),
    fields: (
      <>
        <AddressInput name="address" label={t("common.email")} />
        <Input name="name" label={t("accounts.full_name")} />
        <NewPassword />
      </>
    ),
    run: async (values) => {
      const { address } = await api.post("/accounts", {
        address: values.text("address"),
        name: values.text("name"),
        password: newPasswordIn(values),
      });
      goTo(path`/accounts/${address}`);
    },
  });

const addTeam = () =>
  ask({
    title: t("accounts.add_team"),
    text: t("accounts.team_text"),
    submit: t("common.create"),
    fields: (
      <>
        <AddressInput name="address" label={t("common.email")} />
        <TextArea name="members" label={t("lists.members")} hint={t("common.addresses_hint")} />
      </>
    ),
    run: async (values) => {
      // So that a mistyped member leaves no half-made team.
      for (const member of values.list("members")) await api.get("/accounts/{address}", { address: member });
      const { address } = await api.post("/teams", { address: values.text("address") });
      for (const member of values.list("members"))
        await api.put("/accounts/{address}/acl/{user}", { address, user: member, rights: "write" });
      goTo(path`/accounts/${address}/folders`);
    },
  });

export function AccountsPage() {
  const [text, setText] = useState("");
  const paging = usePaging("/accounts", "accounts", { text });
  const actions = hasRole("domain-admin") && (
    <>
      <button onClick={importAccounts}>{t("import.title")}</button>
      <button onClick={addTeam}>{t("accounts.add_team")}</button>
      <button class="primary" onClick={addAccount}>
        {t("accounts.add")}
      </button>
    </>
  );
  return (
    <Page title={t("page.accounts")} actions={actions}>
      <Card>
        <div class="filters">
          <SearchBox label={t("common.search_address")} onSearch={setText} />
        </div>
        <PagedTable
          paging={paging}
          isSearched={text !== ""}
          empty={t("accounts.empty")}
          columns={[
            [t("common.address"), ({ address }) => <a href={path`#/accounts/${address}`}>{address}</a>],
            [t("common.state"), (account) => <AccountState account={account} />, "short"],
            [t("common.mails"), (account) => formatNumber(account.mails), "number"],
            [t("folders.space"), usageText, "number"],
          ]}
        />
      </Card>
    </Page>
  );
}
