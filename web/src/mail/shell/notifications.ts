// The service worker, which the server wakes for new mail while notifications are on.
import { myId, session } from "../../core/session";
import { jmapSession } from "../jmap/client";
import { owner } from "../lifecycle";

interface ScriptPolicies {
  createPolicy(name: string, rules: { createScriptURL: (url: string) => string }): typeof rules;
}

/** Has the subscription's deviceClientId while notifications are on. */
export const SETTING = "mail.notifications";
export const LIFETIME_MILLISECONDS = 7 * 86_400_000;

const workerPolicy = (window as { trustedTypes?: ScriptPolicies }).trustedTypes?.createPolicy("worker", {
  createScriptURL: () => "worker.js",
});

/** The browser keeps a worker that is registered already. */
export async function registerWorker(): Promise<ServiceWorkerRegistration> {
  await navigator.serviceWorker.register(workerPolicy?.createScriptURL("") ?? "worker.js");
  return navigator.serviceWorker.ready;
}

export const serverKey = () =>
  jmapSession.value?.capabilities["urn:ietf:params:jmap:webpush-vapid"]?.applicationServerKey as string | undefined;

export const canNotify = () => "PushManager" in window && "Notification" in window && serverKey() !== undefined;
export const areNotificationsOn = () =>
  canNotify() && Notification.permission === "granted" && localStorage.getItem(SETTING) !== null;

/** Not at once, so that the inbox has the connection to itself. What fails is tried again the next day. */
export function startWorker(): void {
  if (!("serviceWorker" in navigator)) return;
  const subscribe = async () => (await import("./subscription")).subscribe();
  const renew = () => void (areNotificationsOn() ? subscribe() : registerWorker()).catch(() => undefined);
  setTimeout(renew, 3000);
  setInterval(renew, LIFETIME_MILLISECONDS / 7);
  // What has ended a session may have ended its subscription.
  session.listen(() => myId() === owner.value && renew());
}
