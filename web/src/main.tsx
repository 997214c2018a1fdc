import { render } from "preact";
import { useLoading } from "./core/loading";
import { loadSession, session, watchSession } from "./core/session";
import { useStore } from "./core/store";
import { language, preferredLanguage, setLanguage } from "./core/texts";
import { LoginPage } from "./shell/login";
import { applyTheme } from "./shell/preferences";
import { Shell } from "./shell/shell";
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
  if (idle_seconds === 0) return <Start />;
  return me ? <Shell /> : <LoginPage />;
}

applyTheme();
watchSession();
render(<App />, document.body);
