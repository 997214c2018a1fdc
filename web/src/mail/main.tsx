import "../styles/base.css";
import "../styles/shell.css";
import "../styles/parts.css";
import "./ui/ui.css";
import "./shell/layout.css";
import "./list/list.css";
import { render } from "preact";
import { useEffect } from "preact/hooks";
import { useLoading } from "../core/loading";
import { goTo, route } from "../core/route";
import { loadSession, myAddress, session, watchSession } from "../core/session";
import { Store, useStore } from "../core/store";
import { language, preferredLanguage, setLanguage, t } from "../core/texts";
import { Entrance } from "../shell/entrance";
import { LoginPage } from "../shell/login";
import { applyTheme } from "../shell/preferences";
import { Loaded } from "../ui/states";
import { jmapSession, loadJmapSession } from "./jmap/client";
import { forgetUser, isLeaving, onLogout, watchOtherTabs } from "./lifecycle";
import { App } from "./shell/app";
import { startWorker } from "./shell/notifications";
import { allAccounts, ownAccount } from "./store/accounts";
import { startPush } from "./store/push";
import { lazy } from "./ui/lazy";
import { handleShortcut } from "./ui/shortcuts";
import { compose } from "./write/composer";

const ForgotPasswordPage = lazy(async () => (await import("../shell/password_link")).ForgotPasswordPage);
const RequiredStepPage = lazy(async () => (await import("../shell/required_step")).RequiredStepPage);

/** Whose things are in the browser's storage. It stays if a session expires, and goes at logout. */
const USER_KEY = "mail.user";
onLogout(() => localStorage.removeItem(USER_KEY));

onLogout(() => Promise.all(allAccounts().flatMap((account) => (account.edits.isEmpty ? [] : account.synced()))));

// The login form takes the query out of the address.
const mailto = new URLSearchParams(location.search).get("mailto");

/** Whose mail this page has. It never has another user's. */
const owner = new Store<string | undefined>(undefined);

async function openMail(): Promise<void> {
  const address = myAddress();
  if ((localStorage.getItem(USER_KEY) ?? address) !== address) return forgetUser();
  localStorage.setItem(USER_KEY, address);
  await loadJmapSession();
  const { username } = jmapSession.value ?? {};
  // Somebody else has logged in, in another tab.
  jmapSession.listen(() => jmapSession.value?.username !== username && location.reload());
  ownAccount().wake();
  startPush();
  startWorker();
  owner.set(address);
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
    </Entrance>
  );
}

function Start() {
  const started = useLoading("start", () =>
    // English is built in.
    Promise.all([setLanguage(preferredLanguage()).catch(() => undefined), loadSession()]),
  );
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
    const check = () => void (document.hidden || loadSession().catch(() => undefined));
    document.addEventListener("visibilitychange", check);
    return () => document.removeEventListener("visibilitychange", check);
  }, []);
  return place === "forgot-password" ? <ForgotPasswordPage /> : <LoginPage />;
}

function Root() {
  useStore(language);
  const { me, idle_seconds } = useStore(session);
  const address = useStore(owner);
  const isSomebodyElse = !!me && !!address && me.address !== address;
  useEffect(() => {
    if (isSomebodyElse) void forgetUser();
  }, [isSomebodyElse]);
  if (idle_seconds === 0) return <Start />;
  return (
    <>
      {me?.required_step ? <RequiredStepPage step={me.required_step} /> : me ? !address && <Opening /> : <Login />}
      {address && <App isHidden={!me || !!me.required_step || isSomebodyElse} />}
    </>
  );
}

applyTheme();
watchSession();
watchOtherTabs();
addEventListener("keydown", handleShortcut);
addEventListener("beforeunload", (event) => {
  if (!isLeaving && allAccounts().some((account) => !account.edits.isEmpty)) event.preventDefault();
});
// Back may bring this page out of the browser's memory, with its mail, after a logout in the console.
addEventListener("pageshow", (event) => event.persisted && location.reload());
// A notification has been clicked.
if ("serviceWorker" in navigator) navigator.serviceWorker.onmessage = (event: MessageEvent<string>) => goTo(event.data);
render(<Root />, document.body);
