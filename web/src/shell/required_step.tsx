// The only page of a session whose user must first change the password, or add a second factor.
import { api } from "../core/api";
import { useGet } from "../core/loading";
import { endSession, loadSession, myAddress, type RequiredStep } from "../core/session";
import { t } from "../core/texts";
import { ActionButton, Toast } from "../ui/action";
import { Dialog } from "../ui/dialog";
import { CurrentPassword, Form } from "../ui/form";
import { Card, Notice } from "../ui/layout";
import { NewPasswordOf, newPasswordIn } from "../user/new_password";
import { AddFactorButtons, isOn } from "../user/second_factor";
import { Entrance } from "./entrance";
import { logOut } from "./logout";

const LogOut = () => <ActionButton run={logOut}>{t("shell.log_out")}</ActionButton>;

const ChangePassword = ({ address }: { address: string }) => (
  <Card title={t("required.password")} text={t("required.password_text", { address })}>
    <Form
      submit={t("security.change")}
      extra={<LogOut />}
      run={async (values) => {
        await api.put("/accounts/{address}/password", {
          address,
          password: newPasswordIn(values),
          current_password: values.exact("current_password"),
        });
        endSession("login.changed");
      }}
    >
      <CurrentPassword />
      <NewPasswordOf address={address} />
    </Form>
  </Card>
);

// It stays after the factor is added, because its dialog shows the recovery codes.
function Enrol({ address }: { address: string }) {
  const factor = useGet("/accounts/{address}/second-factor", { address }).data;
  const isDone = factor !== undefined && isOn(factor);
  return (
    <Card title={t("required.factor")} text={isDone ? undefined : t("required.factor_text", { address })}>
      {isDone && <Notice tone="good">{t("required.factor_done")}</Notice>}
      <div class="actions">
        {factor && !isDone && <AddFactorButtons factor={factor} />}
        {isDone && (
          <ActionButton kind="primary" run={loadSession}>
            {t("required.open_console")}
          </ActionButton>
        )}
        <LogOut />
      </div>
    </Card>
  );
}

export function RequiredStepPage({ step }: { step: RequiredStep }) {
  return (
    <Entrance>
      {step === "change_password" ? <ChangePassword address={myAddress()} /> : <Enrol address={myAddress()} />}
      <Toast />
      <Dialog />
    </Entrance>
  );
}
