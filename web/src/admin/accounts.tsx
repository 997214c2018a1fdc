import { api, path } from "../core/api";
import { goTo } from "../core/route";
import { hasRole } from "../core/session";
import { t } from "../core/texts";
import { ColleaguesInput } from "../ui/colleagues";
import { ask } from "../ui/dialog";
import { AddressInput, Input } from "../ui/form";
import { Page } from "../ui/layout";
import { NewPassword, newPasswordIn } from "../user/security";
import { importAccounts } from "./account_import";
import { PeopleList } from "./people_list";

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
        <ColleaguesInput name="members" label={t("lists.members")} />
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
      <PeopleList />
    </Page>
  );
}
