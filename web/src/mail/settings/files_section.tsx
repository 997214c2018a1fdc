// Import and export, for those who look for them in the settings and not in a folder's menu.
import { useState } from "preact/hooks";
import { t } from "../../core/texts";
import { Select } from "../../ui/form";
import { Card } from "../../ui/layout";
import { askToExport, askToImport } from "../files/dialogs";
import { folderPath } from "../folder_names";
import { ownAccount, useMail } from "../store/accounts";

export function FilesSection() {
  useMail();
  const account = ownAccount();
  const [id, setId] = useState<string>();
  const folder = account.mailbox(id) ?? account.withRole("inbox");
  if (!folder) return null;
  const options = account.mailboxes().map((one) => [one.id, folderPath(account, one)] as const);
  return (
    <Card>
      <Select name="folder" label={t("common.folder")} options={options} value={folder.id} onChoice={setId} />
      <div class="actions">
        <button onClick={() => askToImport(account, folder)}>{t("files.import")}</button>
        <button onClick={() => askToExport(account, folder)}>{t("files.export")}</button>
      </div>
    </Card>
  );
}
