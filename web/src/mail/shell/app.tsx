// The frame around all views, for as long as one user is in this page.
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { useChoice } from "../../core/choices";
import { hasDav } from "../../core/session";
import { useStore } from "../../core/store";
import { t } from "../../core/texts";
import { EnrolBanner } from "../../shell/enrol_banner";
import { Dialog } from "../../ui/dialog";
import { conversations, sideWidth } from "../choices";
import { isOffline, retryNow } from "../jmap/client";
import type { Role } from "../jmap/types";
import { arrangement } from "../list/arrangement";
import { ListPage } from "../list/list_page";
import { loadLater, withLater } from "../list/on_demand";
import { FLAGGED_SEARCH, sourceOf } from "../list/source";
import { go, linkTo, listOf, place, sectionOf } from "../place";
import { AwayBanner } from "../settings/away_banner";
import { allAccounts, findAccount, ownAccount, useMail } from "../store/accounts";
import { Divider } from "../ui/divider";
import { ToolButton } from "../ui/icons";
import { lazy } from "../ui/lazy";
import { type Shortcut, useShortcuts } from "../ui/shortcuts";
import { steady } from "../ui/steady";
import { Toasts, undoLast } from "../ui/toasts";
import { compose, Composers } from "../write/composer";
import { frontDraft } from "../write/open_drafts";
import { afterStart } from "../write/watched_list";
import { showShortcuts } from "./on_demand";
import { CalendarPage, CalendarSidebar, ContactsPage, ContactsSidebar, startReminders } from "./sections";
import { placeOfFolder, Sidebar } from "./sidebar";
import { TopBar } from "./top_bar";

/** With so many changes waiting, it takes long enough to say so. */
const MANY_CHANGES = 500;

const PAGE_TITLES = {
  settings: "mail.settings",
  scheduled: "mail.scheduled",
  calendar: "mail.section.calendar",
  contacts: "mail.section.contacts",
} as const;

const SECTIONS = {
  calendar: { Page: CalendarPage, Sidebar: CalendarSidebar, drawer: "mail.calendars" },
  contacts: { Page: ContactsPage, Sidebar: ContactsSidebar, drawer: "mail.address_books" },
} as const;

const Outbox = lazy(async () => (await import("../write/outbox")).Outbox);
const Settings = lazy(async () => (await import("./settings")).Settings);

const composeNew = () => compose();

function useGeneralShortcuts(isInMail: boolean): void {
  const account = findAccount(place.value.accountId) ?? ownAccount();
  const goToRole = (keys: string, role: Role): Shortcut => {
    const folder = ownAccount().withRole(role);
    const label = t("mail.go_to", { folder: t(`mail.role.${role}`) });
    return { keys: [keys], label, group: "move", run: () => folder && go(placeOfFolder(ownAccount(), folder)) };
  };
  const goToSection = (keys: string, page: keyof typeof SECTIONS): Shortcut => {
    const label = t("mail.go_to", { folder: t(PAGE_TITLES[page]) });
    return { keys: [keys], label, group: "move", run: () => go({ page }) };
  };
  const chooseFolder = () =>
    withLater((later) =>
      later.askForFolder(
        t("mail.go_to_folder"),
        account,
        () => true,
        (its, folder) => go(placeOfFolder(its, folder)),
      ),
    );
  useShortcuts([
    goToRole("g i", "inbox"),
    goToRole("g a", "archive"),
    goToRole("g d", "drafts"),
    goToRole("g t", "sent"),
    {
      keys: ["g s"],
      label: t("mail.go_to", { folder: t("mail.flagged") }),
      group: "move",
      run: () => go({ search: FLAGGED_SEARCH }),
    },
    { keys: ["g g"], label: t("mail.go_to_folder"), group: "move", run: chooseFolder },
    ...(hasDav() ? [goToSection("g c", "calendar"), goToSection("g p", "contacts")] : []),
    { keys: ["?"], label: t("mail.shortcuts"), group: "move", run: showShortcuts },
    { keys: ["z"], label: t("mail.undo"), group: "act", run: undoLast },
    ...(isInMail ? [{ keys: ["c"], label: t("mail.compose"), group: "write" as const, run: composeNew }] : []),
  ]);
}

