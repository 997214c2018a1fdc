// Files of one message, and of many with a From line before each (mboxrd, RFC 4155). Texts are those of binary.ts.
import type { IdSet } from "../jmap/types";

/** A message as it stands in a file. */
export interface Entry {
  /** With LF. Of one that is too large, only the beginning. */
  text: string;
  /** A file of one message has none. */
  fromLine?: string;
  isTooLarge: boolean;
}

export interface Mail {
  /** With LF, and without the fields in which mail programs keep its state. */
  text: string;
  keywords: IdSet;
  receivedAt?: string;
  /** Thunderbird leaves a deleted message in its file, and c-client keeps its own data in one. */
  isHidden: boolean;
}

/** It is shorter than the first piece of a long line, so where that is cut makes no difference. */
const FIELD = /^(?:[!-9;-~]{1,200}[ \t]{0,20}:|>From )/;
const DATED_FROM_LINE = /^From (?=.*\d:\d\d).*\b\d{4}\b/;
const BARE_FROM_LINE = /^From \S* *\n/;
const FROM_LINE_BYTES_MAX = 1000;

/** Takes a file in pieces, however they are cut, and keeps at most one message of `bytesMax` in memory. */
export class Splitter {
  private entry: Entry = { text: "", isTooLarge: false };
  private entries: Entry[] = [];
  /** What may still be the beginning of a From line, or of a CRLF. */
  private rest = "";
  private isInLine = false;
  private isAfterEmptyLine = true;
  /** It is a From line if a header field follows. */
  private candidate?: string;
  /** A file that begins with anything else than a From line is one message, whatever that quotes. */
  private isMbox?: boolean;

  constructor(private readonly bytesMax: number) {}

  /** Gives the messages that the piece completes. */
  add(piece: string): Entry[] {
    const text = (this.rest + piece).replace(/\r\n|\r(?!$)/g, "\n");
    let at = 0;
    for (let end; (end = text.indexOf("\n", at) + 1); at = end) this.take(text.slice(at, end));
    const isLong = text.length - at > FROM_LINE_BYTES_MAX;
    if (isLong) this.take(text.slice(at, -1));
    this.rest = text.slice(isLong ? -1 : at);
    return this.entries.splice(0);
  }

  finish(): Entry[] {
    if (this.rest) this.take(this.rest.replace("\r", "\n"));
    this.append(this.candidate ?? "");
    this.endEntry();
    return this.entries;
  }

  private take(line: string): void {
    const { candidate, isInLine, isAfterEmptyLine } = this;
    this.candidate = undefined;
    this.isInLine = !line.endsWith("\n");
    this.isAfterEmptyLine = line === "\n" && !isInLine;
    if (candidate && FIELD.test(line)) this.endEntry(candidate);
    else if (candidate) this.append(candidate);
    if (this.isMbox === undefined && !line.trim()) return;
    this.isMbox ??= line.startsWith("From ") && !FIELD.test(line);
    const mayBegin = this.isMbox && !isInLine && !this.isInLine && line.length <= FROM_LINE_BYTES_MAX;
    const isFirst = !this.entry.fromLine && !this.entry.text && !candidate;
    if (mayBegin && (isFirst || DATED_FROM_LINE.test(line) || (isAfterEmptyLine && BARE_FROM_LINE.test(line))))
      this.candidate = line;
    else this.append(line);
  }

  private append(text: string): void {
    this.entry.isTooLarge ||= this.entry.text.length + text.length > this.bytesMax;
    if (!this.entry.isTooLarge) this.entry.text += text;
  }

  private endEntry(nextFromLine?: string): void {
    const { entry } = this;
    if (entry.fromLine) entry.text = entry.text.replace(/\n\n$/, "\n").replace(/^>(>*From )/gm, "$1");
    if (entry.text || entry.isTooLarge) this.entries.push(entry);
    this.entry = { text: "", fromLine: nextFromLine, isTooLarge: false };
  }
}

const STATE_FIELD =
  /^(Status|X-(?:Status|Keywords|UIDL?|IMAP(?:base)?|Posthorn-Export|Mozilla-(?:Status2?|Keys))):.*\n(?:[ \t].*\n)*/gim;
const X_STATUS = { A: "$answered", F: "$flagged", T: "$draft" };
const MOZILLA_STATUS = { $seen: 0x1, $answered: 0x2, $flagged: 0x4, $forwarded: 0x1000 };
const MOZILLA_DELETED = 0x8;
/** Google Takeout names its labels in the user's language. */
const GMAIL_UNREAD = /(^|,)(Unread|Ungelesen|Non lus|No le\S+dos?|\xe6\x9c\xaa\xe8(\xaa\xad|\xaf\xbb))(,|$)/;
const GMAIL_STARRED = /(^|,)(Starred|Markiert|Suivis|Destacados?)(,|$)/;

const headerOf = (text: string) => text.slice(0, text.indexOf("\n\n") + 1 || undefined);

