import { useState } from "preact/hooks";
import { api, path } from "../core/api";
import { goTo } from "../core/route";
import { hasRole } from "../core/session";
import { t } from "../core/texts";
import { ask, showDialog } from "../ui/dialog";
import { AddressInput, Input, Select } from "../ui/form";
import { Page } from "../ui/layout";
import { Failure } from "../ui/states";
import { NewPassword, newPasswordIn } from "../user/new_password";
import { RecoveryInput, showInvitation } from "../user/recovery";
import { importAccounts } from "./account_import";
import { PeopleList } from "./people_list";
import { WaitingAccounts } from "./waiting_accounts";

function FirstPassword() {
  const [way, setWay] = useState("password");
  return (
    <>
      <Select
        name="way"
        label={t("accounts.first_login")}
        options={[
          ["password", t("accounts.password_by_me")],
          ["invitation", t("accounts.password_by_link")],
        ]}
        onChoice={setWay}
      />
      {way === "password" ? <NewPassword /> : <RecoveryInput initial="" hint={t("recovery.invite_hint")} />}
    </>
  );
}

const addAccount = () =>
  ask({
    title: t("accounts.add"),
    submit: t("common.create"),
    fields: (
      <>
        <AddressInput name="address" label={t("common.email")} />
        <Input name="name" label={t("accounts.full_name")} />
        <FirstPassword />
      </>
    ),
    run: async (values) => {
      const isInvited = values.text("way") === "invitation";
      const { address } = await api.post("/accounts", {
        address: values.text("address"),
        name: values.text("name"),
        ...(isInvited ? { no_password: true } : { password: newPasswordIn(values) }),
      });
      // If only the invitation fails, the account's own page can repeat it.
      if (isInvited)
        return api
          .post("/accounts/{address}/invitation", { address, to: values.text("recovery") })
          .then(showInvitation, (error: unknown) => showDialog(t("accounts.not_invited"), <Failure error={error} />));
      goTo(path`/accounts/${address}`);
    },
  });

export function AccountsPage() {
  const actions = hasRole("domain-admin") && (
    <>
      <button onClick={importAccounts}>{t("import.title")}</button>
      <button class="primary" onClick={addAccount}>
        {t("accounts.add")}
      </button>
    </>
  );
  return (
    <Page title={t("page.accounts")} actions={actions}>
      <WaitingAccounts />
      <PeopleList />
    </Page>
  );
}
