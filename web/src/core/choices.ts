// What a user has chosen about the look and the behaviour of the pages, as texts by name. The account has them.
// Pages read and change the browser's copy, and so never wait for the server.
import { USER_KEY } from "./kept_mail";
import { Store, useStore } from "./store";

type Values = Record<string, string>;

const PREFIX = "mail.";
/** What the account had at the last exchange. Where the copy differs from that, the user has changed it here. */
const KNOWN_KEY = "mail.known";

/** Other keys of the storage, and names of the account that this page does not know, are left alone. */
const declared = new Set<string>();
const isDeclared = (name: string) => declared.has(name.split("/", 1)[0] ?? "");

/** Counts the changes. */
export const choiceChanges = new Store(0);
export const announceChoices = () => choiceChanges.set(choiceChanges.value + 1);

const read = (name: string) => localStorage.getItem(PREFIX + name) ?? "";
const write = (name: string, value = "") =>
  value ? localStorage.setItem(PREFIX + name, value) : localStorage.removeItem(PREFIX + name);
const namesBelow = (prefix: string) =>
  Object.keys(localStorage).flatMap((key) => (key.startsWith(prefix) ? [key.slice(prefix.length)] : []));

/** One setting. Its first value is the default; without a list of values, any text is valid and the default is empty. */
export class Choice<Value extends string = string> {
  constructor(
    readonly name: string,
    readonly values?: readonly [Value, ...Value[]],
  ) {
    declared.add(name);
  }

  get value(): Value {
    const stored = read(this.name) as Value;
    return !this.values || this.values.includes(stored) ? stored : this.values[0];
  }

  set(value: Value): void {
    write(this.name, value);
    announceChoices();
  }
}

/** Each member is a choice of its own, so two browsers can add different ones at the same time. */
export class ChoiceSet {
  constructor(private readonly name: string) {
    declared.add(name);
  }

  get members(): string[] {
    return namesBelow(`${PREFIX}${this.name}/`).sort();
  }

  has(member: string): boolean {
    return read(`${this.name}/${member}`) !== "";
  }

  set(members: string[], isMember: boolean): void {
    for (const member of members) write(`${this.name}/${member}`, isMember ? "on" : "");
    announceChoices();
  }
}

/** Likewise with a text for each key. */
export class ChoiceMap {
  constructor(private readonly name: string) {
    declared.add(name);
  }

  get(key: string): string | undefined {
    return read(`${this.name}/${key}`) || undefined;
  }

  set(key: string, value?: string): void {
    write(`${this.name}/${key}`, value);
    announceChoices();
  }
}

/** The value of the choice. The component is drawn again when it changes. */
export function useChoice<Value extends string>(choice: Choice<Value>): Value {
  useStore(choiceChanges);
  return choice.value;
}

const knownValues = () => JSON.parse(localStorage.getItem(KNOWN_KEY) ?? "{}") as Values;
const ownValues = (): Values => Object.fromEntries(namesBelow(PREFIX).map((name) => [name, read(name)]));
const differing = (a: Values, b: Values) =>
  Object.keys({ ...a, ...b }).filter((name) => isDeclared(name) && a[name] !== b[name]);

export const hasUnsentChoices = () => differing(ownValues(), knownValues()).length > 0;

/**
 * `update` gets what has changed here, where null removes a choice, and gives all that the account has afterwards. If
 * it gives nothing or throws, the changes stay for the next time. Another tab may erase the copy at any time, or fill
 * it for another user, and nothing of that must reach the account.
 */
export async function exchangeChoices(
  userId: string | undefined,
  update: (changes: Record<string, string | null>, known: Values) => Promise<Values | undefined>,
): Promise<void> {
  const isOwn = () => localStorage.getItem(USER_KEY) === userId;
  if (!isOwn()) return;
  const hadKnown = KNOWN_KEY in localStorage;
  const [sent, known] = [ownValues(), knownValues()];
  const changes = Object.fromEntries(differing(sent, known).map((name) => [name, sent[name] ?? null]));
  const values = await update(changes, known);
  if (!values || !isOwn() || (hadKnown && !(KNOWN_KEY in localStorage))) return;
  // What the user has chosen meanwhile stays.
  const news = differing(sent, values).filter((name) => read(name) === (sent[name] ?? ""));
  for (const name of news) write(name, values[name]);
  const mine = Object.entries(values).filter(([name]) => isDeclared(name));
  localStorage.setItem(KNOWN_KEY, JSON.stringify(Object.fromEntries(mine)));
  if (news.length > 0) announceChoices();
}
