// The end of one user's time in this browser.
import { request } from "../core/api";

type Cleanup = () => unknown;

const cleanups: Cleanup[] = [];

/** `cleanup` erases what its module keeps in the browser. Memory needs none, because the page is loaded again. */
export function onLogout(cleanup: Cleanup): void {
  cleanups.push(cleanup);
}

/** A cleanup that needs the server would wait for ever while that cannot be reached. */
const CLEANUP_MILLISECONDS_MAX = 5000;

async function cleanUp(): Promise<void> {
  const all = Promise.allSettled(cleanups.map(async (cleanup) => await cleanup()));
  await Promise.race([all, new Promise((resolve) => setTimeout(resolve, CLEANUP_MILLISECONDS_MAX))]);
}

/** True once the page is about to be replaced, when nothing may ask the user to stay. */
export let isLeaving = false;

function startAfresh(): void {
  isLeaving = true;
  history.replaceState(null, "", location.pathname);
  location.reload();
}

let otherTabs: BroadcastChannel | undefined;

export function watchOtherTabs(): void {
  otherTabs = new BroadcastChannel("mail.logout");
  otherTabs.onmessage = () => void forgetUser();
}

export async function logOut(): Promise<void> {
  await cleanUp();
  await request("DELETE", "/session");
  otherTabs?.postMessage(null);
  startAfresh();
}

/** For a session that has been ended elsewhere, or that somebody else's has replaced. */
export async function forgetUser(): Promise<void> {
  await cleanUp();
  startAfresh();
}
