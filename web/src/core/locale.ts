// The conventions for numbers and times.

/**
 * The browser's own variant of the language, such as en-GB, if it has one. Else the words are those of the language, and
 * the conventions those of the browser's first wish. Browsers add en-US by themselves, so that counts only as the first.
 */
export function localeFor(language: string, wishes: readonly string[]): string {
  const [first = language] = wishes;
  const variant = wishes.find((one) => one.startsWith(language) && (one === first || !/^en(-US)?$/.test(one)));
  if (variant) return variant;
  const { region } = new Intl.Locale(first).maximize();
  const { hour12 } = new Intl.DateTimeFormat(first, { hour: "numeric" }).resolvedOptions();
  return new Intl.Locale(language, { region, hourCycle: hour12 ? "h12" : "h23" }).toString();
}
