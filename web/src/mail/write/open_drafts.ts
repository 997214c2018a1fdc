// The drafts that this tab has open. Each is guarded by a Web Lock, so that only one tab works on it, and another one
// takes over when that closes.
import { formatTime } from "../../core/format";
import { Store } from "../../core/store";
import { t } from "../../core/texts";
import { Batch, call, pauseAfter } from "../jmap/client";
import type { Id } from "../jmap/types";
import { isLeaving, owner } from "../lifecycle";
import type { MailAccount } from "../store/account";
import { findAccount, onReconnection, onStateChange, ownAccount } from "../store/accounts";
import { withoutBidiControls } from "../ui/people";
import { notify, notifyFailure } from "../ui/toasts";
import { draftContent } from "./beginnings";
import { Draft, type Surroundings } from "./draft";
import { type DraftRecord, isSafe, isSettled, newRecord } from "./draft_record";
import { filing, JmapDraftServer } from "./draft_server";
import { forgetDraft, isStorageBroken, keepDraft, keptDraftKeys, readDraft } from "./draft_storage";
import { cancelSubmission, submissions } from "./submissions";
import { sentCount } from "./sent_count";
import type { Content } from "./types";

export const openDrafts = new Store<Draft[]>([]);
/** The one whose window is not minimised. */
export const frontDraft = new Store<Draft | undefined>(undefined);

export const surroundingsOf = (accountId: Id): Surroundings => ({
  server: new JmapDraftServer(accountId),
  keep: async (record, files) => (isLeaving ? undefined : keepDraft(record, files)),
  forget: forgetDraft,
  pause: pauseAfter,
  after: (milliseconds, run) => {
    const timer = setTimeout(run, milliseconds);
    return () => clearTimeout(timer);
  },
});

const lockOf = (key: string) => `mail.draft.${key}`;

/** Resolves when the draft is finished. */
function show(draft: Draft): Promise<void> {
  openDrafts.set([...openDrafts.value, draft]);
  let intent = draft.record.intent;
  return new Promise((resolve) => {
    const stop = draft.changes.listen(() => {
      const isBack = intent !== "edit" && draft.record.intent === "edit";
      intent = draft.record.intent;
      if (isBack) frontDraft.set(frontDraft.value ?? draft);
      if ((intent !== "edit" || draft.isFinished) && frontDraft.value === draft) frontDraft.set(undefined);
      if (!draft.isFinished) return;
      stop();
      openDrafts.set(openDrafts.value.filter((one) => one !== draft));
      tellOutcome(draft);
      resolve();
    });
  });
}

/** A composer that the user has not touched leaves no bar behind. */
export function putAside(): void {
  const draft = frontDraft.value;
  if (draft?.record.revision === 0) draft.close();
  else frontDraft.set(undefined);
}

export function openComposer(accountId: Id, content: Content, emailId?: Id): Draft {
  putAside();
  const draft = new Draft(newRecord(accountId, content, emailId), new Map(), surroundingsOf(accountId));
  const finished = show(draft);
  void navigator.locks.request(lockOf(draft.record.key), () => finished);
  frontDraft.set(draft);
  return draft;
}

export async function openServerDraft(accountId: Id, emailId: Id): Promise<void> {
  const open = openDrafts.value.find(({ record }) => [record.emailId, ...record.obsoleteIds].includes(emailId));
  if (!open) openComposer(accountId, await draftContent(accountId, emailId), emailId);
  else if (open.record.intent === "edit") frontDraft.set(open);
}

const SEARCHED_DRAFTS_MAX = 20;

/** Each composer writes its own Message-ID, so only the subject tells which draft has followed an outdated one. */
export async function openSuccessor(draft: Draft): Promise<void> {
  const { accountId } = draft.record;
  const batch = new Batch();
  const filter = { inMailbox: findAccount(accountId)?.withRole("drafts")?.id ?? "" };
  const query = batch.add("Email/query", { accountId, filter, limit: SEARCHED_DRAFTS_MAX });
  const get = batch.add("Email/get", { accountId, "#ids": query.ref("/ids"), properties: ["subject", "receivedAt"] });
  await batch.sendPatiently();
  if (!draft.isOutdated) return;
  const [newest] = get.result.list
    .filter(({ subject }) => (subject ?? "") === draft.content.subject.trim())
    .sort((a, b) => b.receivedAt.localeCompare(a.receivedAt));
  await draft.abandon();
  if (newest) await openServerDraft(accountId, newest.id);
  else notify({ text: t("write.no_successor") });
}

async function undoSend(account: MailAccount, submissionId: Id, { emailId = "", content }: DraftRecord): Promise<void> {
  await cancelSubmission(account, submissionId);
  const { answers, below } = content;
  const unmark = answers && { [answers.emailId]: { [`keywords/${answers.keyword}`]: null } };
  if (answers) await call("Email/set", { accountId: answers.accountId, update: unmark }).catch(() => undefined);
  await draftContent(account.id, emailId).then(
    (again) => openComposer(account.id, { ...again, answers, below }, emailId),
    () => notify({ text: t("write.canceled_only") }),
  );
}

