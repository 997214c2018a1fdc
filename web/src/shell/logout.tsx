// Logging out, in the console and in the webmail. Nothing of the user's stays in the browser, so drafts are saved first.
import { useEffect } from "preact/hooks";
import { request } from "../core/api";
import { eraseDrafts, eraseMailSettings, keepsUnsavedDrafts } from "../core/kept_mail";
import { myId, session } from "../core/session";
import { t } from "../core/texts";
import { tell } from "../ui/action";
import { ask, closeDialog } from "../ui/dialog";

/** What a page does for a logout in any tab of the browser. */
export interface LogoutSteps {
  /** Begins to save what the server lacks. */
  save?: () => void;
  /** For what is only in the page's memory. */
  hasUnsaved?: () => boolean;
  /** Gives whether it has left the logout to another page, which can save. */
  handOver?: () => boolean;
  /** The page must store nothing of this user from now on. */
  forget?: (userId: string) => Promise<unknown>;
  leave: () => void;
}

/** How long saving may take before the user is told. */
const QUIET_MILLISECONDS = 1500;
const POLL_MILLISECONDS = 100;

let steps: LogoutSteps | undefined;
let otherTabs: BroadcastChannel | undefined;

export function watchLogout(given: LogoutSteps): void {
  steps = given;
  otherTabs = new BroadcastChannel("logout");
  otherTabs.onmessage = async ({ data }: MessageEvent<{ endedId?: string }>) => {
    if (data.endedId === undefined) return given.save?.();
    await given.forget?.(data.endedId);
    given.leave();
  };
}

/** It looks into the storage, where the drafts of all tabs are, also of closed ones. */
async function isSavedBefore(signal: AbortSignal, userId: string): Promise<boolean> {
  while (steps?.hasUnsaved?.() || (await keepsUnsavedDrafts(userId))) {
    if (signal.aborted) return false;
    await new Promise((resolve) => setTimeout(resolve, POLL_MILLISECONDS));
  }
  return true;
}

const endThisSession = () =>
  request("DELETE", "/session").catch((error: unknown) => {
    if (session.value.me) throw error; // Otherwise it had ended already.
  });

async function erase(userId: string): Promise<void> {
  otherTabs?.postMessage({ endedId: userId });
  await steps?.forget?.(userId);
  await Promise.all([eraseDrafts(userId), eraseMailSettings()]);
  steps?.leave();
}

/** For somebody who has walked away, the logout goes on by itself. */
function Waiting({ userId, end }: { userId: string; end: () => Promise<void> }) {
  useEffect(() => {
    const closed = new AbortController();
    const wait = async () => {
      if (!(await isSavedBefore(closed.signal, userId)) || closed.signal.aborted) return;
      closeDialog();
      await end();
    };
    wait().catch((error: unknown) => tell({ error }));
    return () => closed.abort();
  }, [userId, end]);
  return <p>{t("shell.unsaved_text")}</p>;
}

export async function logOut(endOnServer: () => Promise<unknown> = endThisSession): Promise<void> {
  const userId = myId();
  const end = () => endOnServer().then(() => erase(userId));
  otherTabs?.postMessage({});
  steps?.save?.();
  if (await isSavedBefore(AbortSignal.timeout(QUIET_MILLISECONDS), userId)) return end();
  // A session that has expired keeps its drafts.
  if (!session.value.me || (endOnServer === endThisSession && steps?.handOver?.())) return;
  ask({
    title: t("shell.unsaved"),
    fields: <Waiting userId={userId} end={end} />,
    submit: t("shell.log_out_anyway"),
    isDangerous: true,
    run: end,
  });
}

/** Not in the address, where any link could ask for it. */
const HANDED_OVER = "logout";

export function handOverToWebmail(): boolean {
  const { webmail, me } = session.value;
  if (!webmail || me?.required_step) return false;
  sessionStorage.setItem(HANDED_OVER, "");
  location.assign("/mail/");
  return true;
}

/** Whether the console has opened this page to log out. It tells that only once. */
export function takeHandOver(): boolean {
  const isHandedOver = HANDED_OVER in sessionStorage;
  sessionStorage.removeItem(HANDED_OVER);
  return isHandedOver;
}
