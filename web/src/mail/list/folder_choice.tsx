// The dialogs in which a user chooses a folder, or labels.
import { useState } from "preact/hooks";
import { t } from "../../core/texts";
import { closeDialog, openDialog } from "../../ui/dialog";
import { folderIcon, folderPath } from "../folder_names";
import type { EmailState, IdSet, Mailbox } from "../jmap/types";
import type { MailAccount } from "../store/account";
import { MailIcon } from "../ui/icons";
import { isComposing } from "../ui/shortcuts";

/** The arrow keys lead from one control of a dialog to the next. */
export function moveFocusByArrows(event: KeyboardEvent): void {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (!step || isComposing(event) || (event.target as HTMLInputElement).type === "datetime-local") return;
  const controls = [...(event.currentTarget as HTMLElement).querySelectorAll<HTMLElement>("input, button")];
  controls[controls.indexOf(event.target as HTMLElement) + step]?.focus();
  event.preventDefault();
}

interface Choices {
  account: MailAccount;
  folders: Mailbox[];
}

/** Those whose name begins with the text come first, since Enter takes the first. */
function useFolderFilter({ account, folders }: Choices, chooseFirst: (folder: Mailbox) => void) {
  const [text, setText] = useState("");
  const wanted = text.trim().toLowerCase();
  const all = folders.map((folder) => ({ folder, path: folderPath(account, folder) }));
  const rank = (path: string) => Number(!`/${path}`.toLowerCase().includes(`/${wanted}`));
  const found = all
    .filter(({ path }) => path.toLowerCase().includes(wanted))
    .sort((a, b) => rank(a.path) - rank(b.path));
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key !== "Enter" || isComposing(event) || !wanted) return;
    event.preventDefault();
    if (found[0]) chooseFirst(found[0].folder);
  };
  const field = (
    <>
      <input
        value={text}
        aria-label={t("mail.find_folder")}
        placeholder={t("mail.find_folder")}
        onInput={(event) => setText(event.currentTarget.value)}
        onKeyDown={onKeyDown}
      />
      {found.length === 0 && <p class="empty">{t("common.no_match")}</p>}
    </>
  );
  return { field, found, clear: () => setText("") };
}

export const CancelButton = () => (
  <button type="button" onClick={closeDialog}>
    {t("common.cancel")}
  </button>
);

function FolderChoice({ choose, ...choices }: Choices & { choose: (folder: Mailbox) => void }) {
  const finish = (folder: Mailbox) => {
    closeDialog();
    choose(folder);
  };
  const { field, found } = useFolderFilter(choices, finish);
  return (
    <div class="form mail-choice" onKeyDown={moveFocusByArrows}>
      {field}
      <div class="options">
        {found.map(({ folder, path }) => (
          <button key={folder.id} onClick={() => finish(folder)}>
            <MailIcon name={folderIcon(folder)} />
            <span>{path}</span>
          </button>
        ))}
      </div>
      <div class="actions">
        <CancelButton />
      </div>
    </div>
  );
}

export const askForFolder = (
  title: string,
  account: MailAccount,
  folders: Mailbox[],
  choose: (folder: Mailbox) => void,
) => openDialog(title, <FolderChoice {...{ account, folders, choose }} />);

function LabelChoice({
  emails,
  apply,
  ...choices
}: Choices & { emails: EmailState[]; apply: (labels: IdSet) => void }) {
  const [changed, setChanged] = useState<IdSet>({});
  const hasAll = ({ id }: Mailbox) => changed[id] ?? emails.every((email) => email.mailboxIds[id]);
  const hasSome = ({ id }: Mailbox) => changed[id] ?? emails.some((email) => email.mailboxIds[id]);
  const toggle = (folder: Mailbox) => setChanged({ ...changed, [folder.id]: !hasAll(folder) });
  const { field, found, clear } = useFolderFilter(choices, (folder) => {
    toggle(folder);
    clear();
  });
  const leavesNone = emails.some((email) => !Object.values({ ...email.mailboxIds, ...changed }).includes(true));
  const submit = (event: Event) => {
    event.preventDefault();
    if (leavesNone) return;
    closeDialog();
    if (Object.keys(changed).length > 0) apply(changed);
  };
  return (
    <form class="form mail-choice" onKeyDown={moveFocusByArrows} onSubmit={submit}>
      {field}
      <div class="options">
        {found.map(({ folder, path }) => (
          <label key={folder.id} class="checkbox">
            <input
              type="checkbox"
              checked={hasAll(folder)}
              indeterminate={hasSome(folder) && !hasAll(folder)}
              onChange={() => toggle(folder)}
            />
            <span>{path}</span>
          </label>
        ))}
      </div>
      <p class="muted small" role="status">
        {t(leavesNone ? "mail.label_needed" : "mail.label_hint")}
      </p>
      <div class="actions">
        <button class="primary" aria-disabled={leavesNone}>
          {t("common.save")}
        </button>
        <CancelButton />
      </div>
    </form>
  );
}

export const askForLabels = (
  account: MailAccount,
  folders: Mailbox[],
  emails: EmailState[],
  apply: (labels: IdSet) => void,
) => openDialog(t("mail.label"), <LabelChoice {...{ account, folders, emails, apply }} />);
