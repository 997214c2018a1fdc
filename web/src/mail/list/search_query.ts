// The language of the search field (docs/reference/webmail.md), and the JMAP filter that a search stands for.
import type { Condition, Filter, Id } from "../jmap/types";

export interface Term {
  /** Without it, the value is looked for everywhere. */
  operator?: Operator;
  value: string;
  isPhrase: boolean;
  isNegated: boolean;
  /** Where it is in the text. */
  start: number;
  end: number;
}

export const OPERATORS = [
  "from",
  "to",
  "subject",
  "in",
  "is",
  "has",
  "after",
  "before",
  "cc",
  "bcc",
  "filename",
  "larger",
  "smaller",
] as const;
export type Operator = (typeof OPERATORS)[number];

/** Gmail's names. */
const SYNONYMS: Record<string, Operator> = { label: "in", older_than: "before", newer_than: "after", size: "larger" };

export const STATES: Record<string, Condition> = {
  unread: { notKeyword: "$seen" },
  read: { hasKeyword: "$seen" },
  flagged: { hasKeyword: "$flagged" },
  answered: { hasKeyword: "$answered" },
  draft: { hasKeyword: "$draft" },
};
export const ANYWHERE = "anywhere";

const NAMES = [...OPERATORS, ...Object.keys(SYNONYMS)];

// Input methods for Chinese and Japanese give a wide colon and curved quotes. A quote that is still open runs to the end.
const TERM = new RegExp(`(-(?=\\S))?(?:(${NAMES.join("|")})[:：])?(?:["“”]([^"“”]*)["“”]?|(\\S*))`, "gi");

export function termsOf(text: string): Term[] {
  return [...text.matchAll(TERM)]
    .filter(([whole]) => whole !== "")
    .map(({ 0: whole, 1: minus, 2: operator, 3: phrase, 4: word, index }) => ({
      operator: SYNONYMS[operator?.toLowerCase() ?? ""] ?? (operator?.toLowerCase() as Operator | undefined),
      value: (phrase ?? word ?? "").trim(),
      isPhrase: phrase !== undefined,
      isNegated: minus !== undefined,
      start: index,
      end: index + whole.length,
    }));
}

/** The start of that day, month or year in the user's time zone. */
export function dateOf(text: string, now: Date): Date | undefined {
  const [year, month, day] = [now.getFullYear(), now.getMonth(), now.getDate()];
  const [, count, unit] = /^(\d{1,3})([dwmy])$/.exec({ today: "0d", yesterday: "1d" }[text] ?? text) ?? [];
  const ago = (its: string) => (unit === its ? Number(count) : 0);
  if (unit) return new Date(year - ago("y"), month - ago("m"), day - ago("d") - 7 * ago("w"));
  const [, y, m = "1", d = "1"] = /^([12]\d{3})(?:[-/](\d\d?)(?:[-/](\d\d?))?)?$/.exec(text) ?? [];
  const date = new Date(Number(y), Number(m) - 1, Number(d));
  return date.getMonth() === Number(m) - 1 && date.getDate() === Number(d) ? date : undefined;
}

function bytesOf(text: string): number | undefined {
  const [, count, unit = ""] = /^(\d{1,9}(?:\.\d+)?)(?:([kmg])i?)?b?$/.exec(text) ?? [];
  return count ? Math.round(Number(count) * 1024 ** ["", "k", "m", "g"].indexOf(unit)) : undefined;
}

export interface SearchScope {
  myAddress: string;
  findFolder: (name: string) => Id | undefined;
  now: Date;
}

/** Undefined if the term is not understood. */
function conditionOf({ operator, value, isPhrase }: Term, scope: SearchScope): Condition | undefined {
  const name = value.toLowerCase();
  const isMe = name === "me" && !isPhrase && ["from", "to", "cc", "bcc"].includes(operator ?? "");
  const sought = isMe ? `"${scope.myAddress}"` : isPhrase ? `"${value.replaceAll("\\", "\\\\")}"` : value;
  switch (operator) {
    case "in": {
      const inMailbox = scope.findFolder(name);
      return inMailbox ? { inMailbox } : name === ANYWHERE ? {} : undefined;
    }
    case "is":
      return Object.hasOwn(STATES, name) ? STATES[name] : undefined;
    case "has":
      return name === "attachment" ? { hasAttachment: true } : undefined;
    case "before":
    case "after": {
      const date = dateOf(name, scope.now);
      return date && { [operator]: date.toISOString().replace(".000", "") };
    }
    case "larger":
    case "smaller": {
      const bytes = bytesOf(name);
      return bytes === undefined ? undefined : { [operator === "larger" ? "minSize" : "maxSize"]: bytes };
    }
    case "filename":
      return { attachmentName: sought };
    default:
      return { [operator ?? "text"]: sought };
  }
}

export interface Search {
  /** All of them must hold. */
  conditions: Filter[];
  /** It says where to look, so Trash and Junk are not left out. */
  namesFolder: boolean;
  /** The one mailbox that all results are in. */
  mailboxId?: Id;
  /** What it looks for in senders and subjects, for searches outside of JMAP. */
  words: string;
}

/** Gives the first term that is not understood, if there is one. An operator without a value is still being typed. */
export function parseSearch(text: string, scope: SearchScope): Search | { mistake: Term } {
  const terms = termsOf(text).filter(({ value }) => value !== "");
  const alternatives: Filter[][] = [];
  const words: string[] = [];
  let isAlternative = false;
  for (const term of terms) {
    if (text.slice(term.start, term.end) === "OR" && alternatives.length > 0) {
      isAlternative = true;
      continue;
    }
    const condition = conditionOf(term, scope);
    if (!condition) return { mistake: term };
    if (!isAlternative) alternatives.push([]);
    alternatives.at(-1)?.push(term.isNegated ? { operator: "NOT", conditions: [condition] } : condition);
    isAlternative = false;
    if (!term.isNegated && ["from", "subject", undefined].includes(term.operator)) words.push(term.value);
  }
  const conditions = alternatives.flatMap<Filter>((its) =>
    its.length > 1 ? { operator: "OR", conditions: its } : its,
  );
  return {
    conditions,
    namesFolder: terms.some((term) => term.operator === "in" && !term.isNegated),
    mailboxId: conditions.flatMap((one) => ("inMailbox" in one ? one.inMailbox : []))[0],
    words: words.join(" "),
  };
}
