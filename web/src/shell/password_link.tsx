// "Forgot password", and the page that the link of a reset or an invitation opens.
import { useState } from "preact/hooks";
import { ApiError, type Arguments, request } from "../core/api";
import { useLoading } from "../core/loading";
import { route } from "../core/route";
import { session } from "../core/session";
import { t } from "../core/texts";
import { AddressInput, Form } from "../ui/form";
import { Card, Notice } from "../ui/layout";
import { Loaded } from "../ui/states";
import { NewPassword, newPasswordIn } from "../user/new_password";
import { type Choices, Entrance, SecondStep } from "./entrance";

interface Link {
  address: string;
  purpose: "invitation" | "reset";
  password_length: number;
}

const BackToLogin = () => (
  <a class="button" href="#/">
    {t("login.to_login")}
  </a>
);

export function ForgotPasswordPage() {
  const [isSent, setSent] = useState(false);
  return (
    <Entrance>
      <Card title={t("login.forgot")} text={isSent ? undefined : t("login.forgot_text")}>
        {isSent ? (
          <>
            <Notice tone="plain">{t("login.forgot_sent")}</Notice>
            <div class="actions">
              <BackToLogin />
            </div>
          </>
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

export function PasswordLinkPage({ token }: { token: string }) {
  const loading = useLoading(token, () => request<Link>("POST", "/password-link", { token }));
  const hasEnded = loading.error instanceof ApiError && loading.error.code === "not_found";
  return (
    <Entrance>
      {hasEnded ? (
        <LinkHasEnded />
      ) : (
        <Loaded from={loading}>{(link) => <ChoosePassword token={token} link={link} />}</Loaded>
      )}
    </Entrance>
  );
}
