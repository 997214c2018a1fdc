// The addresses of a directory whose mail and logins wait until an administrator says whose they are.
import { api } from "../core/api";
import type { WaitingAccount } from "../core/api_types";
import { usePaging } from "../core/loading";
import { hasRole } from "../core/session";
import { t } from "../core/texts";
import { ask } from "../ui/dialog";
import { Card, Lines } from "../ui/layout";
import { PagedTable } from "../ui/table";

const whyOf = ({ reason, detail }: WaitingAccount) =>
  reason === "blocked" ? <span lang="en">{detail}</span> : t(`waiting.${reason}`, { other: detail });

const decide = ({ address }: WaitingAccount, person: "same" | "new") =>
  ask({
    title: address,
    text: t(`waiting.${person}_text`),
    submit: t(`waiting.${person}`),
    run: () => api.post(`/accounts/{address}/${person}-person`, { address }).then(() => t("common.saved")),
  });

const actions = (row: WaitingAccount) => (
  <>
    {hasRole("admin") && <button onClick={() => decide(row, "same")}>{t("waiting.same")}</button>}
    <button onClick={() => decide(row, "new")}>{t("waiting.new")}</button>
  </>
);

/** It shows nothing unless an address waits. */
export function WaitingAccounts() {
  const paging = usePaging("/waiting-accounts", "accounts", {});
  if (!paging.data?.length) return null;
  return (
    <Card title={t("waiting.title")} text={t("waiting.text")}>
      <PagedTable
        paging={paging}
        empty=""
        columns={[[t("common.address"), (row) => <Lines first={row.address} second={whyOf(row)} />]]}
        actions={hasRole("domain-admin") ? actions : undefined}
      />
    </Card>
  );
}
