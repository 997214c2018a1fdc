// What the webmail keeps of a user in the browser. The console shares the login, so its logout must erase that too.

/** A row of the table "drafts". There and in "files", each key is a list that begins with the id of the user. */
export interface KeptDraft<Record = unknown> {
  record: Record;
  /** Whether the server has all of it. */
  isSafe: boolean;
}

const TABLES = ["drafts", "files"] as const;
type Table = (typeof TABLES)[number];

let database: Promise<IDBDatabase> | undefined;

function open(): Promise<IDBDatabase> {
  return new Promise((resolve, reject) => {
    const request = indexedDB.open("mail.drafts", 1);
    request.onupgradeneeded = () => TABLES.forEach((name) => request.result.createObjectStore(name));
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error ?? new Error("IndexedDB cannot be opened"));
  });
}

/** Gives nothing if it fails. */
export async function transact<T>(table: Table, mode: IDBTransactionMode, ask: (store: IDBObjectStore) => IDBRequest) {
  try {
    const transaction = (await (database ??= open())).transaction(table, mode);
    const request = ask(transaction.objectStore(table));
    // Otherwise the commit waits for the page's next turn, which a closing tab does not have.
    transaction.commit();
    await new Promise((resolve, reject) => Object.assign(transaction, { oncomplete: resolve, onabort: reject }));
    return { result: request.result as T };
  } catch {
    database = undefined;
    return undefined;
  }
}

export const keysBelow = (prefix: string[]) => IDBKeyRange.bound(prefix, [...prefix, []]);

export async function keepsUnsavedDrafts(userId: string): Promise<boolean> {
  const rows = await transact<KeptDraft[]>("drafts", "readonly", (store) => store.getAll(keysBelow([userId])));
  return rows?.result.some(({ isSafe }) => !isSafe) ?? false;
}

export const eraseDrafts = (userId: string) =>
  Promise.all(TABLES.map((table) => transact(table, "readwrite", (store) => store.delete(keysBelow([userId])))));

/** The cache in which the page tells the service worker about notifications. */
export const PLAN_CACHE = "mail-notices";

/** The browser's side of them. */
export async function endNotifications(): Promise<void> {
  await caches.delete(PLAN_CACHE);
  const worker = await navigator.serviceWorker.getRegistration("/mail/");
  for (const shown of (await worker?.getNotifications()) ?? []) shown.close();
  await (await worker?.pushManager.getSubscription())?.unsubscribe();
}

/** The browser may wait for its push service, which need not be reachable. */
const NOTIFICATIONS_MILLISECONDS_MAX = 5000;

/** Whose settings are in the browser's storage. It stays if a session expires. */
export const USER_KEY = "mail.user";

/** All but drafts. */
export async function eraseMailSettings(): Promise<void> {
  // Other tabs see the keys go one by one, and must not take that for the user's choice.
  localStorage.removeItem(USER_KEY);
  for (const key of Object.keys(localStorage)) if (key.startsWith("mail.")) localStorage.removeItem(key);
  const timeout = new Promise((resolve) => setTimeout(resolve, NOTIFICATIONS_MILLISECONDS_MAX));
  // It fails in a browser that has no notifications.
  await Promise.race([endNotifications().catch(() => undefined), timeout]);
}
