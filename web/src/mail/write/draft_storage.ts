// Open drafts in the browser's IndexedDB, which unlike localStorage has room for attachments. Keys begin with the id
// of the user's account, and only that user's are ever read.
import { Store } from "../../core/store";
import type { Id } from "../jmap/types";
import type { DraftRecord } from "./draft";

/** True while the browser refuses to store drafts, as when its disk is full. */
export const isStorageBroken = new Store(false);

let database: Promise<IDBDatabase> | undefined;

function open(): Promise<IDBDatabase> {
  return new Promise((resolve, reject) => {
    const request = indexedDB.open("mail.drafts", 1);
    request.onupgradeneeded = () => ["drafts", "files"].forEach((name) => request.result.createObjectStore(name));
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error ?? new Error("IndexedDB cannot be opened"));
  });
}

async function transact<T>(name: string, mode: IDBTransactionMode, ask: (store: IDBObjectStore) => IDBRequest) {
  try {
    const transaction = (await (database ??= open())).transaction(name, mode);
    const request = ask(transaction.objectStore(name));
    // Otherwise the commit waits for the page's next turn, which a closing tab does not have.
    transaction.commit();
    await new Promise((resolve, reject) => Object.assign(transaction, { oncomplete: resolve, onabort: reject }));
    return { result: request.result as T };
  } catch {
    database = undefined;
    return undefined;
  }
}

const below = (...prefix: string[]) => IDBKeyRange.bound(prefix, [...prefix, []]);

const keptFiles = new WeakSet<Blob>();

/** Files have transactions of their own, so that one that does not fit leaves the text safe. */
export async function keepDraft(record: DraftRecord, files: Map<string, Blob>): Promise<void> {
  const { owner, key } = record;
  const kept = transact("drafts", "readwrite", (store) => store.put(record, [owner, key]));
  for (const [fileKey, file] of files) {
    if (keptFiles.has(file)) continue;
    keptFiles.add(file);
    void transact("files", "readwrite", (store) => store.put([fileKey, file], [owner, key, fileKey]));
  }
  const isBroken = !(await kept);
  if (isBroken !== isStorageBroken.value) isStorageBroken.set(isBroken);
}

export async function forgetDraft({ owner, key }: DraftRecord): Promise<void> {
  await transact("files", "readwrite", (store) => store.delete(below(owner, key)));
  await transact("drafts", "readwrite", (store) => store.delete([owner, key]));
}

export async function keptDraftKeys(owner: Id): Promise<string[]> {
  const keys = await transact<[Id, string][]>("drafts", "readonly", (store) => store.getAllKeys(below(owner)));
  return keys?.result.map(([, key]) => key) ?? [];
}

export async function readDraft(owner: Id, key: string): Promise<[DraftRecord, Map<string, Blob>] | undefined> {
  const record = await transact<DraftRecord | undefined>("drafts", "readonly", (store) => store.get([owner, key]));
  const files = await transact<[string, Blob][]>("files", "readonly", (store) => store.getAll(below(owner, key)));
  for (const [, file] of files?.result ?? []) keptFiles.add(file);
  return record?.result && [record.result, new Map(files?.result)];
}
