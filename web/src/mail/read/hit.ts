// The message that a search has found in a conversation.
import type { Filter, Id } from "../jmap/types";

export interface Hit {
  emailId: Id;
  filter: Filter;
}

/** Gives the words and phrases that the filter seeks in a message's text, in lower case. */
function soughtBy(filter: Filter): string[] {
  if ("operator" in filter) return filter.operator === "NOT" ? [] : filter.conditions.flatMap(soughtBy);
  return filter.text ? [filter.text.replace(/^"|"$/g, "").toLowerCase()] : [];
}

export function hasSoughtText({ filter }: Hit, text: string): boolean {
  const line = text.replace(/\s+/g, " ").toLowerCase();
  return soughtBy(filter).some((sought) => line.includes(sought));
}
