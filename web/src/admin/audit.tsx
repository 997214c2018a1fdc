import { useState } from "preact/hooks";
import type { AuditEntry } from "../core/api_types";
import { formatBytes, formatTime } from "../core/format";
import { usePaging } from "../core/loading";
import { session } from "../core/session";
import { t, word } from "../core/texts";
import { Input, SearchBox } from "../ui/form";
import { Badge, Card, Facts, Lines, Page } from "../ui/layout";
import { PagedTable } from "../ui/table";

/** An action without a text of its own has the first clause of its operation's summary, which is in English. */
const actionText = ({ action, summary }: AuditEntry) =>
  word("audit.action", action, summary?.split(/[;:]/)[0] ?? action);

const fieldText = (name: string) =>
  word("audit.field", name, name.charAt(0).toUpperCase() + name.slice(1).replace(/_/g, " "));

function valueText(name: string, value: unknown): string {
  if (typeof value === "boolean") return value ? t("audit.yes") : t("audit.no");
  if (Array.isArray(value)) return value.map((one) => valueText(name, one)).join(", ") || t("common.not_set");
  if (typeof value === "object" && value !== null)
    return Object.entries(value)
      .map(([its, member]) => `${fieldText(its)}: ${valueText(its, member)}`)
      .join("; ");
  if (name.includes("bytes") && Number(value) > 0) return formatBytes(Number(value));
  return typeof value === "string" || typeof value === "number" ? String(value) : "";
}

/** Without what the target says already. The log cuts long arguments off, and then they are shown as they are. */
function factsOf({ details, target }: AuditEntry): [string, string][] {
  try {
    return Object.entries(JSON.parse(details || "{}") as object)
      .filter(([name, value]) => name !== "viewer" && value !== target)
      .map(([name, value]) => [fieldText(name), valueText(name, value)]);
  } catch {
    return [[t("audit.arguments"), details]];
  }
}

function Change({ entry }: { entry: AuditEntry }) {
  return (
    <details>
      <summary>
        {actionText(entry)} <span class="muted">{entry.target}</span>{" "}
        {entry.change && <span lang="en">({entry.change}) </span>}
        {entry.error && <Badge tone="bad" text={t("audit.failed")} />}
      </summary>
      <div class="small">
        <Facts
          facts={[
            [t("audit.error"), entry.error && <span lang="en">{entry.error}</span>],
            ...factsOf(entry),
            [t("audit.operation"), <code key="action">{entry.action}</code>],
          ]}
        />
      </div>
    </details>
  );
}

export function actorText(actor: string): string {
  const user = /^uid (\d+)$/.exec(actor)?.[1];
  return user === undefined ? actor : t("audit.system_user", { user: user === "0" ? "root" : user });
}

const Who = ({ entry: { actor, source } }: { entry: AuditEntry }) => (
  <Lines first={actorText(actor)} second={source === "socket" ? t("audit.command_line") : source} />
);

/** The Unix time at which the day begins here, or one that many days later. */
function startOfDay(day: string, daysLater = 0): number | undefined {
  const date = new Date(`${day}T00:00`);
  const seconds = date.setDate(date.getDate() + daysLater) / 1000;
  return seconds > 0 ? seconds : undefined;
}

export function AuditPage() {
  const [text, setText] = useState("");
  const [first, setFirst] = useState("");
  const [last, setLast] = useState("");
  const isNarrowed = text !== "" || session.value.me?.role !== "admin";
  const filter = { text, since: startOfDay(first), until: startOfDay(last, 1) };
  const paging = usePaging("/audit", "entries", filter, isNarrowed ? 1000 : undefined);
  return (
    <Page title={t("page.audit")} text={t("audit.text")}>
      <Card>
        <div class="filters">
          <SearchBox label={t("common.search")} onSearch={setText} />
          <Input
            name="first"
            type="date"
            label={t("audit.first_day")}
            onChange={(event) => setFirst(event.currentTarget.value)}
          />
          <Input
            name="last"
            type="date"
            label={t("audit.last_day")}
            onChange={(event) => setLast(event.currentTarget.value)}
          />
        </div>
        <PagedTable
          paging={paging}
          isSearched={text + first + last !== ""}
          empty={t("audit.empty")}
          columns={[
            [t("audit.change"), (entry) => <Change entry={entry} />],
            [t("audit.who"), (entry) => <Who entry={entry} />, "address"],
            [t("common.time"), (entry) => formatTime(entry.time), "short"],
          ]}
        />
      </Card>
    </Page>
  );
}
