import { useState } from "preact/hooks";
import { api } from "../core/api";
import type { QueuedMail } from "../core/api_types";
import { formatDuration, formatNumber, formatTime } from "../core/format";
import { useGet, usePaging, useRefreshEvery } from "../core/loading";
import { hasRole } from "../core/session";
import { t, word, wordsOf } from "../core/texts";
import { ActionButton } from "../ui/action";
import { askToRemove } from "../ui/dialog";
import { SearchBox, Select } from "../ui/form";
import { Card, Lines, Page } from "../ui/layout";
import { Empty, Loaded } from "../ui/states";
import { Subject } from "../ui/subject";
import { PagedTable, Pager, Table } from "../ui/table";
import { Warnings } from "../ui/warnings";
import { DomainChoice, useDomainNames } from "./domain_choice";
import { recipientsText, ScheduledCard } from "./scheduled";
import { StateBadge, Timelines } from "./timeline";

async function retryAll(destination: string): Promise<string> {
  for (let after: string | undefined = ""; after !== undefined;) {
    ({ next: after } = await api.post("/queue/requeue", { destination, after }));
  }
  return t("queue.retrying");
}

function Destinations() {
  const summary = useGet("/queue-summary", { state: "waiting", limit: 10 });
  return (
    <Card title={t("queue.why")}>
      <Warnings list={summary.data?.warnings} />
      <Loaded from={summary}>
        {({ groups }) => (
          <Table
            rows={groups}
            empty={t("queue.empty")}
            columns={[
              [
                t("queue.destination"),
                (row) => <Lines first={row.key.replace(/^\w+:/, "")} second={row.pause_reason ?? row.last_answer} />,
              ],
              [t("common.mails"), (row) => formatNumber(row.mails), "number"],
              [t("queue.oldest"), (row) => formatDuration(row.oldest_seconds ?? 0), "number"],
            ]}
            actions={(row) => <ActionButton run={() => retryAll(row.key)}>{t("queue.retry")}</ActionButton>}
          />
        )}
      </Loaded>
    </Card>
  );
}

function MailActions({ mail }: { mail: QueuedMail }) {
  const isOnlyHeldFor = (hold: string) => mail.waiting + mail.claimed === 0 && mail.holds.every((one) => one === hold);
  const change = (verb: "hold" | "release" | "requeue" | "remove") => () => api.post(`/queue/${verb}`, { id: mail.id });
  const remove = () => askToRemove(mail.subject?.slice(0, 80) ?? mail.id, t("queue.remove_text"), change("remove"));
  return (
    <>
      {mail.waiting > 0 && <ActionButton run={change("requeue")}>{t("queue.retry")}</ActionButton>}
      {mail.held === 0 && <ActionButton run={change("hold")}>{t("queue.hold")}</ActionButton>}
      {mail.holds.some((hold) => hold !== "moderator") && (
        <ActionButton run={change("release")}>{t("quarantine.release")}</ActionButton>
      )}
      {!isOnlyHeldFor("failed_archive_copy") && (
        <button class="danger" onClick={remove}>
          {t("common.remove")}
        </button>
      )}
    </>
  );
}

function States({ mail }: { mail: QueuedMail }) {
  const states = mail.held > 0 ? mail.holds : [mail.waiting > 0 ? "waiting" : "claimed"];
  return (
    <>
      {states.map((state) => (
        <div key={state}>
          <StateBadge state={state} />
        </div>
      ))}
    </>
  );
}

const STATES = ["waiting", "claimed", "held"] as const;
const HOLDS: QueuedMail["holds"] = [
  "quarantine",
  "outgoing",
  "site_script",
  "administrator",
  "moderator",
  "withdrawn",
  "lost_ticket",
  "failed_archive_copy",
  "failed_copy",
  "unbounceable",
];

const patternOf = (text: string) => text && `*${text}*`;

const recipientsOf = ({ first_recipients, recipients }: QueuedMail) =>
  recipientsText(
    first_recipients.map((one) => one.address),
    recipients,
  );

/** `account` may be empty: then it shows the mail of all. */
function Mails({ account }: { account: string }) {
  const [sender, setSender] = useState("");
  const [recipient, setRecipient] = useState("");
  const [state, setState] = useState("");
  const paging = usePaging("/queue", "mails", {
    account,
    sender: patternOf(sender),
    recipient: patternOf(recipient),
    state: STATES.find((name) => name === state),
    hold: HOLDS.find((name) => name === state),
    subjects: true,
    oldest_first: true,
  });
  const states = STATES.map((name) => [name, word("queue.state", name, word("state", name))] as const);
  return (
    <Card title={account ? t("queue.mails_of", { account }) : t("queue.mails")}>
      <div class="filters">
        <SearchBox label={t("senders.sender")} onSearch={setSender} />
        <SearchBox label={t("common.recipient")} onSearch={setRecipient} />
        <Select
          name="state"
          label={t("common.state")}
          options={[["", t("common.all")], ...states, ...wordsOf("held_for", HOLDS)]}
          onChoice={setState}
        />
      </div>
      <PagedTable
        paging={paging}
        isSearched={account + sender + recipient + state !== ""}
        empty={t("queue.no_mails")}
        columns={[
          [
            t("common.mail"),
            (mail) => (
              <Lines
                first={
                  <a href={`#/trace/${mail.id}`}>
                    <Subject text={mail.subject} />
                  </a>
                }
                second={`${mail.sender || "<>"} → ${recipientsOf(mail)}`}
              />
            ),
          ],
          [
            t("common.state"),
            (mail) => (
              <Lines
                first={<States mail={mail} />}
                second={mail.next_attempt && t("queue.next", { time: formatTime(mail.next_attempt) })}
              />
            ),
            "short",
          ],
          [t("queue.age"), (mail) => formatDuration(mail.age_seconds), "number"],
        ]}
        actions={(mail) => <MailActions mail={mail} />}
      />
    </Card>
  );
}

// The queue itself has other domains' addresses. A trace shows only what the role may see.
function DomainQueue({ names }: { names: string[] }) {
  const [domain, setDomain] = useState(names[0] ?? "");
  const paging = usePaging("/trace/queued", "mails", { address: `@${domain}` });
  return (
    <Card>
      <div class="filters">
        <DomainChoice names={names} chosen={domain} onChoice={setDomain} />
      </div>
      <Loaded from={paging}>
        {(mails) => (mails.length > 0 ? <Timelines mails={mails} /> : <Empty text={t("queue.empty")} />)}
      </Loaded>
      <Pager paging={paging} />
    </Card>
  );
}

const DomainsQueue = () => <Loaded from={useDomainNames()}>{(names) => <DomainQueue names={names} />}</Loaded>;

export function QueuePage({ subject: account }: { subject: string }) {
  useRefreshEvery(30);
  return (
    <Page title={t("page.queue")} text={t("queue.text")}>
      {hasRole("admin") ? (
        <>
          <ScheduledCard account={account} />
          {!account && <Destinations />}
          <Mails account={account} />
        </>
      ) : (
        <DomainsQueue />
      )}
    </Page>
  );
}
