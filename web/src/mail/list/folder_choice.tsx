// The dialogs in which a user chooses a folder, or labels.
import { useState } from "preact/hooks";
import { t } from "../../core/texts";
import { closeDialog, openDialog } from "../../ui/dialog";
import { colourOf, tintOf } from "../folder_choices";
import { folderIcon, folderPath } from "../folder_names";
import type { EmailState, IdSet, Mailbox } from "../jmap/types";
import { withFolderDialogs } from "../shell/on_demand";
import type { MailAccount } from "../store/account";
import { allAccounts, useMail } from "../store/accounts";
import { ensurePath } from "../store/paths";
import { MailIcon } from "../ui/icons";
import { isComposing } from "../ui/shortcuts";
import { notifyFailure } from "../ui/toasts";

/** The arrow keys lead from one control of a dialog to the next. */
export function moveFocusByArrows(event: KeyboardEvent): void {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (!step || isComposing(event) || (event.target as HTMLInputElement).type === "datetime-local") return;
  const controls = [...(event.currentTarget as HTMLElement).querySelectorAll<HTMLElement>("input, button")];
  controls[controls.indexOf(event.target as HTMLElement) + step]?.focus();
  event.preventDefault();
}

interface Choice {
  account: MailAccount;
  folder: Mailbox;
}

type IsOffered = (account: MailAccount, folder: Mailbox) => boolean;

/** Creates a folder in the user's own account. It asks for a name only if none has been typed. */
function creating(account: MailAccount, submit: string, use: (folder: Mailbox) => void) {
  const create = (path: string) => {
    const names = path.split("/").map((name) => name.trim());
    if (!names.some(Boolean))
      return withFolderDialogs((its) => its.askForName(account, undefined, null, { submit, use }));
    closeDialog();
    ensurePath(account, names.join("/")).then(
      (id) => {
        const folder = account.mailbox(id);
        if (folder) use(folder);
      },
      (error: unknown) => notifyFailure(t("mail.failed"), error),
    );
  };
  return account.isOwn ? create : undefined;
}

/** In each account, those whose name begins with the text come first, since Enter takes the first. */
function useFolderFilter(
  accounts: MailAccount[],
  isOffered: IsOffered,
  chooseFirst: (choice: Choice) => void,
  create?: (name: string) => void,
) {
  useMail();
  const [text, setText] = useState("");
  const wanted = text.trim().toLowerCase();
  const rank = (path: string) => Number(!`/${path}`.toLowerCase().includes(`/${wanted}`));
  const found = accounts.flatMap((account) =>
    account
      .mailboxes()
      .filter((folder) => isOffered(account, folder))
      .map((folder) => ({ account, folder, path: folderPath(account, folder) }))
      .filter(({ path }) => (account === accounts[0] ? path : `${account.name} ${path}`).toLowerCase().includes(wanted))
      .sort((a, b) => rank(a.path) - rank(b.path)),
  );
  // A hasty Enter must not hand mail to a team that has a folder of that name.
  const preferred = wanted && found[0]?.account === accounts[0] ? found[0] : undefined;
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key !== "Enter" || isComposing(event) || !wanted) return;
    event.preventDefault();
    if (preferred) chooseFirst(preferred);
    else if (found.length === 0) create?.(newName);
  };
  const isNamed = (account: MailAccount, folder: Mailbox) =>
    [folder.name, folderPath(account, folder)].some((name) => name.toLowerCase() === wanted);
  const isNew = wanted && !accounts.slice(0, 1).some((its) => its.mailboxes().some((one) => isNamed(its, one)));
  const newName = isNew ? text.trim() : "";
  const named = found.find(({ account, folder }) => isNamed(account, folder))?.folder;
  const createButton = create && (
    <button type="button" class="create" onClick={() => create(newName)}>
      <MailIcon name="plus" />
      <span>{isNew ? t("mail.create_folder", { name: newName }) : t("mail.new_folder")}</span>
    </button>
  );
  const field = (
    <>
      <input
        value={text}
        aria-label={t("mail.find_folder")}
        placeholder={t("mail.find_folder")}
        onInput={(event) => setText(event.currentTarget.value)}
        onKeyDown={onKeyDown}
      />
      {found.length === 0 && !create && <p class="empty">{t("common.no_match")}</p>}
    </>
  );
  return { field, createButton, found, preferred, named, newName, clear: () => setText("") };
}

export const CancelButton = () => (
  <button type="button" onClick={closeDialog}>
    {t("common.cancel")}
  </button>
);

interface FolderChoiceProps {
  first: MailAccount;
  isOffered: IsOffered;
  choose: (account: MailAccount, folder: Mailbox) => void;
  mayCreate: boolean;
}

