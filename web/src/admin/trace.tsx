import { useState } from "preact/hooks";
import { useGet } from "../core/loading";
import { hasRole, myAddress, session } from "../core/session";
import { t } from "../core/texts";
import { SearchBox } from "../ui/form";
import { Card, Notice, Page } from "../ui/layout";
import { Empty, Loaded } from "../ui/states";
import { Pager } from "../ui/table";
import { ScheduledTable } from "./scheduled";
import { Timelines } from "./timeline";

const MAILS_PER_PAGE = 50;

/** `subject` is a queue id, from a link of the queue. */
export function TracePage({ subject: queueId }: { subject: string }) {
  const ownDomain = hasRole("admin") ? "" : `@${session.value.me?.domains[0] ?? myAddress().split("@").pop()}`;
  const [query, setQuery] = useState({ id: queueId, from: "", to: ownDomain, subject: "" });
  // A page ends at the second of the oldest mail of the one before it.
  const [ends, setEnds] = useState<number[]>([]);
  const search = (name: keyof typeof query) => (text: string) => {
    setQuery((old) => ({ ...old, [name]: text }));
    setEnds([]);
  };
  const until = ends[ends.length - 1];
  const traced = useGet("/trace", {
    ...query,
    since: 1,
    until,
    limit: MAILS_PER_PAGE,
  });
  const oldest = traced.data?.more && traced.data.mails[traced.data.mails.length - 1]?.time;
  const paging = {
    number: ends.length + 1,
    previous: ends.length > 0 ? () => setEnds(ends.slice(0, -1)) : undefined,
    next: oldest
      ? () => setEnds([...ends, Math.min(Date.parse(oldest) / 1000 + 1, (until ?? Infinity) - 1)])
      : undefined,
  };
  return (
    <Page title={t("page.trace")} text={t("trace.text")}>
      <Card>
        <div class="filters">
          <SearchBox label={t("senders.sender")} onSearch={search("from")} />
          <SearchBox label={t("common.recipient")} initial={ownDomain} onSearch={search("to")} />
          <SearchBox label={t("common.subject")} onSearch={search("subject")} />
          <SearchBox label={t("trace.id")} initial={queueId} onSearch={search("id")} />
        </div>
        <Loaded from={traced}>
          {({ mails, scheduled, silent_nodes }) => (
            <>
              {silent_nodes?.length ? <Notice tone="warning">{t("trace.silent")}</Notice> : null}
              {scheduled && <ScheduledTable mails={scheduled} />}
              {mails.length > 0 ? <Timelines mails={mails} /> : !scheduled && <Empty text={t("trace.empty")} />}
            </>
          )}
        </Loaded>
        <Pager paging={paging} />
      </Card>
    </Page>
  );
}
