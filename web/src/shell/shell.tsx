// The frame around all pages: the navigation, and which page the address leads to.
import type { ComponentType } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { AccountPage } from "../admin/account";
import { AccountsPage } from "../admin/accounts";
import { AliasesPage, ListsPage } from "../admin/aliases";
import { AuditPage } from "../admin/audit";
import { ClusterPage } from "../admin/cluster";
import { DomainPage } from "../admin/domain";
import { DomainsPage } from "../admin/domains";
import { FilterPage } from "../admin/filter";
import { OverviewPage } from "../admin/overview";
import { QuarantinePage } from "../admin/quarantine";
import { QueuePage } from "../admin/queue";
import { ReportsPage } from "../admin/reports";
import { TracePage } from "../admin/trace";
import { request } from "../core/api";
import { route } from "../core/route";
import { endSession, hasRole, myAddress, type RoleName } from "../core/session";
import { useStore } from "../core/store";
import { t, word } from "../core/texts";
import { ActionButton, Toast } from "../ui/action";
import { Dialog } from "../ui/dialog";
import { Page } from "../ui/layout";
import { USER_PAGES } from "../user/pages";
import { Preferences } from "./preferences";

/** By the first part of the address. `subject` is the second part, and may be empty. */
const ADMIN_PAGES: Record<string, [ComponentType<{ subject: string }>, RoleName]> = {
  overview: [OverviewPage, "helpdesk"],
  accounts: [({ subject }) => (subject ? <AccountPage address={subject} /> : <AccountsPage />), "helpdesk"],
  domains: [({ subject }) => (subject ? <DomainPage domain={subject} /> : <DomainsPage />), "helpdesk"],
  aliases: [AliasesPage, "helpdesk"],
  lists: [ListsPage, "helpdesk"],
  queue: [QueuePage, "helpdesk"],
  quarantine: [QuarantinePage, "helpdesk"],
  trace: [TracePage, "helpdesk"],
  filter: [FilterPage, "helpdesk"],
  reports: [ReportsPage, "helpdesk"],
  cluster: [ClusterPage, "admin"],
  audit: [AuditPage, "domain-admin"],
};

function Content({ name, subject }: { name: string; subject: string }) {
  const [AdminPage, role] = new Map(Object.entries(ADMIN_PAGES)).get(name) ?? [];
  if (AdminPage && role && hasRole(role)) return <AdminPage subject={subject} />;
  const UserPage = USER_PAGES.get(name);
  if (UserPage)
    return (
      <Page title={word("page", name)} text={word("intro", name, "")}>
        <UserPage address={myAddress()} />
      </Page>
    );
  return <Page title={t("shell.no_page")} text={t("shell.no_page_text")} />;
}

function Links({ title, names, current }: { title: string; names: string[]; current: string }) {
  if (names.length === 0) return null;
  return (
    <div>
      <p class="nav-title small">{title}</p>
      <ul>
        {names.map((name) => (
          <li key={name}>
            <a href={`#/${name}`} aria-current={name === current ? "page" : undefined}>
              {word("page", name)}
            </a>
          </li>
        ))}
      </ul>
    </div>
  );
}

async function logOut(): Promise<void> {
  await request("DELETE", "/session");
  history.replaceState(null, "", location.pathname);
  route.set([]);
  endSession();
}

export function Shell() {
  const place = useStore(route);
  const [name = hasRole("helpdesk") ? "overview" : "mail", subject = ""] = place;
  const [isMenuOpen, setMenuOpen] = useState(false);
  const main = useRef<HTMLElement>(null);
  // As after loading a page: a screen reader begins at the top, and Tab leads into the new content.
  useEffect(() => {
    setMenuOpen(false);
    main.current?.focus({ preventScroll: true });
    scrollTo(0, 0);
  }, [place]);
  const permitted = Object.entries(ADMIN_PAGES).filter(([, [, role]]) => hasRole(role));
  return (
    <div class={`shell ${isMenuOpen ? "menu-open" : ""}`}>
      <header class="sidebar">
        <button class="skip" onClick={() => main.current?.focus()}>
          {t("shell.skip")}
        </button>
        <div class="top">
          <span class="brand">
            <img src="icon.svg" alt="" />
            {"Posthorn"}
          </span>
          <button
            class="menu-button"
            aria-expanded={isMenuOpen}
            aria-controls="menu"
            onClick={() => setMenuOpen(!isMenuOpen)}
          >
            {t("shell.menu")}
          </button>
        </div>
        <nav
          id="menu"
          aria-label={t("shell.menu")}
          onClick={(event) => event.target instanceof HTMLAnchorElement && setMenuOpen(false)}
        >
          <Links title={t("shell.administration")} names={permitted.map(([its]) => its)} current={name} />
          <Links title={t("shell.mine")} names={[...USER_PAGES.keys()]} current={name} />
          <div class="me small">
            <Preferences />
            <p>{myAddress()}</p>
            <ActionButton run={logOut}>{t("shell.log_out")}</ActionButton>
          </div>
        </nav>
      </header>
      <main ref={main} tabIndex={-1}>
        <Content key={`${name}/${subject}`} name={name} subject={subject} />
      </main>
      <Toast />
      <Dialog />
    </div>
  );
}
