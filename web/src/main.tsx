import { render } from "preact";
import { useLoading } from "./core/loading";
import { route } from "./core/route";
import { endSession, loadSession, session, watchSession } from "./core/session";
import { useStore } from "./core/store";
import { chooseTextsFor, language, preferredLanguage, setLanguage } from "./core/texts";
import { LoginPage } from "./shell/login";
import { handOverToWebmail, watchLogout } from "./shell/logout";
import { ForgotPasswordPage, PasswordLinkPage } from "./shell/password_link";
import { applyTheme } from "./shell/preferences";
import { RequiredStepPage } from "./shell/required_step";
import { isAdminPage, Shell } from "./shell/shell";
import { Loaded } from "./ui/states";

function Start() {
  const started = useLoading("start", async () => {
    await setLanguage(preferredLanguage()).catch(() => undefined); // English is built in.
    return loadSession();
  });
  return (
    <main class="login">
      <Loaded from={started}>{() => null}</Loaded>
    </main>
  );
}

function App() {
  useStore(language);
  const { me, idle_seconds } = useStore(session);
  const [place, token] = useStore(route);
  chooseTextsFor(!!me && !me.required_step && isAdminPage(place));
  if (idle_seconds === 0) return <Start />;
  if (place === "password" && token) return <PasswordLinkPage key={token} token={token} />;
  if (place === "forgot-password") return <ForgotPasswordPage />;
  if (me?.required_step) return <RequiredStepPage step={me.required_step} />;
  return me ? <Shell /> : <LoginPage />;
}

applyTheme();
watchSession();
watchLogout({
  handOver: handOverToWebmail,
  leave: () => {
    history.replaceState(null, "", location.pathname);
    route.set([]);
    endSession();
  },
});
render(<App />, document.body);
