// A quarantined mail: why it is there, what it says, and its release.
import { api } from "../core/api";
import { useGet } from "../core/loading";
import { hasRole, myAddress } from "../core/session";
import { t, word } from "../core/texts";
import { ActionButton } from "../ui/action";
import { closeDialog, showDialog } from "../ui/dialog";
import { Facts, Notice } from "../ui/layout";
import { Loaded } from "../ui/states";

/** Reasons with the same beginning share a sentence. */
export function reasonText(name: string, fallback = t("reason.other", { name })): string {
  return word("reason", name, word("reason", `${name.split("_")[0]}_`, fallback));
}

export const reasonsText = (names: string[]) =>
  [...new Set(names.map((name) => reasonText(name)))].join(" ") || t("reason.none");

// The server sends plain text, and it is shown as text. So nothing in it can run, load or be clicked.
function PreviewText({ id, address }: { id: string; address: string }) {
  const preview = useGet("/quarantine/{id}", { id, address });
  return (
    <Loaded from={preview}>
      {(mail) => (
        <>
          <Notice tone="warning">{t("preview.warning")}</Notice>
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

export function QuarantineActions({ id, address, mayRelease }: { id: string; address: string; mayRelease: boolean }) {
  const release = mayRelease && (
    <ActionButton
      kind="primary"
      run={async () => {
        await api.post("/quarantine/{id}/release", { id, address });
        closeDialog();
        return t("quarantine.released");
      }}
    >
      {t("quarantine.release")}
    </ActionButton>
  );
  const show = () => showDialog(t("preview.title"), <PreviewText id={id} address={address} />, release);
  return (
    <>
      {(address === myAddress() || hasRole("admin")) && <button onClick={show}>{t("common.show")}</button>}
      {release || <span class="muted small">{t("quarantine.not_releasable")}</span>}
    </>
  );
}