async function undoDiscard(account: MailAccount, emailId: Id): Promise<void> {
  await call("Email/set", { accountId: account.id, update: { [emailId]: await filing(account, "drafts") } });
  await openServerDraft(account.id, emailId);
}

const TOLD_SUBJECT = /^(.{50}).{2,}$/su;

function tellOutcome({ record, submissionId }: Draft): void {
  const { intent, sending, emailId, revision } = record;
  const account = findAccount(record.accountId);
  if (!account || !emailId) return;
  account.sync();
  const undoing = (work: () => Promise<void>) => () =>
    void work().catch((error: unknown) => notifyFailure(t("mail.undo_failed"), error));
  if (intent === "close" && revision > 0) notify({ text: t("write.saved_draft") });
  if (intent === "discard") notify({ text: t("write.discarded"), undo: undoing(() => undoDiscard(account, emailId)) });
  if (!sending || !submissionId) return;
  submissions.refresh(account.id);
  sentCount.set(sentCount.value + 1);
  const undo = undoing(() => undoSend(account, submissionId, record));
  const subject = withoutBidiControls(record.content.subject).trim().replace(TOLD_SUBJECT, "$1…");
  const text = t("write.sent", { subject: subject || t("common.no_subject") });
  if (sending.at)
    notify({ text: t("write.scheduled_for", { time: formatTime(new Date(sending.at).toISOString()) }), undo });
  else if (sending.undoSeconds > 0) notify({ text, undo, seconds: sending.undoSeconds - 1 });
  else notify({ text });
}

/**
 * What has become of a draft that the server had all of. It is superseded if another client has sent, changed or deleted
 * it. It is lost if the server cannot tell that, as after a restore.
 */
async function fateOf(record: DraftRecord): Promise<"superseded" | "lost" | undefined> {
  const { accountId, emailId, intent, savedState } = record;
  if (intent !== "edit" || !isSafe(record) || !emailId) return undefined;
  const batch = new Batch();
  const found = batch.add("Email/get", { accountId, ids: [emailId], properties: ["keywords", "mailboxIds"] });
  const changes = savedState
    ? batch.add("Email/changes", { accountId, sinceState: savedState, maxChanges: 1 })
    : undefined;
  await batch.sendPatiently().catch(() => undefined);
  if (found.error || found.result.list.some((one) => findAccount(accountId)?.isDraft(one))) return undefined;
  return changes?.error?.type === "cannotCalculateChanges" ? "lost" : "superseded";
}

function saveLostDrafts(): void {
  for (const draft of openDrafts.value) void fateOf(draft.record).then((fate) => fate === "lost" && draft.saveAgain());
}

function markOutdatedDrafts(): void {
  for (const draft of openDrafts.value) {
    const { record } = draft;
    void fateOf(record).then((fate) => fate === "superseded" && draft.markOutdated(record.emailId));
  }
}

async function takeOver(key: string): Promise<void> {
  const kept = await readDraft(key);
  if (!kept) return;
  const [record, files] = kept;
  const fate = await fateOf(record);
  if (fate === "superseded") return forgetDraft(record);
  // A draft in an account that is no longer shared is saved in the user's own.
  const inOwn = () => ({ ...newRecord(ownAccount().id, record.content), key, revision: 1 });
  const moved = findAccount(record.accountId) ? record : inOwn();
  const draft = new Draft(moved, files, surroundingsOf(moved.accountId));
  if (fate === "lost") draft.saveAgain();
  await show(draft);
}

const awaitedKeys = new Set<string>();

/** Shows those that an earlier page has left, and later those of other tabs that close. */
async function restoreDrafts(): Promise<void> {
  if (owner.value === undefined) return;
  for (const key of await keptDraftKeys()) {
    if (awaitedKeys.has(key) || openDrafts.value.some(({ record }) => record.key === key)) continue;
    awaitedKeys.add(key);
    void navigator.locks.request(lockOf(key), () => takeOver(key));
  }
}

/** Also those that closed tabs have left. */
export function saveDrafts(): void {
  for (const draft of openDrafts.value) void draft.saveNow();
  void restoreDrafts();
}

export const hasUnsavedDrafts = () => openDrafts.value.some(({ record }) => !isSettled(record));

export const forgetOpenDrafts = () => Promise.all(openDrafts.value.map(({ record }) => forgetDraft(record)));

/** Gives the function that ends it. */
export function watchDrafts(): () => void {
  const watching = new AbortController();
  const onVisibility = () => {
    if (!document.hidden) void restoreDrafts();
    else for (const draft of openDrafts.value) void draft.saveNow();
  };
  const onLeaving = (event: Event) => {
    const isAtRisk = ({ record }: Draft) => record.intent === "send" || (isStorageBroken.value && !isSafe(record));
    if (!isLeaving && openDrafts.value.some(isAtRisk)) event.preventDefault();
  };
  document.addEventListener("visibilitychange", onVisibility, watching);
  watching.signal.addEventListener("abort", onStateChange("Email", markOutdatedDrafts));
  addEventListener("beforeunload", onLeaving, watching);
  watching.signal.onabort = onReconnection(saveLostDrafts);
  void restoreDrafts();
  return () => watching.abort();
}
