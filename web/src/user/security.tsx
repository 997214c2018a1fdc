// Password, app passwords and logins.
import { api } from "../core/api";
import type { AdministratorLogin } from "../core/api_types";
import { formatTime } from "../core/format";
import { useGet } from "../core/loading";
import { endSession, hasRole, myAddress } from "../core/session";
import { t, word } from "../core/texts";
import { Copyable } from "../ui/action";
import { ask, askToRemove, showDialog } from "../ui/dialog";
import { CurrentPassword, Input } from "../ui/form";
import { Card, Lines } from "../ui/layout";
import { Loaded } from "../ui/states";
import { Table } from "../ui/table";
import { NewPasswordOf, newPasswordIn } from "./new_password";
import { RecoveryCard } from "./recovery";
import { SecondFactorCard } from "./second_factor";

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

function AppPasswords({ address }: { address: string }) {
  const route = "/accounts/{address}/app-passwords";
  const listed = useGet(route, { address });
  const add = () =>
    ask({
      title: t("apps.add"),
      submit: t("common.create"),
      fields: <Input name="name" label={t("common.device")} maxLength={20} required />,
      run: async (values) => {
        const { name, password } = await api.post(route, { address, name: values.text("name") });
        showDialog(
          name,
          <>
            <p>{t("apps.made")}</p>
            <Copyable text={password} />
          </>,
        );
      },
    });
  const revoke = (name: string) =>
    askToRemove(name, t("apps.remove_text"), () => api.delete(`${route}/{name}`, { address, name }));
  const mayAdd = address === myAddress() || hasRole("domain-admin");
  return (
    <Card title={t("apps.title")} actions={mayAdd && <button onClick={add}>{t("apps.add")}</button>}>
      <Loaded from={listed}>
        {({ app_passwords }) => (
          <Table
            rows={app_passwords}
            empty={t("apps.empty")}
            columns={[
              [t("common.name"), (row) => row.name],
              [t("common.created"), (row) => formatTime(row.created), "short"],
              [
                t("apps.last_used"),
                (row) => (
                  <Lines
                    first={row.last_used ? formatTime(row.last_used) : t("common.never")}
                    second={row.last_client}
                  />
                ),
                "short",
              ],
            ]}
            actions={({ name }) => (
              <button class="danger" onClick={() => revoke(name)}>
                {t("common.remove")}
              </button>
            )}
          />
        )}
      </Loaded>
    </Card>
  );
}

function Logins({ address, others }: { address: string; others: AdministratorLogin[] }) {
  const recent = useGet("/accounts/{address}/logins", { address });
  const logOutAll = () =>
    ask({
      title: t("logins.end"),
      text: t("logins.end_text"),
      submit: t("logins.end"),
      isDangerous: true,
      run: () => api.delete("/accounts/{address}/sessions", { address }),
    });
  return (
    <Card
      title={t("logins.title")}
      text={t("logins.text")}
      actions={
        <button class="danger" onClick={logOutAll}>
          {t("logins.end")}
        </button>
      }
    >
      <Loaded from={recent}>
        {({ logins }) => (
          <Table
            rows={[...logins.map((login) => ({ ...login, administrator: "" })), ...others].sort((a, b) =>
              b.time.localeCompare(a.time),
            )}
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
        )}
      </Loaded>
    </Card>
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
            <AppPasswords address={address} />
            <Logins address={address} others={person.administrator_logins} />
          </>
        );
      }}
    </Loaded>
  );
}
