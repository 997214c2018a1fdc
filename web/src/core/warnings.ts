// The warnings in the results of changes. They stay until the user closes them, also on another page.
import { Store } from "./store";

/** As the API gives them: a sentence, or one about a key of the configuration. */
export type Warning = string | { key: string; warning: string };

const WARNINGS_MAX = 20;

export const warnings = new Store<string[]>([]);

export const warningText = (one: Warning) => (typeof one === "string" ? one : `${one.key}: ${one.warning}`);

export function warn(more: Warning[]): void {
  if (more.length > 0) warnings.set([...new Set([...warnings.value, ...more.map(warningText)])].slice(-WARNINGS_MAX));
}
