// Changes of cards. Each is made on the newest version and written with If-Match, so none overwrites another.
import { get, isRefusal, put, remove } from "../dav/client";
import { type Line, merge, parseCard, valueOf, withValue, writeCard } from "./lines";

const ATTEMPTS_MAX = 5;

/** Somebody else has changed the card. `lines` are the values that would be overwritten. */
export class Conflict extends Error {
  constructor(readonly lines: Line[] = []) {
    super();
  }
}

/** Somebody else has deleted the card. */
export class Deleted extends Error {}

const stamped = (card: Line[]) => withValue(card, "REV", new Date().toISOString().replace(/[-:]|\.\d+/g, ""), []);

export const hrefFor = (book: string, card: Line[]) => `${book}${encodeURIComponent(valueOf(card, "UID"))}.vcf`;

export async function createCard(href: string, card: Line[]): Promise<void> {
  const text = writeCard(stamped(card));
  try {
    await put(href, "text/vcard", text);
  } catch (error) {
    // The response to an earlier attempt may have been lost.
    if (!isRefusal(error, "changed") || (await get(href))?.text !== text) throw error;
  }
}

/** `change` runs again if somebody else has been faster. */
export async function changeCard(href: string, change: (card: Line[]) => Line[]): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const stored = await get(href);
    if (!stored) throw new Deleted();
    try {
      await put(href, "text/vcard", writeCard(stamped(change(parseCard(stored.text)))), stored.etag);
      return;
    } catch (error) {
      if (!isRefusal(error, "changed") || attempt === ATTEMPTS_MAX) throw error;
    }
  }
}

/** `overruled` are the lines of an earlier Conflict, which the user has seen. */
export const saveEdit = (href: string, before: Line[], after: Line[], overruled: Line[] = []) =>
  changeCard(href, (stored) => {
    const { merged, conflicts } = merge(before, after, stored);
    const isSeen = (line: Line) => overruled.some(({ name, value }) => name === line.name && value === line.value);
    if (!conflicts.every(isSeen)) throw new Conflict(conflicts);
    return merged;
  });

/** Deletes only the version with that ETag. Gives its lines, for an undo. */
export async function removeCard(href: string, etag: string): Promise<Line[]> {
  const stored = await get(href);
  if (!stored) throw new Deleted();
  await remove(href, etag).catch((error: unknown) => {
    throw isRefusal(error, "changed") ? new Conflict() : error;
  });
  return parseCard(stored.text);
}
