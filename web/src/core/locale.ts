// The conventions for numbers and times.

/**
 * The browser's own variant of the language, such as en-GB, if it has one. Else the words are those of the language, and
 * the conventions those of the browser's first wish. Browsers add en-US by themselves, so that counts only as the first.
 */
export function localeFor(language: string, wishes: readonly string[]): string {
  // A system's own name for a locale, such as "C" or "en-US@posix", would make every format throw.
  const tags = wishes.filter((one) => /^[a-z]{2,3}(-[a-z\d]{2,8})*$/i.test(one));
  const [first = language] = tags;
  const variant = tags.find((one) => one.startsWith(language) && (one === first || !/^en(-US)?$/.test(one)));
  if (variant) return variant;
  const { region } = new Intl.Locale(first).maximize();
  const { hour12 } = new Intl.DateTimeFormat(first, { hour: "numeric" }).resolvedOptions();
  return new Intl.Locale(language, { region, hourCycle: hour12 ? "h12" : "h23" }).toString();
}
