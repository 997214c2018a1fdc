// The fields for a new password. The server checks its rules.
import { useGet } from "../core/loading";
import { t } from "../core/texts";
import { Input, type Values } from "../ui/form";

/** Where the server requires no length, the console still asks for this one. */
const LENGTH_WITHOUT_POLICY = 8;

export const NewPassword = ({ length = 0 }: { length?: number }) => (
  <>
    <Input
      name="password"
      label={t("security.new")}
      hint={length > 0 ? t("security.new_hint_length", { count: length }) : t("security.new_hint")}
      type="password"
      autocomplete="new-password"
      minLength={length > 0 ? undefined : LENGTH_WITHOUT_POLICY}
      required
    />
    <Input name="again" label={t("security.again")} type="password" autocomplete="new-password" required />
  </>
);

/** With the minimum length of that account's policy. */
export function NewPasswordOf({ address }: { address: string }) {
  return <NewPassword length={useGet("/accounts/{address}/policy", { address }).data?.effective.password_length} />;
}

export function newPasswordIn(values: Values): string {
  if (values.exact("password") !== values.exact("again")) throw new Error(t("security.differ"));
  return values.exact("password");
}
