// Password, second factor, app passwords, tokens and logins.
import { api } from "../core/api";
import type { AdministratorLogin, RecentLogin } from "../core/api_types";
import { formatTime } from "../core/format";
import { useGet } from "../core/loading";
import { endSession, myAddress } from "../core/session";
import { t, word } from "../core/texts";
import { logOut } from "../shell/logout";
import { ask } from "../ui/dialog";
import { CurrentPassword } from "../ui/form";
import { Card, Lines } from "../ui/layout";
import { Loaded } from "../ui/states";
import { Table } from "../ui/table";
import { AppPasswords } from "./app_passwords";
import { NewPasswordOf, newPasswordIn } from "./new_password";
import { RecoveryCard } from "./recovery";
import { SecondFactorCard } from "./second_factor";
import { AccountTokens } from "./tokens";

function changePassword(address: string): void {
  const isOwn = address === myAddress();
  ask({
    title: t("security.change"),
    text: t("security.change_text"),
    fields: (
      <>
        {isOwn && <CurrentPassword />}
        <NewPasswordOf address={address} />
      </>
    ),
    run: async (values) => {
      await api.put("/accounts/{address}/password", {
        address,
        password: newPasswordIn(values),
        current_password: values.exact("current_password"),
      });
      if (!isOwn) return t("common.saved");
      endSession("login.changed");
    },
  });
}

const LoginTable = ({ rows }: { rows: (RecentLogin & { administrator?: string })[] }) => (
  <Table
    rows={[...rows].sort((a, b) => b.time.localeCompare(a.time))}
    empty={t("logins.empty")}
    columns={[
      [t("common.time"), (row) => formatTime(row.time), "short"],
      [
        t("common.protocol"),
        (row) => (
          <Lines
            first={word("protocol", row.protocol)}
            second={row.administrator && t("logins.by", { name: row.administrator })}
          />
        ),
      ],
      [t("common.ip"), (row) => row.client],
    ]}
  />
);

function Logins({ address, others }: { address: string; others: AdministratorLogin[] }) {
  const recent = useGet("/accounts/{address}/logins", { address });
  const endAll = () => api.delete("/accounts/{address}/sessions", { address });
  const logOutAll = () =>
    ask({
      title: t("logins.end"),
      text: t("logins.end_text"),
      submit: t("logins.end"),
      isDangerous: true,
      run: () => (address === myAddress() ? logOut(() => endAll().then(() => endSession("login.ended"))) : endAll()),
    });
  const failed = recent.data?.failed_logins ?? [];
  return (
    <>
      <Card
        title={t("logins.title")}
        text={t("logins.text")}
        actions={
          <button class="danger" onClick={logOutAll}>
            {t("logins.end")}
          </button>
        }
      >
        <Loaded from={recent}>{({ logins }) => <LoginTable rows={[...logins, ...others]} />}</Loaded>
      </Card>
      {failed.length > 0 && (
        <Card title={t("logins.failed")} text={t("logins.failed_text")}>
          <LoginTable rows={failed} />
        </Card>
      )}
    </>
  );
}

export function SecurityPage({ address }: { address: string }) {
  return (
    <Loaded from={useGet("/accounts/{address}", { address })}>
      {(person) => {
        const isOwn = address === myAddress();
        const mayChange = person.password === "own" || (person.password === "none" && !isOwn);
        return (
          <>
            <Card
              title={t("common.password")}
              text={word("security.password", person.password)}
              actions={mayChange && <button onClick={() => changePassword(address)}>{t("security.change")}</button>}
            />
            {!(isOwn && person.password === "none") && <SecondFactorCard address={address} />}
            {mayChange && <RecoveryCard address={address} />}
            <AppPasswords person={person} />
            <AccountTokens address={address} />
            <Logins address={address} others={person.administrator_logins} />
          </>
        );
      }}
    </Loaded>
  );
}
