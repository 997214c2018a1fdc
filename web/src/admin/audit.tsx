import { useState } from "preact/hooks";
import type { AuditEntry } from "../core/api_types";
import { formatTime } from "../core/format";
import { usePaging } from "../core/loading";
import { session } from "../core/session";
import { t } from "../core/texts";
import { SearchBox } from "../ui/form";
import { Badge, Card, Lines, Page } from "../ui/layout";
import { PagedTable } from "../ui/table";

function Change({ entry }: { entry: AuditEntry }) {
  const what = (
    <>
      <code>{entry.action}</code> {entry.target} {entry.error && <Badge tone="bad" text={t("audit.failed")} />}
    </>
  );
  if (!entry.details && !entry.error) return what;
  return (
    <details>
      <summary>{what}</summary>
      <div class="small" lang="en">
        {entry.error}
      </div>
      <div class="muted small">{entry.details}</div>
    </details>
  );
}

export function AuditPage() {
  const [text, setText] = useState("");
  const isNarrowed = text !== "" || session.value.me?.role !== "admin";
  const paging = usePaging("/audit", "entries", { text }, isNarrowed ? 1000 : undefined);
  return (
    <Page title={t("page.audit")} text={t("audit.text")}>
      <Card>
        <div class="filters">
          <SearchBox label={t("common.search")} onSearch={setText} />
        </div>
        <PagedTable
          paging={paging}
          isSearched={text !== ""}
          empty={t("audit.empty")}
          columns={[
            [t("audit.change"), (entry) => <Change entry={entry} />],
            [t("audit.who"), (entry) => <Lines first={entry.actor} second={entry.source} />],
            [t("common.time"), (entry) => formatTime(entry.time), "short"],
          ]}
        />
      </Card>
    </Page>
  );
}
