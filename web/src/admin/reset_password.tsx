// An administrator gives somebody else a new password. The dialog proposes a random one, and shows it once it is set.
import { useState } from "preact/hooks";
import { api } from "../core/api";
import { useGet } from "../core/loading";
import { t } from "../core/texts";
import { Copyable } from "../ui/action";
import { DialogForm, openDialog, showDialog } from "../ui/dialog";
import { Checkbox, Input, type Values } from "../ui/form";
import { Loaded } from "../ui/states";

/** 32 characters, so each has 5 bits, and none of them looks like another. */
const ALPHABET = "abcdefghijkmnpqrstuvwxyz23456789";
const GROUP_LENGTH = 4;
const GROUPS_MIN = 4;

/** In groups, so that it can be read out on the phone. */
function generatePassword(lengthMin: number): string {
  const group = () =>
    Array.from(crypto.getRandomValues(new Uint8Array(GROUP_LENGTH)), (byte) => ALPHABET[byte % ALPHABET.length]).join(
      "",
    );
  return Array.from({ length: Math.max(GROUPS_MIN, Math.ceil(lengthMin / GROUP_LENGTH)) }, group).join("-");
}

function GeneratedPassword({ lengthMin }: { lengthMin: number }) {
  const [password, setPassword] = useState(() => generatePassword(lengthMin));
  return (
    <div class="side-by-side">
      <Input
        name="password"
        class="code"
        label={t("security.new")}
        value={password}
        onInput={(event) => setPassword(event.currentTarget.value)}
        autocapitalize="none"
        spellcheck={false}
        required
      />
      <button type="button" onClick={() => setPassword(generatePassword(lengthMin))}>
        {t("reset.generate")}
      </button>
    </div>
  );
}

function ResetForm({ address }: { address: string }) {
  const run = async (values: Values) => {
    const password = values.exact("password");
    await api.put("/accounts/{address}/password", { address, password, temporary: values.flag("temporary") });
    showDialog(
      t("reset.done"),
      <>
        <p>{t("reset.done_text", { address })}</p>
        <Copyable text={password} />
      </>,
    );
  };
  return (
    <Loaded from={useGet("/accounts/{address}/policy", { address })}>
      {({ effective }) => (
        <DialogForm submit={t("reset.title")} run={run}>
          <p>{t("security.change_text")}</p>
          <GeneratedPassword lengthMin={effective.password_length} />
          {effective.temporary_passwords === "on" ? (
            <p class="muted">{t("reset.is_temporary")}</p>
          ) : (
            <Checkbox name="temporary" label={t("reset.temporary")} />
          )}
        </DialogForm>
      )}
    </Loaded>
  );
}

export const resetPassword = (address: string) => openDialog(t("reset.title"), <ResetForm address={address} />);
