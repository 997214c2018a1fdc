// Removed accounts, which can be brought back until they expire.
import { api, path } from "../core/api";
import type { RemovedAccount } from "../core/api_types";
import { formatBytes, formatNumber, formatTime } from "../core/format";
import { usePaging } from "../core/loading";
import { goTo } from "../core/route";
import { t } from "../core/texts";
import { ask } from "../ui/dialog";
import { AddressInput, Checkbox } from "../ui/form";
import { Badge, Card, Lines, Notice, Page } from "../ui/layout";
import { PagedTable } from "../ui/table";

const undelete = ({ id, address, address_taken: isTaken }: RemovedAccount) =>
  ask({
    title: t("removed.undelete_title", { address }),
    text: t("removed.undelete_text"),
    submit: t("removed.undelete"),
    fields: (
      <>
        {isTaken && <Notice tone="warning">{t("removed.taken_text")}</Notice>}
        <AddressInput name="to" label={t("common.address")} initial={address} />
        {isTaken && <Checkbox name="replace" label={t("removed.replace")} />}
      </>
    ),
    run: async (values) => {
      const to = values.text("to");
      const back = await api.post("/removed-accounts/{account}/undelete", {
        account: id,
        to: to === address ? undefined : to,
        replace: values.flag("replace"),
      });
      goTo(path`/accounts/${back.address}`);
      return t("removed.undeleted", { address: back.address });
    },
  });

const purge = ({ id, address }: RemovedAccount) =>
  ask({
    title: t("removed.purge_title", { address }),
    text: t("removed.purge_text"),
    submit: t("removed.purge"),
    isDangerous: true,
    fields: <Checkbox name="erase" label={t("account.erase")} />,
    run: async (values) => {
      await (values.flag("erase")
        ? api.post("/accounts/{address}/erase", { address, id, removed: true })
        : api.delete("/removed-accounts/{account}", { account: id }));
      return t(values.flag("erase") ? "account.erasing" : "removed.purged");
    },
  });

const Identity = ({ account: { name, address, address_taken: isTaken } }: { account: RemovedAccount }) => (
  <Lines
    first={name || address}
    second={
      <>
        {name && address} {isTaken && <Badge tone="plain" text={t("removed.taken")} />}
      </>
    }
  />
);

export function RemovedPage() {
  const paging = usePaging("/removed-accounts", "accounts", {}, 1000);
  return (
    <Page title={t("page.removed")} text={t("removed.text")}>
      <Card>
        <PagedTable
          paging={paging}
          empty={t("removed.none")}
          columns={[
            [t("removed.account"), (account) => <Identity account={account} />],
            [t("removed.since"), ({ removed }) => formatTime(removed), "short"],
            [t("removed.until"), ({ expires }) => (expires ? formatTime(expires) : t("removed.no_expiry")), "short"],
            [t("common.mails"), ({ mails }) => formatNumber(mails), "number"],
            [t("common.size"), ({ bytes }) => formatBytes(bytes), "number"],
          ]}
          actions={(account) => (
            <>
              <button onClick={() => undelete(account)}>{t("removed.undelete")}</button>
              <button class="danger" onClick={() => purge(account)}>
                {t("removed.purge")}
              </button>
            </>
          )}
        />
      </Card>
    </Page>
  );
}
