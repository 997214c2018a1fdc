// What the pages outside the console's shell share.
import type { ComponentChildren } from "preact";
import type { Arguments } from "../core/api";
import { canUsePasskeys, signWithPasskey } from "../core/passkeys";
import { t } from "../core/texts";
import { Form, Input } from "../ui/form";
import { Preferences } from "./preferences";

export const Entrance = ({ children }: { children: ComponentChildren }) => (
  <main class="login">
    <h1 class="brand">
      <img src={document.querySelector<HTMLLinkElement>("link[rel=icon]")?.href} alt="" />
      {"Posthorn"}
    </h1>
    {children}
    <Preferences />
  </main>
);

/** The second factors that an account has. */
export interface Choices {
  totp: boolean;
  passkeys: string[];
  challenge: string;
}

export function SecondStep({
  choices,
  send,
  goBack,
}: {
  choices: Choices;
  /** Repeats the request with a code or a passkey's signature. */
  send: (factor: Arguments) => Promise<unknown>;
  goBack: () => void;
}) {
  const withPasskey = async () => send({ passkey: await signWithPasskey(choices.challenge, choices.passkeys) });
  return (
    <>
      {choices.passkeys.length > 0 && canUsePasskeys() && <Form submit={t("login.passkey")} run={withPasskey} />}
      <Form
        submit={t("login.verify")}
        run={(values) => send({ code: values.text("code") })}
        extra={
          <button type="button" onClick={goBack}>
            {t("login.back")}
          </button>
        }
      >
        <Input
          name="code"
          label={choices.totp ? t("login.code") : t("login.recovery_code")}
          hint={t("login.code_hint")}
          autocomplete="one-time-code"
          required
        />
      </Form>
    </>
  );
}
