import "../styles/base.css";
import "../styles/shell.css";
import "../styles/parts.css";
import "./ui/ui.css";
import "./shell/layout.css";
import "./list/list.css";
import { render } from "preact";
import { useEffect } from "preact/hooks";
import { USER_KEY } from "../core/kept_mail";
import { useLoading } from "../core/loading";
import { goTo, route } from "../core/route";
import { loadSession, myAddress, myId, reloadSession, session, watchSession } from "../core/session";
import { useStore } from "../core/store";
import { language, preferredLanguage, setLanguage, t } from "../core/texts";
import { Entrance } from "../shell/entrance";
import { LoginPage } from "../shell/login";
import { logOut, takeHandOver, watchLogout } from "../shell/logout";
import { applyTheme } from "../shell/preferences";
import { Dialog } from "../ui/dialog";
import { Loaded } from "../ui/states";
import { jmapSession, loadJmapSession } from "./jmap/client";
import { beginLeaving, changeUser, hasPendingWrites, isLeaving, owner, startAfresh } from "./lifecycle";
import { startSettings } from "./settings/sync";
import { App } from "./shell/app";
import { startWorker } from "./shell/notifications";
import { allAccounts, ownAccount } from "./store/accounts";
import { startPush } from "./store/push";
import { lazy } from "./ui/lazy";
import { handleShortcut } from "./ui/shortcuts";
import { notifyFailure } from "./ui/toasts";
import { compose } from "./write/composer";
import { forgetOpenDrafts, hasUnsavedDrafts, saveDrafts } from "./write/open_drafts";

const ForgotPasswordPage = lazy(async () => (await import("../shell/password_link")).ForgotPasswordPage);
const RequiredStepPage = lazy(async () => (await import("../shell/required_step")).RequiredStepPage);

const isFromConsole = takeHandOver();

// The login form takes the query out of the address.
const mailto = new URLSearchParams(location.search).get("mailto");

/** Without loading the page again, which would turn the keys of somebody who is typing into shortcuts. */
function followRename(): void {
  if (jmapSession.value?.username !== myAddress()) void reloadSession();
}

async function openMail(): Promise<void> {
  const id = myId();
  if ((localStorage.getItem(USER_KEY) ?? id) !== id) return changeUser();
  localStorage.setItem(USER_KEY, id);
  await loadJmapSession();
  // Somebody else has logged in meanwhile, and must not get this user's drafts.
  if (myId() !== id || myAddress() !== jmapSession.value?.username) return startAfresh();
  jmapSession.listen(followRename);
  ownAccount().wake();
  startPush();
  startWorker();
  owner.set(id);
  startSettings();
  if (!mailto) return;
  history.replaceState(null, "", location.pathname + location.hash);
  compose({ mailto });
}

let opening: Promise<void> | undefined;

/** A refresh of the page's data repeats it only if it has failed. */
function openMailOnce(): Promise<void> {
  opening ??= openMail();
  opening.catch(() => (opening = undefined));
  return opening;
}

function Opening() {
  const opened = useLoading("open", openMailOnce);
  const progress = <Loaded from={opened}>{() => null}</Loaded>;
  if (opened.error === undefined) return <main class="login">{progress}</main>;
  return (
    <Entrance>
      {progress}
      <a href="/console/">{t("mail.console")}</a>
      <Dialog />
    </Entrance>
  );
}

async function start(): Promise<void> {
  // English is built in.
  await Promise.all([setLanguage(preferredLanguage()).catch(() => undefined), loadSession()]);
  if (isFromConsole && session.value.me)
    logOut().catch((error: unknown) => notifyFailure(t("mail.logout_failed"), error));
}

function Start() {
  const started = useLoading("start", start);
  return (
    <main class="login">
      <Loaded from={started}>{() => null}</Loaded>
    </main>
  );
}

function Login() {
  const [place] = useStore(route);
  useEffect(() => {
    // The user may have logged in again in another tab.
    const check = () => void (document.hidden || reloadSession());
    document.addEventListener("visibilitychange", check);
    return () => document.removeEventListener("visibilitychange", check);
  }, []);
  return place === "forgot-password" ? <ForgotPasswordPage /> : <LoginPage />;
}

function Root() {
  useStore(language);
  const { me, idle_seconds } = useStore(session);
  const id = useStore(owner);
  const isOpen = id !== undefined;
  const isSomebodyElse = !!me && isOpen && myId() !== id;
  useEffect(() => {
    if (isSomebodyElse) void changeUser();
  }, [isSomebodyElse]);
  if (idle_seconds === 0) return <Start />;
  return (
    <>
      {me?.required_step ? <RequiredStepPage step={me.required_step} /> : me ? !isOpen && <Opening /> : <Login />}
      {isOpen && <App isHidden={!me || !!me.required_step || isSomebodyElse} />}
    </>
  );
}

const hasWaitingEdits = () => hasPendingWrites() || allAccounts().some((account) => !account.edits.isEmpty);

applyTheme();
watchSession();
watchLogout({
  save: saveDrafts,
  hasUnsaved: () => hasWaitingEdits() || hasUnsavedDrafts(),
  forget: async (userId) => {
    beginLeaving();
    if (userId === owner.value) await forgetOpenDrafts();
  },
  leave: () => (isFromConsole ? location.replace("/console/") : startAfresh()),
});
addEventListener("keydown", handleShortcut);
addEventListener("beforeunload", (event) => {
  if (!isLeaving && hasWaitingEdits()) event.preventDefault();
});
// Back may bring this page out of the browser's memory, with its mail, after a logout in the console.
addEventListener("pageshow", (event) => event.persisted && location.reload());
// A notification has been clicked.
if ("serviceWorker" in navigator) navigator.serviceWorker.onmessage = (event: MessageEvent<string>) => goTo(event.data);
render(<Root />, document.body);