/** The unfolded values of the header fields with that name. */
export const fieldsOf = (text: string, name: string) =>
  [...headerOf(text).matchAll(new RegExp(`^${name}[ \\t]*:(.*(?:\\n[ \\t].*)*)`, "gim"))].map(([, value = ""]) =>
    value.replaceAll("\n", "").replace(/^[ \t]+/, ""),
  );

export function withoutState(text: string): string {
  const header = headerOf(text);
  return header.replace(STATE_FIELD, "") + text.slice(header.length);
}

/** Nothing if it is no mail. */
export function readMail({ text: stored, fromLine }: Entry): Mail | undefined {
  // The server refuses NUL, which `posthorn import` replaces in the same way.
  const text = stored.replace(/^>?From (?! *:).*\n/, "").replaceAll("\0", "\x80");
  if (!FIELD.test(text) || !fieldsOf(text, "(?:From|To|Date|Subject|Message-ID|Received)").length) return undefined;
  // Further down, the field is that of the sender's Thunderbird.
  const mozilla = parseInt(/^(?:X-(?:Account-Key|UIDL):.*\n)*X-Mozilla-Status: *(\w+)/i.exec(text)?.[1] ?? "", 16);
  const keywords = Number.isNaN(mozilla)
    ? keywordsOf(text)
    : Object.entries(MOZILLA_STATUS).flatMap(([keyword, bit]) => (mozilla & bit ? [keyword] : []));
  return {
    text: withoutState(text),
    keywords: Object.fromEntries(keywords.map((keyword) => [keyword, true])),
    receivedAt: timeOf(text, fromLine),
    isHidden: !!fromLine && (!!(mozilla & MOZILLA_DELETED) || /^X-IMAP: \d+ \d+$/m.test(headerOf(text))),
  };
}

function keywordsOf(text: string): string[] {
  const [status = "", xStatus = "", named = "", encodedLabels] = [
    "Status",
    "X-Status",
    "X-Keywords",
    "X-Gmail-Labels",
  ].map((name) => fieldsOf(text, name)[0]);
  const labels = encodedLabels?.replace(/=\?UTF-8\?Q\?(.*?)\?=\s*/gi, (_, word: string) =>
    word.replaceAll("_", " ").replace(/=(\w\w)/g, (_, hex: string) => String.fromCharCode(parseInt(hex, 16))),
  );
  const isSeen =
    labels === undefined || /^[RO]+$/.test(status) ? /^(O?R|RO)\b/.test(status) : !GMAIL_UNREAD.test(labels);
  return [
    ...(isSeen ? ["$seen"] : []),
    ...(GMAIL_STARRED.test(labels ?? "") ? ["$flagged"] : []),
    ...Object.entries(X_STATUS).flatMap(([letter, keyword]) =>
      /^[AFTD]+ *$/.test(xStatus) && xStatus.includes(letter) ? [keyword] : [],
    ),
    // Only those that mail programs agree on, since a folder has room for few.
    ...(named.toLowerCase().match(/\$(forwarded|mdnsent|important)\b/g) ?? []),
  ];
}

/** Thunderbird's "From -" has the time at which it wrote the file. */
function timeOf(text: string, fromLine = ""): string | undefined {
  const [, day, time, zone = "GMT", year] =
    /^From (?!- ).* (\w{3} +\d+) (\d+:\d\d(?::\d\d)?) (?:([+-]\d{4}|[A-Z]+) )?(\d{4})\b/.exec(fromLine) ?? [];
  const dates = [
    year && `${day} ${year} ${time} ${zone}`,
    /;([^;]*)$/.exec(fieldsOf(text, "Received")[0] ?? "")?.[1],
    fieldsOf(text, "Date")[0],
  ];
  const found = dates
    .map((date) => new Date(date?.replace(/\(.*/, "") ?? ""))
    .find((date) => date.getTime() > 0 && date.getUTCFullYear() < 2200);
  return found?.toISOString().replace(/\.\d+/, "");
}

export const withLf = (text: string) => text.replace(/\r\n?/g, "\n");

/** With the fields from which Thunderbird, Dovecot and `posthorn import` read the state. */
export function formatEntry(stored: string, keywords: IdSet, receivedAt: string): string {
  const [weekday = "", day = "", month, year, time] = new Date(receivedAt).toUTCString().split(/,? /);
  const letters = Object.entries(X_STATUS).flatMap(([letter, keyword]) => (keywords[keyword] ? [letter] : []));
  const named = Object.keys(keywords).filter((one) => one !== "$seen" && !Object.values(X_STATUS).includes(one));
  const text = withoutState(withLf(stored)).replace(/^(>*From )/gm, ">$1");
  return [
    `From MAILER-DAEMON ${weekday} ${month} ${day.replace(/^0/, " ")} ${time} ${year}`,
    `Status: ${keywords.$seen ? "RO" : "O"}`,
    ...(letters.length > 0 ? [`X-Status: ${letters.join("")}`] : []),
    ...(named.length > 0 ? [`X-Keywords: ${named.join(" ")}`] : []),
    text.endsWith("\n") ? `${text}\n` : `${text}\n\n`,
  ].join("\n");
}
