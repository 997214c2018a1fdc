// Opens composers, and shows those that are open.
import "./write.css";
import { useEffect } from "preact/hooks";
import { Store, useStore } from "../../core/store";
import { t } from "../../core/texts";
import { addSpareEntry, place } from "../place";
import type { Email } from "../jmap/types";
import type { MailAccount } from "../store/account";
import { findAccount, ownAccount } from "../store/accounts";
import { withModule } from "../ui/lazy";
import { useShortcuts } from "../ui/shortcuts";
import { notifyFailure } from "../ui/toasts";
import { useIsNarrow } from "../ui/width";
import { answerContent, copiedContent, newContent, senderAbout, senderIn } from "./beginnings";
import { identities } from "./identities";
import { frontDraft, openComposer, openDrafts, openServerDraft, putAside, watchDrafts } from "./open_drafts";
import type { Answer } from "./types";
import { afterStart } from "./watched_list";
import type { DraftWindow } from "./window";

/** "copy" edits a message as a new one. */
export type Kind = Answer | "copy" | "draft";

interface Subject {
  account: MailAccount;
  email: Email;
}

/** A mail `about` another one comes from the address that a reply would come from. */
type Wish = { mailto?: string; about?: Subject } | ({ kind: Kind } & Subject);

/** The first list does not need the editor. It is fetched soon afterwards, so that writing never waits for it. */
const windowView = new Store<typeof DraftWindow | undefined>(undefined);
const loadWindow = async () => windowView.set((await import("./window")).DraftWindow);

/** A browser remembers an import that has failed. So the identities come first, since they wait for a connection. */
async function prepare(): Promise<void> {
  await identities.load(ownAccount().id);
  await loadWindow();
}

async function answer(kind: Answer, { account, email }: Subject): Promise<void> {
  const begun = openDrafts.value.find(
    ({ content: { below }, record }) =>
      record.intent === "edit" && below?.kind === kind && below.accountId === account.id && below.emailId === email.id,
  );
  if (begun && begun === frontDraft.value)
    return document.querySelector<HTMLElement>(".write-window.front :is(.write-editor, .write-plain)")?.focus();
  if (begun) return frontDraft.set(begun);
  openComposer(ownAccount().id, await answerContent(kind, account, email));
}

async function open(wish: Wish): Promise<void> {
  if (!windowView.value) await prepare();
  const own = ownAccount();
  if (!("kind" in wish)) {
    const { mailto, about } = wish;
    const from = about
      ? await senderAbout(about.account, about.email)
      : await senderIn(findAccount(place.value.accountId));
    return void openComposer(own.id, await newContent(from, mailto));
  }
  const { kind, account, email } = wish;
  if (kind === "draft") return openServerDraft(account.id, email.id);
  if (kind === "copy") return void openComposer(own.id, await copiedContent(account, email));
  return answer(kind, wish);
}

/** A second click must not open a second composer while the first one loads. */
const opening = new Set<string>();

export function compose(wish: Wish = {}): void {
  const key = "kind" in wish ? wish.kind + wish.email.id : (wish.mailto ?? "");
  if (opening.has(key)) return;
  opening.add(key);
  open(wish)
    .catch((error: unknown) => notifyFailure(t(windowView.value ? "write.failed.open" : "mail.view_failed"), error))
    .finally(() => opening.delete(key));
}

export function Composers() {
  const [drafts, front, View] = [useStore(openDrafts), useStore(frontDraft), useStore(windowView)];
  useEffect(watchDrafts, []);
  useEffect(() => afterStart(() => void prepare().catch(() => undefined)), []);
  const lacksView = drafts.length > 0 && !View;
  useEffect(() => void (lacksView && withModule(loadWindow(), () => undefined)), [lacksView]);
  // The composer has the place of what the user goes to.
  useEffect(() => place.listen(putAside), []);
  // On a phone the composer covers the page, so Back minimises it.
  const coversPage = useIsNarrow() && !!front;
  useEffect(() => {
    if (!coversPage) return;
    const minimise = () => frontDraft.set(undefined);
    addSpareEntry();
    addEventListener("popstate", minimise);
    return () => removeEventListener("popstate", minimise);
  }, [coversPage]);
  const control = /Mac|iP/.test(navigator.platform) ? "⌘" : "Ctrl";
  useShortcuts([
    { keys: [`${control}+Enter`], label: t("write.send"), group: "write" },
    { keys: [`${control}+K`], label: t("write.link_add"), group: "write" },
    { keys: ["Escape"], label: t("write.close"), group: "write" },
  ]);
  if (drafts.length === 0 || !View) return null;
  return (
    <section class="write-dock" aria-label={t("write.open_drafts")}>
      {drafts.map((draft) => (
        <View key={draft.record.key} draft={draft} isFront={draft === front} />
      ))}
    </section>
  );
}