function FolderChoice({ first, isOffered, choose, mayCreate }: FolderChoiceProps) {
  const finish = ({ account, folder }: Choice) => {
    closeDialog();
    choose(account, folder);
  };
  const accounts = [first, ...allAccounts().filter((account) => account !== first)];
  const create = mayCreate ? creating(first, t("mail.create_and_move"), (folder) => choose(first, folder)) : undefined;
  const { field, createButton, found, preferred } = useFolderFilter(accounts, isOffered, finish, create);
  const groupOf = (account: MailAccount) => {
    const its = found.filter((one) => one.account === account);
    if (its.length === 0) return null;
    return (
      <div key={account.id} role="group" aria-label={account.name}>
        {account !== first && <h3>{account.name}</h3>}
        {its.map((one) => (
          <button
            key={one.folder.id}
            class={`tinted ${one === preferred ? "first" : ""}`}
            style={tintOf(colourOf(account.id, one.folder))}
            onClick={() => finish(one)}
          >
            <MailIcon name={folderIcon(one.folder)} />
            <span>{one.path}</span>
          </button>
        ))}
      </div>
    );
  };
  return (
    <div class="form mail-choice" onKeyDown={moveFocusByArrows}>
      {field}
      <div class="options">{accounts.map(groupOf)}</div>
      <div class="actions">
        {createButton}
        <CancelButton />
      </div>
    </div>
  );
}

/** The folders of the other accounts follow those of `first`. */
export function askForFolder(
  title: string,
  first: MailAccount,
  isOffered: IsOffered,
  choose: FolderChoiceProps["choose"],
  { mayCreate = false } = {},
) {
  for (const account of allAccounts()) account.wake();
  openDialog(title, <FolderChoice {...{ first, isOffered, choose, mayCreate }} />);
}

interface LabelChoiceProps {
  account: MailAccount;
  isLabel: (folder: Mailbox) => boolean;
  emails: EmailState[];
  apply: (labels: IdSet) => void;
}

function LabelChoice({ account, isLabel, emails, apply }: LabelChoiceProps) {
  const [changed, setChanged] = useState<IdSet>({});
  const hasAll = ({ id }: Mailbox) => changed[id] ?? emails.every((email) => email.mailboxIds[id]);
  const hasSome = ({ id }: Mailbox) => changed[id] ?? emails.some((email) => email.mailboxIds[id]);
  const toggle = (folder: Mailbox) => setChanged({ ...changed, [folder.id]: !hasAll(folder) });
  const isOffered: IsOffered = (_, folder) => isLabel(folder);
  const create = creating(account, t("mail.create_and_label"), ({ id }) => apply({ ...changed, [id]: true }));
  const { field, createButton, found, named, newName, clear } = useFolderFilter(
    [account],
    isOffered,
    ({ folder }) => {
      toggle(folder);
      clear();
    },
    create,
  );
  // What has been typed is meant as a label, unless it has served to find one that was then ticked.
  const isTypedLabel = !found.some(({ folder }) => folder.id in changed);
  const labels = isTypedLabel && named ? { ...changed, [named.id]: true } : changed;
  const creates = isTypedLabel && newName !== "" && create !== undefined;
  const leavesNone =
    !creates && emails.some((email) => !Object.values({ ...email.mailboxIds, ...labels }).includes(true));
  const submit = (event: Event) => {
    event.preventDefault();
    if (creates) return create(newName);
    if (leavesNone) return;
    closeDialog();
    if (Object.keys(labels).length > 0) apply(labels);
  };
  return (
    <form class="form mail-choice" onKeyDown={moveFocusByArrows} onSubmit={submit}>
      {field}
      <div class="options">
        {found.map(({ folder, path }) => (
          <label key={folder.id} class="checkbox tinted" style={tintOf(colourOf(account.id, folder))}>
            <input
              type="checkbox"
              checked={hasAll(folder)}
              indeterminate={hasSome(folder) && !hasAll(folder)}
              onChange={() => toggle(folder)}
            />
            <MailIcon name={folderIcon(folder)} />
            <span>{path}</span>
          </label>
        ))}
      </div>
      <p class="muted small" role="status">
        {creates ? t("mail.label_new", { name: newName }) : t(leavesNone ? "mail.label_needed" : "mail.label_hint")}
      </p>
      <div class="actions">
        <button class="primary" aria-disabled={leavesNone}>
          {t("common.save")}
        </button>
        {createButton}
        <CancelButton />
      </div>
    </form>
  );
}

export const askForLabels = (
  account: MailAccount,
  isLabel: LabelChoiceProps["isLabel"],
  emails: EmailState[],
  apply: (labels: IdSet) => void,
) => openDialog(t("mail.label"), <LabelChoice {...{ account, isLabel, emails, apply }} />);
