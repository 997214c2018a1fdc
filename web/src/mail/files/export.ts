// Saves a folder as mbox files.
import { JmapError } from "../jmap/client";
import { fromBinary } from "./binary";
import { groupsOf, type MailFolder, type Stored, TRANSFERS_AT_ONCE } from "./folder";
import type { Job } from "./job";
import { formatEntry } from "./mbox";

/** The browser holds a file until it is whole. After so much, the next one begins. */
export const FILE_BYTES = 500 * 2 ** 20;

/** `save` gets each file with its number, which is 0 if there is only one. */
export async function exportFolder(
  folder: MailFolder,
  job: Job,
  save: (content: Blob, number: number) => void,
  fileBytes = FILE_BYTES,
): Promise<void> {
  const entryOf = async ({ blobId, keywords, receivedAt, subject }: Stored) => {
    try {
      return [new Blob([fromBinary(formatEntry(await folder.read(blobId), keywords, receivedAt))])];
    } catch (error) {
      if (!(error instanceof JmapError)) throw error;
      job.omit(subject || receivedAt, error);
      return [];
    }
  };
  const all = await folder.list((id) => job.omit(id, "missing"));
  const count = all.length + job.omittedCount;
  const entries: Blob[] = [];
  let [bytes, fileCount] = [0, 0];
  for (const some of groupsOf(all, TRANSFERS_AT_ONCE)) {
    for (const entry of (await Promise.all(some.map(entryOf))).flat()) {
      if (bytes >= fileBytes) {
        save(new Blob(entries.splice(0)), ++fileCount);
        bytes = 0;
      }
      entries.push(entry);
      bytes += entry.size;
      job.doneCount++;
    }
    job.signal.throwIfAborted();
    job.advance((job.doneCount + job.omittedCount) / count);
  }
  if (entries.length > 0) save(new Blob(entries), fileCount && fileCount + 1);
}
