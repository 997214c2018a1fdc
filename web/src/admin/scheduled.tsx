// Mail that users have submitted over JMAP, and that is not in the queue yet.
import { api } from "../core/api";
import type { ScheduledMail } from "../core/api_types";
import { formatTime } from "../core/format";
import { usePaging } from "../core/loading";
import { hasRole } from "../core/session";
import { t, word } from "../core/texts";
import { ActionButton } from "../ui/action";
import { askToRemove } from "../ui/dialog";
import { Badge, Card, Lines } from "../ui/layout";
import { Loaded } from "../ui/states";
import { Subject } from "../ui/subject";
import { Pager, Table } from "../ui/table";

export function recipientsText(first: string[], count: number): string {
  const some = first.join(", ");
  return count > first.length ? t("common.and_more", { some, count: count - first.length }) : some;
}

function ScheduledActions({ mail: { id, account, state, subject } }: { mail: ScheduledMail }) {
  // A held mail is found by its id, also if its account has been removed.
  const cancel = () => api.post("/scheduled/{id}/cancel", { id, address: state === "held" ? undefined : account });
  return (
    <>
      {state === "held" && (
        <ActionButton run={() => api.post("/scheduled/{id}/release", { id })}>{t("quarantine.release")}</ActionButton>
      )}
      <button class="danger" onClick={() => askToRemove(subject.slice(0, 80) || id, t("queue.remove_text"), cancel)}>
        {t("common.remove")}
      </button>
    </>
  );
}

export function ScheduledTable({ mails }: { mails: ScheduledMail[] }) {
  return (
    <Table
      rows={mails}
      empty={t("queue.empty")}
      columns={[
        [
          t("common.mail"),
          (mail) => (
            <Lines
              first={<Subject text={mail.subject} />}
              second={`${mail.sender || "<>"} → ${recipientsText(mail.first_recipients, mail.recipients)}`}
            />
          ),
        ],
        [
          t("common.state"),
          (mail) => (
            <Lines
              first={<Badge tone={mail.state === "held" ? "warning" : "plain"} text={word("state", mail.state)} />}
              second={mail.hold && mail.hold !== "refused" ? word("scheduled.hold", mail.hold) : mail.reason}
            />
          ),
        ],
        [t("scheduled.due"), (mail) => formatTime(mail.send_at), "short"],
      ]}
      actions={hasRole("admin") ? (mail) => <ScheduledActions mail={mail} /> : undefined}
    />
  );
}

/** All that is held, or all unsent mail of one account. It takes no room while there is none. */
export function ScheduledCard({ account }: { account: string }) {
  const paging = usePaging("/scheduled", "mails", { address: account || undefined });
  if (!paging.data?.length && !paging.previous && (account || !paging.error)) return null;
  return (
    <Card title={t("scheduled.title")} text={t("scheduled.text")}>
      <Loaded from={paging}>{(mails) => <ScheduledTable mails={mails} />}</Loaded>
      <Pager paging={paging} />
    </Card>
  );
}
