// Opens composers, and shows those that are open.
import "./write.css";
import { useEffect } from "preact/hooks";
import { useStore } from "../../core/store";
import { t } from "../../core/texts";
import { addSpareEntry, place } from "../place";
import type { Email } from "../jmap/types";
import type { MailAccount } from "../store/account";
import { findAccount, ownAccount } from "../store/accounts";
import { useShortcuts } from "../ui/shortcuts";
import { notifyFailure } from "../ui/toasts";
import { useIsNarrow } from "../ui/width";
import { type Answer, answerContent, newContent, senderAbout, senderIn } from "./beginnings";
import { identities } from "./identities";
import { frontDraft, openComposer, openDrafts, openServerDraft, watchDrafts } from "./open_drafts";
import { afterStart } from "./watched_list";
import { DraftWindow } from "./window";

interface Subject {
  account: MailAccount;
  email: Email;
}

/** A mail `about` another one comes from the address that a reply would come from. */
type Wish = { mailto?: string; about?: Subject } | ({ kind: Answer | "draft" } & Subject);

async function open(wish: Wish): Promise<void> {
  const own = ownAccount();
  if (!("kind" in wish)) {
    const { mailto, about } = wish;
    const from = about
      ? await senderAbout(about.account, about.email)
      : await senderIn(findAccount(place.value.accountId));
    return openComposer(own.id, await newContent(from, mailto));
  }
  const { kind, account, email } = wish;
  if (kind === "draft") return openServerDraft(account.id, email.id);
  openComposer(own.id, await answerContent(kind, account, email));
}

/** A second click must not open a second composer while the first one loads. */
const opening = new Set<string>();

export function compose(wish: Wish = {}): void {
  const key = "kind" in wish ? wish.kind + wish.email.id : (wish.mailto ?? "");
  if (opening.has(key)) return;
  opening.add(key);
  open(wish)
    .catch((error: unknown) => notifyFailure(t("write.failed.open"), error))
    .finally(() => opening.delete(key));
}

export function Composers() {
  const [drafts, front] = [useStore(openDrafts), useStore(frontDraft)];
  useEffect(watchDrafts, []);
  useEffect(() => afterStart(() => identities.want(ownAccount().id)), []);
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
  if (drafts.length === 0) return null;
  return (
    <section class="write-dock" aria-label={t("write.open_drafts")}>
      {drafts.map((draft) => (
        <DraftWindow key={draft.record.key} draft={draft} isFront={draft === front} />
      ))}
    </section>
  );
}
