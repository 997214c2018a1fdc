// What the pane shows in place of a conversation: where to go next, or what can be done to the selection.
import { t } from "../../core/texts";
import { readingPane } from "../choices";
import { folderIcon, folderPath } from "../folder_names";
import { colourOf, tintOf } from "../folder_choices";
import { linkTo, place } from "../place";
import { placeOfFolder } from "../shell/sidebar";
import { allAccounts } from "../store/accounts";
import { MailIcon, type MailIconName } from "../ui/icons";
import type { Controller } from "./controller";
import { NOTHING } from "./selection";
import { FLAGGED_SEARCH, LARGE_SEARCH } from "./source";
import { formatDate } from "./times";

const UNREAD_FOLDERS_MAX = 6;

const search = (icon: MailIconName, label: string, text: string) => (
  <a class="button" href={linkTo({ accountId: place.value.accountId, search: text })}>
    <MailIcon name={icon} />
    {label}
  </a>
);

export function Overview() {
  const unread = allAccounts().flatMap((account) =>
    account
      .mailboxes()
      .filter(({ role, unreadEmails }) => unreadEmails > 0 && (!role || role === "inbox"))
      .map((folder) => ({ account, folder })),
  );
  return (
    <div class="mail-overview">
      <h2>{formatDate(new Date(), { weekday: "long", month: "long", day: "numeric" })}</h2>
      <p class="muted">{t(unread.length > 0 ? "mail.nothing_open" : "mail.all_read")}</p>
      {unread.length > 0 && <h3>{t("mail.filter_unread")}</h3>}
      <div>
        {unread.slice(0, UNREAD_FOLDERS_MAX).map(({ account, folder }) => (
          <a
            key={account.id + folder.id}
            class="button tinted"
            style={tintOf(colourOf(account.id, folder))}
            href={linkTo(placeOfFolder(account, folder))}
          >
            <MailIcon name={folderIcon(folder)} />
            <span>{account.isOwn || !folder.role ? folderPath(account, folder) : account.name}</span>
            <strong>{t("mail.unread_count", { count: folder.unreadEmails })}</strong>
          </a>
        ))}
      </div>
      <h3>{t("mail.find")}</h3>
      <div>
        {search("mail", t("mail.all_unread"), "is:unread")}
        {search("flag", t("mail.flagged_mail"), FLAGGED_SEARCH)}
        {search("attachment", t("mail.has_attachment"), "has:attachment")}
        {search("pie", t("mail.large"), LARGE_SEARCH)}
      </div>
      <button class="tool" onClick={() => readingPane.set("off")}>
        <MailIcon name="columns" />
        {t("mail.hide_pane")}
      </button>
    </div>
  );
}

/** It covers the pane, so an open conversation stays as it is. */
export const SelectionActions = ({ controller }: { controller: Controller }) => (
  <section class="mail-selection" aria-label={t("mail.selection")}>
    <div class="mail-overview">
      <h2>{t("mail.selected", { count: controller.selectedCount })}</h2>
      <div>
        {controller.selected.commands().map(({ name, icon, label, run }) => (
          <button key={name} onClick={run}>
            <MailIcon name={icon} />
            {label}
          </button>
        ))}
      </div>
      <button class="tool" onClick={() => controller.setSelection(NOTHING)}>
        <MailIcon name="close" />
        {t("mail.select_none")}
      </button>
    </div>
  </section>
);
