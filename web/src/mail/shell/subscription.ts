// The subscription through which the server wakes the service worker for new mail (RFC 8620 §7.2).
import { endNotifications } from "../../core/kept_mail";
import { t } from "../../core/texts";
import { call, errorOf } from "../jmap/client";
import type { Id } from "../jmap/types";
import { ownAccount } from "../store/accounts";
import { writePlan } from "./notice_plan";
import { LIFETIME_MILLISECONDS, registerWorker, serverKey, SETTING } from "./notifications";

interface Subscription {
  id: Id;
  deviceClientId: string;
  verificationCode: string | null;
}

declare module "../jmap/types" {
  interface Methods {
    "PushSubscription/get": [{ ids: null }, GetResult<Subscription>];
    "PushSubscription/set": [Omit<SetArguments, "accountId">, SetResult<Subscription>];
  }
}

/** It follows from the push address, so a subscription with an outdated one is not taken for this browser's. */
async function deviceIdOf(endpoint: string): Promise<string> {
  const digest = new Uint8Array(await crypto.subtle.digest("SHA-256", new TextEncoder().encode(endpoint)));
  return `webmail-${Array.from(digest.slice(0, 12), (byte) => byte.toString(16).padStart(2, "0")).join("")}`;
}

async function subscriptionsOf(deviceId: string): Promise<Subscription[]> {
  return (await call("PushSubscription/get", { ids: null })).list.filter((one) => one.deviceClientId === deviceId);
}

/** Or extends the subscription that there is. */
export async function subscribe(): Promise<void> {
  const { pushManager } = await registerWorker();
  const address = await pushManager.subscribe({ userVisibleOnly: true, applicationServerKey: serverKey() });
  const account = ownAccount();
  const inboxId = await account.ensureRole("inbox");
  const since = new Date().toISOString().replace(/\.\d+/, "");
  const texts = { generalText: t("mail.new_mail"), readyText: t("mail.notifications_on") };
  await writePlan({ accountId: account.id, inboxId, ...texts, since, toldIds: [] });
  const deviceClientId = await deviceIdOf(address.endpoint);
  const expires = new Date(Date.now() + LIFETIME_MILLISECONDS).toISOString().replace(/\.\d+/, "");
  const existing = await subscriptionsOf(deviceClientId);
  const verified = existing.find((one) => one.verificationCode);
  const values = {
    deviceClientId,
    url: address.endpoint,
    keys: address.toJSON().keys,
    types: ["EmailDelivery"],
    expires,
  };
  const result = await call(
    "PushSubscription/set",
    verified
      ? { update: { [verified.id]: { expires } } }
      : { create: { new: values }, destroy: existing.map(({ id }) => id) },
  );
  if (result.notCreated?.new) throw errorOf(result.notCreated.new);
  localStorage.setItem(SETTING, deviceClientId);
}

export async function turnNotificationsOn(): Promise<void> {
  if ((await Notification.requestPermission()) !== "granted") throw new Error(t("mail.notifications_blocked"));
  await subscribe();
}

/** The browser's side comes first: it ends them also if the server cannot be reached. */
export async function turnNotificationsOff(): Promise<void> {
  const deviceId = localStorage.getItem(SETTING);
  localStorage.removeItem(SETTING);
  await endNotifications();
  if (deviceId === null) return;
  await call("PushSubscription/set", { destroy: (await subscriptionsOf(deviceId)).map(({ id }) => id) });
}