function Connection() {
  const hasNoServer = useStore(isOffline);
  const count = allAccounts().reduce((sum, account) => sum + account.edits.pendingCount, 0);
  return (
    <div class="mail-connection" role="status">
      {hasNoServer ? (
        <p class="warning">
          {t(count > 0 ? "mail.offline_waiting" : "mail.offline")}
          <button onClick={retryNow}>{t("common.retry")}</button>
        </p>
      ) : (
        count >= MANY_CHANGES && <p class="plain">{t("mail.saving", { count })}</p>
      )}
    </div>
  );
}

/** It stays mounted while the login is shown, so that nothing on the page is lost. */
export function App({ isHidden }: { isHidden: boolean }) {
  useMail();
  const at = useStore(place);
  const name = sectionOf(at);
  const section = name && SECTIONS[name];
  useGeneralShortcuts(!section);
  useEffect(() => afterStart(startReminders), []);
  useEffect(() => afterStart(() => void loadLater().catch(() => undefined)), []);
  useStore(arrangement);
  useChoice(conversations);
  const source = sourceOf(findAccount(at.accountId), at);
  const title = at.page ? t(PAGE_TITLES[at.page]) : source.title;
  const unreadCount = ownAccount().withRole("inbox")?.unreadEmails ?? 0;
  useEffect(() => {
    if (!isHidden) document.title = `${unreadCount > 0 ? `(${unreadCount}) ` : ""}${title} · Posthorn`;
  }, [isHidden, title, unreadCount]);

  // On a narrow screen the sidebar is a drawer.
  const [isDrawerOpen, setDrawerOpen] = useState(false);
  const [side, main] = [useRef<HTMLElement>(null), useRef<HTMLElement>(null)];
  useLayoutEffect(() => setDrawerOpen(false), [at]);
  useLayoutEffect(() => {
    if (isDrawerOpen) side.current?.querySelector<HTMLElement>(".compose")?.focus();
    else if (side.current?.contains(document.activeElement))
      document.querySelector<HTMLElement>(".mail-top .drawer")?.focus();
  }, [isDrawerOpen, side]);
  const closeDrawer = (event: Event) => {
    const { key } = event as KeyboardEvent;
    if (key ? key === "Escape" : (event.target as Element).closest("a, .compose, .mail-shade")) setDrawerOpen(false);
  };
  const menuButton = (
    <ToolButton
      icon="menu"
      class="drawer"
      label={t(section?.drawer ?? "mail.folders")}
      aria-expanded={isDrawerOpen}
      onClick={() => setDrawerOpen(true)}
    />
  );
  const sidebar = steady(() => <Sidebar at={at} onCompose={composeNew} />, [linkTo(listOf(at))]);
  const states = { "drawer-open": isDrawerOpen, reading: at.threadId && source.spec, writing: useStore(frontDraft) };

  return (
    <div
      class={["mail-app", ...Object.entries(states).flatMap(([name, isSo]) => (isSo ? name : []))].join(" ")}
      hidden={isHidden}
    >
      <TopBar at={at}>
        <button class="skip" onClick={() => main.current?.focus()}>
          {t("shell.skip")}
        </button>
        {menuButton}
      </TopBar>
      <aside ref={side} class="mail-side" onClick={closeDrawer} onKeyDown={closeDrawer}>
        {section ? <section.Sidebar at={at} /> : sidebar}
        <Divider choice={sideWidth} label={t("mail.side_width")} />
      </aside>
      <div class="mail-shade" onClick={closeDrawer} />
      <main ref={main} class="mail-main" tabIndex={-1} onFocusIn={() => setDrawerOpen(false)}>
        <Connection />
        <EnrolBanner />
        <AwayBanner />
        {section ? (
          <section.Page at={at} />
        ) : at.page ? (
          <div class="mail-page">
            <div class="content">{at.page === "settings" ? <Settings /> : <Outbox />}</div>
          </div>
        ) : (
          <>
            <h1 class="unseen">{title}</h1>
            <ListPage at={at} source={source} />
            {!at.threadId && (
              <ToolButton icon="edit" class="mail-compose" label={t("mail.compose")} onClick={composeNew} />
            )}
          </>
        )}
      </main>
      <Composers />
      <Toasts />
      {!isHidden && <Dialog />}
    </div>
  );
}
