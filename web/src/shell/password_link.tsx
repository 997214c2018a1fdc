// "Forgot password", and the page that the link of a reset, an invitation or a confirmation opens.
import { useState } from "preact/hooks";
import { ApiError, type Arguments, request } from "../core/api";
import { useLoading } from "../core/loading";
import { route } from "../core/route";
import { session } from "../core/session";
import { t } from "../core/texts";
import { AddressInput, CurrentPassword, Form } from "../ui/form";
import { Card, Notice } from "../ui/layout";
import { Loaded } from "../ui/states";
import { NewPassword, newPasswordIn } from "../user/new_password";
import { type Choices, Entrance, SecondStep } from "./entrance";

interface Link {
  address: string;
  purpose: "invitation" | "reset" | "confirmation";
  password_length: number;
}

const BackToLogin = () => (
  <a class="button" href="#/">
    {t("login.to_login")}
  </a>
);

const Outcome = ({ text }: { text: string }) => (
  <>
    <Notice tone="plain">{text}</Notice>
    <div class="actions">
      <BackToLogin />
    </div>
  </>
);

export function ForgotPasswordPage() {
  const [isSent, setSent] = useState(false);
  return (
    <Entrance>
      <Card title={t("login.forgot")} text={isSent ? undefined : t("login.forgot_text")}>
        {isSent ? (
          <Outcome text={t("login.forgot_sent")} />
        ) : (
          <Form
            submit={t("login.send_link")}
            extra={<BackToLogin />}
            run={(values) => request("POST", "/forgot-password", { address: values.text("address") })}
            onDone={() => setSent(true)}
          >
            <AddressInput name="address" label={t("common.email")} autocomplete="username" />
          </Form>
        )}
      </Card>
    </Entrance>
  );
}

/** What else the account needs, or else the password is set and the login form is shown. */
async function setPassword(given: Arguments): Promise<Choices | undefined> {
  const { second_factor } = await request<{ second_factor?: Choices }>("POST", "/password-link/use", given);
  if (second_factor) return second_factor;
  session.set({ ...session.value, me: undefined, notice: "login.password_set" });
  history.replaceState(null, "", location.pathname);
  route.set([]);
}

function ChoosePassword({ token, link }: { token: string; link: Link }) {
  const [step, setStep] = useState<{ password: string; choices: Choices }>();
  return (
    <Card title={t(link.purpose === "reset" ? "login.reset" : "login.welcome")} text={link.address}>
      {step ? (
        <SecondStep
          choices={step.choices}
          send={(factor) => setPassword({ token, password: step.password, ...factor })}
          goBack={() => setStep(undefined)}
        />
      ) : (
        <Form
          submit={t("login.set_password")}
          run={async (values) => {
            const password = newPasswordIn(values);
            const choices = await setPassword({ token, password });
            if (choices) setStep({ password, choices });
          }}
        >
          {/* For password managers. */}
          <input hidden readOnly autocomplete="username" value={link.address} />
          <NewPassword length={link.password_length} />
        </Form>
      )}
    </Card>
  );
}

const ConfirmRecovery = ({ token, link, onDone }: { token: string; link: Link; onDone: () => void }) => (
  <Card title={t("login.confirm_recovery")} text={link.address}>
    <Form
      submit={t("login.confirm")}
      run={(values) => request("POST", "/password-link/use", { token, password: values.exact("current_password") })}
      onDone={onDone}
    >
      <input hidden readOnly autocomplete="username" value={link.address} />
      <CurrentPassword />
    </Form>
  </Card>
);

const LinkHasEnded = () => (
  <Card>
    <Notice tone="plain">{t("login.link_ended")}</Notice>
    <div class="actions">
      <a class="button" href="#/forgot-password">
        {t("login.new_link")}
      </a>
      <BackToLogin />
    </div>
  </Card>
);

function OpenLink({ token, onConfirmed }: { token: string; onConfirmed: (link: Link) => void }) {
  const loading = useLoading(token, () => request<Link>("POST", "/password-link", { token }));
  if (loading.error instanceof ApiError && loading.error.code === "not_found") return <LinkHasEnded />;
  return (
    <Loaded from={loading}>
      {(link) =>
        link.purpose === "confirmation" ? (
          <ConfirmRecovery token={token} link={link} onDone={() => onConfirmed(link)} />
        ) : (
          <ChoosePassword token={token} link={link} />
        )
      }
    </Loaded>
  );
}

export function PasswordLinkPage({ token }: { token: string }) {
  // Each submitted form refreshes the page, and the server would then answer that the link has been used.
  const [confirmed, setConfirmed] = useState<Link>();
  return (
    <Entrance>
      {confirmed ? (
        <Card title={t("login.confirm_recovery")} text={confirmed.address}>
          <Outcome text={t("login.recovery_confirmed")} />
        </Card>
      ) : (
        <OpenLink token={token} onConfirmed={setConfirmed} />
      )}
    </Entrance>
  );
}
