// How values get into a text.

export type Values = Record<string, string | number>;

/**
 * Replaces each {name} by its value, and each {name|one:day|days} by the form that this number takes in the locale. The
 * categories are those of Intl.PluralRules, and the last form is for all others.
 */
export function fillIn(text: string, values: Values, locale: string): string {
  return text.replace(/\{(\w+)(?:\|([^{}]*))?\}/g, (_, name: string, plurals?: string) => {
    const value = values[name] ?? "";
    if (plurals === undefined) return typeof value === "number" ? value.toLocaleString(locale) : value;
    const [forms, mark] = [plurals.split("|"), `${new Intl.PluralRules(locale).select(Number(value))}:`];
    return forms.find((form) => form.startsWith(mark))?.slice(mark.length) ?? forms.at(-1) ?? "";
  });
}
