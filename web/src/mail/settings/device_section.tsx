// What only this browser can do: notifications, and opening mailto: links.
import { useState } from "preact/hooks";
import { t } from "../../core/texts";
import { ActionButton } from "../../ui/action";
import { Card } from "../../ui/layout";
import { areNotificationsOn, canNotify } from "../shell/notifications";
import { turnNotificationsOff, turnNotificationsOn } from "../shell/subscription";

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

/** The browser asks the user, and never tells the page the answer. */
function MailtoLinks() {
  const [hasAsked, setAsked] = useState(false);
  const register = () => {
    navigator.registerProtocolHandler("mailto", "/mail/?mailto=%s");
    setAsked(true);
  };
  if (!("registerProtocolHandler" in navigator))
    return <Card title={t("settings.mailto")} text={t("settings.mailto_impossible")} />;
  const button = <button onClick={register}>{t("settings.mailto_register")}</button>;
  return (
    <Card title={t("settings.mailto")} text={t("settings.mailto_text")} actions={button}>
      {hasAsked && (
        <p class="notice plain" role="status">
          {t("settings.mailto_confirm")}
        </p>
      )}
    </Card>
  );
}

export const DeviceSection = () => (
  <>
    <Notifications />
    <MailtoLinks />
  </>
);
