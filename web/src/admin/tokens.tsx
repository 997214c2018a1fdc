// The site's tokens for the HTTP API and SCIM.
import { useState } from "preact/hooks";
import { api } from "../core/api";
import { useGet } from "../core/loading";
import { type RoleName, ROLES } from "../core/session";
import { t, word } from "../core/texts";
import { Input, Select } from "../ui/form";
import { Card, Notice, Page } from "../ui/layout";
import { Loaded } from "../ui/states";
import { askForToken, TokenTable } from "../user/tokens";

function RoleFields() {
  const [role, setRole] = useState("helpdesk");
  return (
    <>
      <Select
        name="role"
        label={t("account.role")}
        options={ROLES.filter((one) => one !== "user").map((one) => [one, word("role", one)])}
        onChoice={setRole}
      />
      {role !== "admin" && (
        <Input
          name="domains"
          label={t("page.domains")}
          hint={t("account.domains_hint")}
          required={role === "domain-admin"}
        />
      )}
    </>
  );
}

const add = () =>
  askForToken((values) => ({ role: values.text("role") as RoleName, domains: values.list("domains") }), <RoleFields />);

export function TokensPage() {
  const listed = useGet("/tokens");
  return (
    <Page
      title={t("page.tokens")}
      text={t("tokens.text")}
      actions={
        <button class="primary" onClick={add}>
          {t("tokens.add")}
        </button>
      }
    >
      {listed.data?.tokens.some(({ origin }) => origin === "unknown") && (
        <Notice tone="warning">{t("tokens.unknown_text")}</Notice>
      )}
      <Card>
        <Loaded from={listed}>
          {({ tokens }) => (
            <TokenTable
              tokens={tokens}
              empty={t("tokens.empty")}
              revoke={(name) => api.delete("/tokens/{name}", { name })}
            />
          )}
        </Loaded>
      </Card>
    </Page>
  );
}
