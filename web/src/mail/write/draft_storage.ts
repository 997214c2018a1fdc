// The open drafts of this page's user in the browser's IndexedDB, which unlike localStorage has room for attachments.
import { type KeptDraft, keysBelow, transact } from "../../core/kept_mail";
import { Store } from "../../core/store";
import { owner } from "../lifecycle";
import { type DraftRecord, isSettled, unstoredAttachments } from "./draft_record";

/** True while the browser refuses to store drafts, as when its disk is full. */
export const isStorageBroken = new Store(false);

const pathOf = (...keys: string[]) => [owner.value ?? "", ...keys];

/** Whether the browser has taken each file, by its key. */
const keptFiles = new Map<string, Promise<unknown>>();

/** Files have transactions of their own, so that one that does not fit leaves the text safe. */
export async function keepDraft(record: DraftRecord, files: Map<string, Blob>): Promise<void> {
  const row: KeptDraft<DraftRecord> = { record, isSafe: isSettled(record) };
  const kept = transact("drafts", "readwrite", (store) => store.put(row, pathOf(record.key)));
  for (const [key, file] of files) {
    const put = (store: IDBObjectStore) => store.put([key, file], pathOf(record.key, key));
    if (!keptFiles.has(key)) keptFiles.set(key, transact("files", "readwrite", put));
  }
  const needed = unstoredAttachments(record.content).flatMap(({ key }) => keptFiles.get(key) ?? []);
  const isBroken = (await Promise.all([kept, ...needed])).includes(undefined);
  if (isBroken !== isStorageBroken.value) isStorageBroken.set(isBroken);
}

export async function forgetDraft({ key }: DraftRecord): Promise<void> {
  await transact("files", "readwrite", (store) => store.delete(keysBelow(pathOf(key))));
  await transact("drafts", "readwrite", (store) => store.delete(pathOf(key)));
}

export async function keptDraftKeys(): Promise<string[]> {
  const paths = await transact<string[][]>("drafts", "readonly", (store) => store.getAllKeys(keysBelow(pathOf())));
  return paths?.result.flatMap((path) => path.slice(1)) ?? [];
}

export async function readDraft(key: string): Promise<[DraftRecord, Map<string, Blob>] | undefined> {
  const path = pathOf(key);
  const row = await transact<KeptDraft<DraftRecord> | undefined>("drafts", "readonly", (store) => store.get(path));
  const files = await transact<[string, Blob][]>("files", "readonly", (store) => store.getAll(keysBelow(path)));
  for (const [fileKey] of files?.result ?? []) keptFiles.set(fileKey, Promise.resolve(true));
  return row?.result && [row.result.record, new Map(files?.result)];
}
