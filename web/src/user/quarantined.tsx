// A quarantined mail: why it is there, what it says, its release and its deletion.
import { api } from "../core/api";
import type { Preview } from "../core/api_types";
import { type Loading, useGet } from "../core/loading";
import { hasRole, myAddress } from "../core/session";
import { t, word } from "../core/texts";
import { ActionButton } from "../ui/action";
import { ask, closeDialog, showDialog } from "../ui/dialog";
import { Facts, Notice } from "../ui/layout";
import { Loaded } from "../ui/states";

/** Reasons with the same beginning share a sentence. */
export function reasonText(name: string, fallback = t("reason.other", { name })): string {
  return word("reason", name, word("reason", `${name.split("_")[0]}_`, fallback));
}

export const reasonsText = (names: string[]) =>
  [...new Set(names.map((name) => reasonText(name)))].join(" ") || t("reason.none");

// The server sends plain text, and it is shown as text. So nothing in it can run, load or be clicked.
export function PreviewText({ preview, warning }: { preview: Loading<Preview>; warning?: string }) {
  return (
    <Loaded from={preview}>
      {(mail) => (
        <>
          {warning && <Notice tone="warning">{warning}</Notice>}
          <Facts
            facts={[
              [t("common.from"), mail.from],
              [t("common.to"), mail.to],
              [t("common.subject"), mail.subject],
              [t("preview.attachments"), mail.attachments.join("\n")],
              [t("preview.links"), mail.links.join("\n")],
            ]}
          />
          <pre tabIndex={0}>{mail.text || t("preview.no_text")}</pre>
        </>
      )}
    </Loaded>
  );
}

const QuarantinedText = (mail: { id: string; address: string }) => (
  <PreviewText preview={useGet("/quarantine/{id}", mail)} warning={t("preview.warning")} />
);

const DANGER = /^(program_|script_|macros_|onenote_|disk_image_|password_form|own_domain|name_)/;

/** It may do harm if it is opened or believed, whereas plain spam only annoys. */
export const isDangerous = (reasons: string[]) => reasons.some((name) => DANGER.test(name));

interface Quarantined {
  id: string;
  address: string;
  mayRelease: boolean;
  reasons: string[];
}

function ReleaseButton({ id, address, reasons }: Quarantined) {
  const release = async () => {
    await api.post("/quarantine/{id}/release", { id, address });
    closeDialog();
    return t("quarantine.released");
  };
  if (!isDangerous(reasons)) return <ActionButton run={release}>{t("quarantine.release")}</ActionButton>;
  const confirm = () =>
    ask({
      title: t("quarantine.release_title"),
      text: `${reasonsText(reasons)} ${t("quarantine.release_text")}`,
      submit: t("quarantine.release"),
      isDangerous: true,
      run: release,
    });
  return <button onClick={confirm}>{t("quarantine.release")}</button>;
}

export function QuarantineActions(mail: Quarantined) {
  const { id, address } = mail;
  const isOwn = address === myAddress();
  const release = mail.mayRelease && <ReleaseButton {...mail} />;
  const show = () =>
    showDialog(
      t("preview.title"),
      <QuarantinedText id={id} address={address} />,
      release || <span class="muted small">{t("quarantine.not_releasable")}</span>,
    );
  const remove = () =>
    ask({
      title: t("quarantine.delete_title"),
      text: t("quarantine.delete_text", { address }),
      submit: t("quarantine.delete"),
      isDangerous: true,
      run: () => api.delete("/quarantine/{id}", { id, address }).then(() => t("quarantine.deleted")),
    });
  return (
    <>
      {(isOwn || hasRole("admin")) && <button onClick={show}>{t("common.show")}</button>}
      {release}
      {(isOwn || hasRole("domain-admin")) && (
        <button class="danger" onClick={remove}>
          {t("quarantine.delete")}
        </button>
      )}
    </>
  );
}
