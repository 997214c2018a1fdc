// The page of settings.
import { useState } from "preact/hooks";
import { t } from "../../core/texts";
import { Preferences } from "../../shell/preferences";
import { ActionButton } from "../../ui/action";
import { Card, Page } from "../../ui/layout";
import { ReadingSettings } from "../read/settings";
import { ownAccount } from "../store/accounts";
import { MailIcon, type MailIconName } from "../ui/icons";
import { areShortcutsOn, turnShortcuts } from "../ui/shortcuts";
import { WritingSettings } from "../write/settings";
import { areNotificationsOn, canNotify } from "./notifications";
import { turnNotificationsOff, turnNotificationsOn } from "./subscription";
import { QuotaBar } from "./sidebar";

function Notifications() {
  const [isOn, setOn] = useState(areNotificationsOn);
  const toggle = () =>
    (isOn ? turnNotificationsOff() : turnNotificationsOn()).finally(() => setOn(areNotificationsOn()));
  const state = canNotify()
    ? t(isOn ? "mail.notifications_on" : "mail.notifications_off")
    : t("mail.notifications_impossible");
  const button = canNotify() && <ActionButton run={toggle}>{t(isOn ? "mail.turn_off" : "mail.turn_on")}</ActionButton>;
  return <Card title={t("mail.notifications")} text={state} actions={button} />;
}

function ConsoleLinks() {
  const pages: [page: string, icon: MailIconName, title: string, text: string][] = [
    ["away", "calendar", t("page.away"), t("intro.away")],
    ["rules", "filter", t("page.rules"), t("intro.rules")],
    ["senders", "block", t("page.senders"), t("intro.senders")],
    ["folders", "folder", t("page.folders"), t("intro.folders")],
    ["security", "lock", t("page.security"), t("intro.security")],
  ];
  return (
    <Card title={t("mail.account")} text={t("mail.account_text")}>
      {ownAccount().quotas.map((quota) => (
        <QuotaBar key={quota.resourceType} quota={quota} />
      ))}
      <div class="mail-links">
        {pages.map(([page, icon, title, text]) => (
          <a key={page} href={`/console/#/${page}`}>
            <MailIcon name={icon} />
            <span>
              {title} <span class="muted small">{text}</span>
            </span>
            <MailIcon name="right" />
          </a>
        ))}
      </div>
    </Card>
  );
}

export const Settings = () => (
  <Page title={t("mail.settings")}>
    <Card title={t("mail.this_browser")}>
      <Preferences />
      <label class="checkbox">
        <input
          type="checkbox"
          defaultChecked={areShortcutsOn()}
          onChange={(event) => turnShortcuts(event.currentTarget.checked)}
        />
        {t("mail.use_shortcuts")}
      </label>
    </Card>
    <Notifications />
    <ReadingSettings />
    <WritingSettings />
    <ConsoleLinks />
  </Page>
);
