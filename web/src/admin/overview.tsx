// The first page: whether all is well, what to do if not, and the last day.
import { api, path } from "../core/api";
import type { Quarter, Status } from "../core/api_types";
import { formatDuration, formatNumber, formatShare } from "../core/format";
import { useGet, useLoading, useRefreshEvery } from "../core/loading";
import { hasRole, myAddress, session } from "../core/session";
import { t, word } from "../core/texts";
import { Page, type Tone } from "../ui/layout";
import { Plot } from "../ui/plot";
import { Loaded } from "../ui/states";
import { isOn } from "../user/second_factor";
import { judgeBackups } from "./backups";
import { needsAction } from "./domain_dns";
import { FindingsCard } from "./findings";

interface Task {
  text: string;
  link?: string;
}

const DOMAINS_CHECKED_MAX = 5;
const DNS_CHECKED_EVERY_MS = 600_000;
export const HEALTH_TONES: Record<string, Tone> = { ok: "good", warning: "warning", critical: "bad" };

async function checkDomains(): Promise<Task[]> {
  const { domains } = await api.get("/domains", { limit: DOMAINS_CHECKED_MAX });
  const checks = await Promise.all(domains.map(({ domain }) => api.get("/domains/{domain}/dns", { domain })));
  return checks.flatMap(({ domain, records, has_key }) => {
    const wrong = [...new Set(records.filter(needsAction).map((record) => record.record))];
    if (!has_key) wrong.push("DKIM");
    const text = t("overview.dns", { domain, records: wrong.join(", ") });
    return wrong.length > 0 ? [{ text, link: path`#/domains/${domain}` }] : [];
  });
}

// The page refreshes itself each minute, which is too often for so many DNS queries.
let lastCheck: { at: number; tasks: Promise<Task[]> } | undefined;
addEventListener("hashchange", () => (lastCheck = undefined));
session.listen(() => (lastCheck = undefined));

function checkDomainsNowAndThen(): Promise<Task[]> {
  if (!lastCheck || Date.now() - lastCheck.at > DNS_CHECKED_EVERY_MS) {
    const failed = { text: t("overview.dns_failed"), link: "#/domains" };
    lastCheck = { at: Date.now(), tasks: checkDomains().catch(() => [failed]) };
  }
  return lastCheck.tasks;
}

function tasksOfLevels({ queue_age_seconds = 0, volume_permille = 0 }: Partial<Quarter>): Task[] {
  const tasks: Task[] = [];
  if (queue_age_seconds >= 3600) {
    tasks.push({ text: t("overview.queue_old", { age: formatDuration(queue_age_seconds) }), link: "#/queue" });
  }
  if (volume_permille >= 800) {
    tasks.push({ text: t("overview.volume_full", { share: formatShare(volume_permille / 1000) }), link: "#/space" });
  }
  return tasks;
}

function Health({ health, now, status }: { health: string; now: Partial<Quarter>; status?: Status }) {
  const isAdmin = hasRole("admin");
  const dns = useLoading("dns", checkDomainsNowAndThen).data;
  const factor = useGet("/accounts/{address}/second-factor", { address: myAddress() }).data;
  const backupState = useGet(isAdmin ? "/backups" : undefined).data;
  const backups = backupState && judgeBackups(backupState);
  const lacksBackup = backups?.isRecent === false;
  const tasks: Task[] = [
    ...(backups?.isWell === false ? [{ text: backups.text, link: "#/backups" }] : []),
    ...(isAdmin ? tasksOfLevels(now) : []),
    ...(dns ?? []),
  ];
  if (!isAdmin && health !== "ok") tasks.unshift({ text: t("overview.tell_admin") });
  const overall = health === "ok" && tasks.length > 0 ? "warning" : health;
  return (
    <section class={`card health ${HEALTH_TONES[overall] ?? ""}`}>
      <h2>{word("health", lacksBackup && overall === "warning" ? "no_backup" : overall)}</h2>
      {status &&
        (backups || health !== "ok") &&
        overall === health &&
        !status.summary.endsWith("see the warnings.") && <p lang="en">{status.summary}</p>}
      {tasks.length > 0 && (
        <ul>
          {tasks.map(({ text, link }) => (
            <li key={text}>{link ? <a href={link}>{text}</a> : text}</li>
          ))}
        </ul>
      )}
      {backups?.isWell && (
        <p>
          <a href="#/backups">{backups.text}</a>
        </p>
      )}
      {!dns && (
        <p class="muted loading" role="status">
          {t("overview.checking")}
        </p>
      )}
      {factor && !isOn(factor) && (
        <p class="muted">
          <a href="#/security">{t("overview.factor")}</a>
        </p>
      )}
      {status && <p class="muted small">{`${status.hostname} · Posthorn ${status.version}`}</p>}
    </section>
  );
}

function Plots({ quarters, now }: { quarters: Quarter[]; now: Partial<Quarter> }) {
  const times = quarters.map((quarter) => quarter.time);
  const series = (name: string, value: (quarter: Quarter) => number | undefined) => ({
    name,
    values: quarters.map(value),
  });
  const sum = (name: "received" | "sent" | "judged" | "spam") =>
    quarters.reduce((total, quarter) => total + quarter[name], 0);
  return (
    <div class="columns">
      <Plot
        title={t("overview.mail")}
        summary={t("overview.mail_sum", { received: sum("received"), sent: sum("sent") })}
        times={times}
        series={[
          series(t("overview.received"), (quarter) => quarter.received),
          series(t("overview.sent"), (quarter) => quarter.sent),
        ]}
        format={formatNumber}
      />
      <Plot
        title={t("overview.spam")}
        summary={t("overview.spam_sum", {
          share: formatShare(sum("spam") / Math.max(sum("judged"), 1)),
          count: sum("judged"),
        })}
        times={times}
        series={[series("spam", (quarter) => (quarter.judged > 0 ? quarter.spam / quarter.judged : undefined))]}
        format={formatShare}
        scales={[0.2, 0.5, 1]}
      />
      <Plot
        title={t("overview.age")}
        summary={formatDuration(now.queue_age_seconds ?? 0)}
        times={times}
        series={[series("age", (quarter) => quarter.queue_age_seconds)]}
        format={formatDuration}
        scales={[120, 600, 3600, 7200, 21600, 43200, 86400, 172800, 518400]}
      />
      <Plot
        title={t("overview.space")}
        summary={formatShare((now.volume_permille ?? 0) / 1000)}
        times={times}
        series={[series("space", (quarter) => quarter.volume_permille)]}
        format={(permille) => formatShare(permille / 1000)}
        scales={[1000]}
      />
    </div>
  );
}

export function OverviewPage() {
  useRefreshEvery(60);
  const day = useGet("/statistics/day");
  const status = useGet(hasRole("admin") ? "/status" : undefined).data;
  const domains = session.value.me?.domains.join(", ");
  return (
    <Page title={t("page.overview")} text={domains ? t("overview.of_domains", { domains }) : t("overview.of_site")}>
      <Loaded from={day}>
        {({ health, quarters }) => {
          const now = quarters[quarters.length - 1] ?? {};
          return (
            <>
              <Health health={health} now={now} status={status} />
              <FindingsCard findings={status?.findings ?? []} />
              <Plots quarters={quarters} now={now} />
            </>
          );
        }}
      </Loaded>
    </Page>
  );
}
