// The texts in the chosen language. Each file in texts/ is one language of the console. For the webmail, the build
// keeps only those that it uses, adds the ones in texts/mail/, and gives each English text to the script that names it.
// So a key must stand in the source as a whole, or with its beginning (tools/build/web_texts.py).
import english from "../../texts/en.json";
import type calendar from "../../texts/mail/calendar.en.json";
import type contacts from "../../texts/mail/contacts.en.json";
import type invitation from "../../texts/mail/invitation.en.json";
import type reading from "../../texts/mail/read.en.json";
import type settings from "../../texts/mail/settings.en.json";
import type mailbox from "../../texts/mail/shell.en.json";
import type writing from "../../texts/mail/write.en.json";
import { localeFor } from "./locale";
import { fillIn, type Values } from "./placeholders";
import { Store } from "./store";

/** The name of each language by its code, as JSON. The build defines it. */
declare const LANGUAGES: string;

export type TextKey = keyof (typeof english &
  typeof calendar &
  typeof contacts &
  typeof invitation &
  typeof mailbox &
  typeof reading &
  typeof settings &
  typeof writing);

export const languages = JSON.parse(LANGUAGES) as Record<string, string>;
export const language = new Store("en");
const builtIn: Record<string, string> = english;
let texts = builtIn;

/** The build calls it in each source that is loaded on demand. */
export const addTexts = (more: Record<string, string>) => Object.assign(builtIn, more);

/** Whether English stands in for the chosen language on this page. */
let isEnglishInstead = false;
const shownLanguage = () => (isEnglishInstead ? "en" : language.value);

/** A language may have only the texts of users. An administrator's page is then all English, and not a mixture. */
export function chooseTextsFor(isAdministration: boolean): void {
  isEnglishInstead = isAdministration && Object.keys(builtIn).some((key) => !(key in texts));
  document.documentElement.lang = shownLanguage();
}

const locales: Record<string, string> = {};
export const locale = () => (locales[shownLanguage()] ??= localeFor(shownLanguage(), navigator.languages));

export const t = (key: TextKey, values: Values = {}) =>
  fillIn((isEnglishInstead ? undefined : texts[key]) ?? builtIn[key] ?? key, values, locale());

/** The text for a word of the server, such as the state of a mail. A newer server may have words that have none. */
export function word(kind: string, name: string, fallback = name): string {
  const key = `${kind}.${name}`;
  return key in builtIn ? t(key as TextKey) : fallback;
}

/** The options of a choice among such words. */
export const wordsOf = (kind: string, names: readonly string[]) =>
  names.map((name) => [name, word(kind, name)] as const);

/** What to say where the language is chosen. */
export const languageHint = () =>
  language.value === "en" ? undefined : t(isEnglishInstead ? "language.for_users" : "language.by_model");

export function preferredLanguage(): string {
  const wishes = [localStorage.getItem("language") ?? "", ...navigator.languages];
  return wishes.flatMap((wish) => [wish, wish.split("-")[0] ?? ""]).find((code) => code in languages) ?? "en";
}

const fetchTexts = async (name: string) => (await (await fetch(`${name}.json`)).json()) as Record<string, string>;

/** The sections of the webmail that have been opened. Their translations are in files of their own. */
const sections = new Map<string, Promise<void>>();

/** If that fails, English stands in. */
export function loadTextsOf(section: string): Promise<void> {
  const load = async (into: Record<string, string>) => {
    if (into !== builtIn) Object.assign(into, await fetchTexts(`${section}.${language.value}`).catch(() => ({})));
  };
  const loading = sections.get(section) ?? load(texts);
  sections.set(section, loading);
  return loading;
}

export async function setLanguage(code: string): Promise<void> {
  const names = code === "en" ? [] : [code, ...[...sections.keys()].map((section) => `${section}.${code}`)];
  const files = await Promise.all(names.map(fetchTexts));
  texts = code === "en" ? english : (Object.assign({}, ...files) as Record<string, string>);
  document.documentElement.lang = code;
  language.set(code);
}
