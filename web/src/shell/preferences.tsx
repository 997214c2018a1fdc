// The choice of language and of light or dark. The browser keeps both.
import { language, languageHint, languages, setLanguage, t, word } from "../core/texts";
import { tell } from "../ui/action";
import { Select } from "../ui/form";

const theme = () => localStorage.getItem("theme") ?? "system";

export function applyTheme(): void {
  document.documentElement.dataset.theme = theme();
}

function chooseTheme(name: string): void {
  localStorage.setItem("theme", name);
  applyTheme();
}

function chooseLanguage(code: string): void {
  localStorage.setItem("language", code);
  setLanguage(code).catch((error: unknown) => tell({ error }));
}

export function Preferences() {
  const themes = ["system", "light", "dark"].map((name) => [name, word("theme", name)] as const);
  return (
    <div class="preferences small">
      <Select
        name="language"
        hint={languageHint()}
        label={t("shell.language")}
        options={Object.entries(languages)}
        initial={language.value}
        onChoice={chooseLanguage}
      />
      <Select name="theme" label={t("shell.theme")} options={themes} initial={theme()} onChoice={chooseTheme} />
    </div>
  );
}
