// The pages of administrators, in the order of the menu. The title of each is the text "page.NAME".
import type { ComponentType } from "preact";
import { AccountPage } from "../admin/account";
import { AccountsPage } from "../admin/accounts";
import { AliasesPage, ListsPage } from "../admin/aliases";
import { AuditPage } from "../admin/audit";
import { BackupsPage } from "../admin/backups";
import { ClusterPage } from "../admin/cluster";
import { DomainPage } from "../admin/domain";
import { DomainsPage } from "../admin/domains";
import { FilterPage } from "../admin/filter";
import { FootersPage } from "../admin/footers";
import { ForwardingPage } from "../admin/forwarding";
import { HoldsPage } from "../admin/holds";
import { MigrationPage } from "../admin/migration";
import { MigrationReportPage } from "../admin/migration_report";
import { OverviewPage } from "../admin/overview";
import { PoliciesPage } from "../admin/policies";
import { QuarantinePage } from "../admin/quarantine";
import { QueuePage } from "../admin/queue";
import { RemovedPage } from "../admin/removed";
import { ReportsPage } from "../admin/reports";
import { RetentionPage } from "../admin/retention";
import { SafetyPage } from "../admin/safety";
import { SettingsPage } from "../admin/settings";
import { SpacePage } from "../admin/space";
import { TeamPage, TeamsPage } from "../admin/teams";
import { TokensPage } from "../admin/tokens";
import { TracePage } from "../admin/trace";
import { WithdrawalPage, WithdrawalsPage } from "../admin/withdrawals";
import { hasRole, maySearch, type RoleName } from "../core/session";
import type { IconName } from "../ui/icon";
import { countPeople, countQuarantined, countWaiting } from "./counts";

const DomainDetail = ({ subject }: { subject: string }) => <DomainPage domain={subject} />;

export const GROUPS = ["start", "people", "mail", "security", "server"] as const;

export interface AdminPage {
  /** The first part of its address: #/NAME. */
  name: string;
  group: (typeof GROUPS)[number];
  icon: IconName;
  /** The lowest role that sees it. */
  role: RoleName;
  /** Whether the user sees it without that role. */
  isAlsoFor?: () => boolean;
  /** `subject` is the second part of the address, and may be empty. */
  page: ComponentType<{ subject: string }>;
  /** Replaces `page` if there is a subject. */
  detail?: ComponentType<{ subject: string }>;
  /** A number for the menu, which is not shown if it is 0. It is fetched after each change, so it must be cheap. */
  count?: () => Promise<number>;
}

// prettier-ignore
const ADMIN_PAGES: AdminPage[] = [
  { name: "overview", group: "start", icon: "home", role: "helpdesk", page: OverviewPage },

  { name: "accounts", group: "people", icon: "person", role: "helpdesk", page: AccountsPage, detail: AccountPage, count: countPeople },
  { name: "teams", group: "people", icon: "people", role: "helpdesk", page: TeamsPage, detail: TeamPage },
  { name: "lists", group: "people", icon: "list", role: "helpdesk", page: ListsPage },
  { name: "aliases", group: "people", icon: "at", role: "helpdesk", page: AliasesPage },
  { name: "forwarding", group: "people", icon: "forward", role: "helpdesk", page: ForwardingPage },
  { name: "migration", group: "people", icon: "import", role: "helpdesk", page: MigrationPage, detail: MigrationReportPage },
  { name: "removed", group: "people", icon: "trash", role: "domain-admin", page: RemovedPage },

  { name: "domains", group: "mail", icon: "globe", role: "helpdesk", page: DomainsPage, detail: DomainDetail },
  { name: "footers", group: "mail", icon: "document", role: "helpdesk", page: FootersPage },
  { name: "queue", group: "mail", icon: "queue", role: "helpdesk", page: QueuePage, count: countWaiting },
  { name: "quarantine", group: "mail", icon: "quarantine", role: "helpdesk", page: QuarantinePage, count: countQuarantined },
  { name: "trace", group: "mail", icon: "route", role: "helpdesk", page: TracePage },
  { name: "withdrawals", group: "mail", icon: "block", role: "domain-admin", page: WithdrawalsPage, detail: WithdrawalPage },
  { name: "filter", group: "mail", icon: "filter", role: "helpdesk", page: FilterPage },
  { name: "reports", group: "mail", icon: "chart", role: "helpdesk", page: ReportsPage },

  { name: "safety", group: "security", icon: "warning", role: "domain-admin", page: SafetyPage },
  { name: "policies", group: "security", icon: "policy", role: "helpdesk", page: PoliciesPage },
  { name: "holds", group: "security", icon: "scales", role: "admin", page: HoldsPage, isAlsoFor: maySearch },
  { name: "retention", group: "security", icon: "clock", role: "admin", page: RetentionPage },
  { name: "tokens", group: "security", icon: "key", role: "admin", page: TokensPage },
  { name: "audit", group: "security", icon: "document", role: "domain-admin", page: AuditPage },

  { name: "cluster", group: "server", icon: "server", role: "admin", page: ClusterPage },
  { name: "space", group: "server", icon: "pie", role: "admin", page: SpacePage },
  { name: "backups", group: "server", icon: "backup", role: "admin", page: BackupsPage },
  { name: "settings", group: "server", icon: "settings", role: "admin", page: SettingsPage },
];

export const permittedPages = () => ADMIN_PAGES.filter(({ role, isAlsoFor }) => hasRole(role) || isAlsoFor?.());
