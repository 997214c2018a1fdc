// The choice of language and of light or dark. The browser keeps both beyond a logout, for the login page.
import { Choice, choiceChanges, useChoice } from "../core/choices";
import { language, languageHint, languages, setLanguage, t, word } from "../core/texts";
import { tell } from "../ui/action";
import { Select } from "../ui/form";

/** They are empty until the user chooses, so an account does not get what somebody else has left in the browser. */
const chosenLanguage = new Choice("language");
const chosenTheme = new Choice("theme");

const theme = () => localStorage.getItem("theme") ?? "system";

export function applyTheme(): void {
  document.documentElement.dataset.theme = theme();
}

choiceChanges.listen(() => {
  if (chosenTheme.value) localStorage.setItem("theme", chosenTheme.value);
  applyTheme();
  const code = chosenLanguage.value;
  if (!(code in languages)) return;
  localStorage.setItem("language", code);
  if (code !== language.value) setLanguage(code).catch((error: unknown) => tell({ error }));
});

export function Preferences() {
  const themes = ["system", "light", "dark"].map((name) => [name, word("theme", name)] as const);
  return (
    <div class="preferences small">
      <Select
        name="language"
        hint={languageHint()}
        label={t("shell.language")}
        options={Object.entries(languages)}
        value={useChoice(chosenLanguage) || language.value}
        onChoice={(code) => chosenLanguage.set(code)}
      />
      <Select
        name="theme"
        label={t("shell.theme")}
        options={themes}
        value={theme()}
        onChoice={(name) => chosenTheme.set(name)}
      />
    </div>
  );
}
