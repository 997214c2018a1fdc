// The accounts that move in from the old IMAP server.
import { api, path } from "../core/api";
import type { Migration } from "../core/api_types";
import { formatNumber, formatTime } from "../core/format";
import { useGet, usePaging, useRefreshEvery } from "../core/loading";
import { hasRole } from "../core/session";
import { Store } from "../core/store";
import { t, word } from "../core/texts";
import { ask, showDialog } from "../ui/dialog";
import { Input, TextArea, type Values } from "../ui/form";
import { Badge, Card, Lines, Page } from "../ui/layout";
import { Loaded } from "../ui/states";
import { PagedTable, Table } from "../ui/table";
import { ProgressBar } from "./progress";
import { inDays } from "./retention";
import { rowsOf, SettingsCard } from "./settings";

function addAccounts(): void {
  const progress = new Store({ done: 0, total: 0 });
  // An account that is listed already stays as it is, so the same list can be sent again after a failure.
  const run = async (values: Values) => {
    const addresses = values.list("addresses");
    const login = values.text("login");
    if (login && addresses.length > 1) throw new Error(t("migration.login_of_one"));
    for (const [done, address] of addresses.entries()) {
      progress.set({ done, total: addresses.length });
      await api.post("/migrations", { address, login });
    }
  };
  ask({
    title: t("migration.add"),
    text: t("migration.add_text"),
    submit: t("migration.add"),
    fields: (
      <>
        <TextArea name="addresses" label={t("migration.addresses")} hint={t("common.addresses_hint")} required />
        <Input name="login" label={t("migration.login")} hint={t("migration.login_hint")} />
        <ProgressBar progress={progress} />
      </>
    ),
    run,
  });
}

const finishMigration = ({ address, state }: Migration) =>
  ask({
    title: t("migration.finish_title", { address }),
    text: t(state === "waiting" ? "migration.finish_waiting" : "migration.finish_text"),
    submit: t("migration.finish"),
    isDangerous: state === "waiting",
    run: () => api.post("/migrations/{address}/finish", { address }),
  });

function LeftOut({ address }: { address: string }) {
  return (
    <Loaded from={useGet("/migrations/{address}/left-out", { address })}>
      {({ folders }) => (
        <Table
          rows={folders}
          empty={t("migration.none_left_out")}
          columns={[
            [t("common.folder"), ({ folder, error }) => <Lines first={folder} second={error} />],
            [t("migration.uids"), ({ uids }) => uids.replaceAll(",", ", ")],
          ]}
        />
      )}
    </Loaded>
  );
}

function Actions({ row }: { row: Migration }) {
  const { address, left_out, state } = row;
  const showLeftOut = () => showDialog(t("migration.left_out_title", { address }), <LeftOut address={address} />);
  return (
    <>
      {left_out > 0 && <button onClick={showLeftOut}>{t("migration.left_out", { count: left_out })}</button>}
      {hasRole("domain-admin") && ["waiting", "fetching", "following"].includes(state) && (
        <button onClick={() => finishMigration(row)}>{t("migration.finish")}</button>
      )}
    </>
  );
}

function State({ row: { state, trouble } }: { row: Migration }) {
  const text = word("migration_state", state);
  return (
    <Lines
      first={state === "failed" ? <Badge tone="bad" text={text} /> : text}
      second={trouble && <span lang="en">{trouble}</span>}
    />
  );
}

export function MigrationPage() {
  useRefreshEvery(10);
  const all = useGet(hasRole("admin") ? "/settings" : undefined).data;
  const add = hasRole("domain-admin") && (
    <button class="primary" onClick={addAccounts}>
      {t("migration.add")}
    </button>
  );
  return (
    <Page title={t("page.migration")} text={t("migration.text")} actions={add}>
      <Card>
        <PagedTable
          paging={usePaging("/migrations", "accounts", {})}
          empty={t("migration.empty")}
          columns={[
            [
              t("common.address"),
              ({ address, login }) => (
                <Lines
                  first={<a href={path`#/accounts/${address}`}>{address}</a>}
                  second={login !== address && login}
                />
              ),
            ],
            [t("common.state"), (row) => <State row={row} />],
            [t("migration.last_round"), ({ last_round }) => last_round && formatTime(last_round), "short"],
            [t("migration.fetched"), (row) => formatNumber(row.mails), "number"],
          ]}
          actions={(row) => <Actions row={row} />}
        />
      </Card>
      {all && (
        <SettingsCard
          title={t("migration.server")}
          text={t("settings.text")}
          rows={[
            ...rowsOf(all, ["migration.server", "migration.login"]),
            ...rowsOf(all, ["migration.follow_days"], inDays("common.off")),
          ]}
        />
      )}
    </Page>
  );
}
