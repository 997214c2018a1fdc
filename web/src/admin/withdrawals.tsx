// Withdrawing a delivered message: its preview, the list of withdrawals, and each one with its progress and its undo.
import { useState } from "preact/hooks";
import { api, path } from "../core/api";
import type { MessageCopy, Withdrawal, WithdrawalPreview } from "../core/api_types";
import { formatNumber, formatTime } from "../core/format";
import { type Loading, type Paging, useGet, usePaging, useRefreshEvery } from "../core/loading";
import { goTo } from "../core/route";
import { hasRole } from "../core/session";
import { t, word } from "../core/texts";
import { ask } from "../ui/dialog";
import { Checkbox, Form, Input, type Values } from "../ui/form";
import { Badge, Card, Facts, Lines, Notice, Page, type Tone } from "../ui/layout";
import { Loaded } from "../ui/states";
import { Subject } from "../ui/subject";
import { PagedTable, Table } from "../ui/table";
import { Warnings } from "../ui/warnings";
import { folderName } from "../user/folders";

const PREVIEW = "mail-";
const MESSAGES_SHOWN_MAX = 50;
const TONES: Partial<Record<Withdrawal["state"], Tone>> = {
  withdrawing: "warning",
  undoing: "warning",
  deleting: "warning",
};

export const previewPlace = (mailId: string) => path`#/withdrawals/${PREVIEW + mailId}`;
export const withdrawalPlace = (id: string) => path`#/withdrawals/${id}`;

const StateBadge = ({ state }: Pick<Withdrawal, "state">) => (
  <Badge tone={TONES[state] ?? "plain"} text={word("withdrawal", state)} />
);

/** The server's pages are by account, so some have no rows. */
function pagingOf<Row>(
  page: Loading<{ next?: string }>,
  rows: Row[] | undefined,
  [starts, setStarts]: Cursors,
): Paging<Row> {
  const next = page.data?.next;
  return {
    data: rows,
    error: page.error,
    number: starts.length + 1,
    previous: starts.length > 0 ? () => setStarts(starts.slice(0, -1)) : undefined,
    next: next ? () => setStarts([...starts, next]) : undefined,
  };
}
type Cursors = [starts: string[], setStarts: (starts: string[]) => void];

function placeOf({ place, folder = "", read }: MessageCopy): string {
  if (place === "queue") return t("withdraw.in_queue");
  const key = place === "deleted" ? "withdraw.was_deleted" : read ? "withdraw.read" : "withdraw.unread";
  return t(key, { folder: folderName(folder) });
}

function Messages({ preview: { messages, relayed, warnings } }: { preview: WithdrawalPreview }) {
  const count = messages.length - MESSAGES_SHOWN_MAX;
  return (
    <>
      <Warnings list={warnings} />
      <Table
        rows={messages.slice(0, MESSAGES_SHOWN_MAX)}
        empty=""
        columns={[
          [t("common.mail"), (one) => <Lines first={<Subject text={one.subject} />} second={one.sender} />],
          [t("common.time"), (one) => formatTime(one.time), "short"],
          [t("withdraw.recipients"), (one) => formatNumber(one.recipients), "number"],
        ]}
      />
      {count > 0 && <p class="muted">{t("common.and_more", { some: "…", count })}</p>}
      {relayed > 0 && <Notice tone="warning">{t("withdraw.relayed", { count: relayed })}</Notice>}
    </>
  );
}

function PreviewPage({ mailId }: { mailId: string }) {
  const [campaign, setCampaign] = useState(false);
  const cursors = useState<string[]>([]);
  const preview = useGet("/withdrawal-preview", { mail_id: mailId, campaign, after: cursors[0].at(-1) });
  const paging = pagingOf(preview, preview.data?.copies, cursors);
  const withdraw = async (values: Values) => {
    const spam = values.flag("spam") || undefined;
    const { id } = await api.post("/withdrawals", { mail_id: mailId, campaign, reason: values.text("reason"), spam });
    goTo(withdrawalPlace(id));
  };
  return (
    <Page title={t("withdraw.title")} text={t("withdraw.text")}>
      <Card>
        <label class="checkbox">
          <input
            type="checkbox"
            checked={campaign}
            onChange={(event) => {
              setCampaign(event.currentTarget.checked);
              cursors[1]([]);
            }}
          />
          {t("withdraw.campaign")}
        </label>
        <Loaded from={preview}>{(data) => <Messages preview={data} />}</Loaded>
      </Card>
      {preview.data && (
        <Card title={t("withdraw.copies")} text={t("withdraw.copies_text")}>
          <PagedTable
            paging={paging}
            empty={t("withdraw.no_copies")}
            columns={[
              [t("common.recipient"), (copy) => copy.address],
              [t("withdraw.where"), placeOf],
            ]}
          />
        </Card>
      )}
      {/* The form keeps its input while another preview loads. */}
      <div hidden={!preview.data}>
        <Card>
          <Form submit={t("withdraw.submit")} isDangerous run={withdraw}>
            <Input name="reason" label={t("holds.reason")} hint={t("withdraw.reason_hint")} maxLength={100} />
            {hasRole("admin") && <Checkbox name="spam" label={t("withdraw.spam")} />}
          </Form>
        </Card>
      </div>
    </Page>
  );
}

const askToUndo = ({ id }: Withdrawal) =>
  ask({
    title: t("withdraw.undo_title"),
    text: t("withdraw.undo_text"),
    submit: t("withdraw.undo"),
    fields: hasRole("admin") && <Checkbox name="good" label={t("withdraw.good")} />,
    run: (values) => api.post("/withdrawals/{id}/undo", { id, good: values.flag("good") || undefined }),
  });

const askToDelete = ({ id }: Withdrawal) =>
  ask({
    title: t("withdraw.delete_title"),
    text: t("withdraw.delete_text"),
    submit: t("withdraw.delete"),
    isDangerous: true,
    run: () => api.delete("/withdrawals/{id}", { id }),
  });

function Progress({ withdrawal: { accounts_done: done = 0, accounts: total, trouble } }: { withdrawal: Withdrawal }) {
  useRefreshEvery(1);
  return (
    <>
      <label class="field">
        {t("withdraw.progress", { done, total })}
        <progress value={done} max={total} />
      </label>
      <Warnings list={trouble ? [trouble] : []} title={t("withdraw.delayed")} />
    </>
  );
}

function Summary({ withdrawal }: { withdrawal: Withdrawal }) {
  const { state, copies, queued, messages, expires, kept_for_hold: held } = withdrawal;
  const hasCopies = state === "withdrawn" || held !== undefined;
  return (
    <Card>
      {withdrawal.accounts_done !== undefined && <Progress withdrawal={withdrawal} />}
      {held !== undefined && <Notice tone="warning">{t("withdraw.kept_for_hold")}</Notice>}
      <Facts
        facts={[
          [t("common.state"), <StateBadge key="" state={state} />],
          [t("common.subject"), <Subject key="" text={withdrawal.subject} />],
          [t("common.from"), withdrawal.sender],
          [t("common.mails"), messages > 1 && formatNumber(messages)],
          [t("withdraw.copies"), state !== "withdrawing" && t("withdraw.counts", { copies, queued })],
          [
            t("common.time"),
            <Lines key="" first={formatTime(withdrawal.time)} second={t("holds.by", { name: withdrawal.actor })} />,
          ],
          [t("holds.reason"), withdrawal.reason],
          [t("withdraw.expires"), expires && formatTime(expires)],
        ]}
      />
      <div class="actions">
        {(hasCopies || state === "withdrawing") && (
          <button onClick={() => askToUndo(withdrawal)}>{t("withdraw.undo")}</button>
        )}
        {hasCopies && (
          <button class="danger" onClick={() => askToDelete(withdrawal)}>
            {t("withdraw.delete")}
          </button>
        )}
      </div>
    </Card>
  );
}

function KeptCopies({ id }: { id: string }) {
  const cursors = useState<string[]>([]);
  const page = useGet("/withdrawals/{id}/copies", { id, after: cursors[0].at(-1) });
  return (
    <Card title={t("withdraw.kept")} text={t("withdraw.kept_text")}>
      <PagedTable
        paging={pagingOf(page, page.data?.folders, cursors)}
        empty={t("withdraw.none_kept")}
        columns={[
          [
            t("common.recipient"),
            (row) => (
              <>
                {row.address} {row.is_of_removed_account && <Badge tone="plain" text={t("hold.removed_account")} />}
              </>
            ),
          ],
          [t("common.folder"), (row) => folderName(row.folder)],
          [t("withdraw.copies"), (row) => formatNumber(row.copies), "number"],
        ]}
      />
    </Card>
  );
}

function OneWithdrawalPage({ id }: { id: string }) {
  const shown = useGet("/withdrawals/{id}", { id });
  const hasCopies = shown.data?.state === "withdrawn" || shown.data?.kept_for_hold !== undefined;
  return (
    <Page title={t("withdraw.one")} subtitle={id}>
      <Loaded from={shown}>{(withdrawal) => <Summary withdrawal={withdrawal} />}</Loaded>
      {hasCopies && <KeptCopies id={id} />}
    </Page>
  );
}

export const WithdrawalPage = ({ subject }: { subject: string }) =>
  subject.startsWith(PREVIEW) ? (
    <PreviewPage mailId={subject.slice(PREVIEW.length)} />
  ) : (
    <OneWithdrawalPage id={subject} />
  );

export const WithdrawalsPage = () => (
  <Page
    title={t("page.withdrawals")}
    text={t("withdraw.list_text")}
    actions={<button onClick={() => goTo("#/trace")}>{t("withdraw.find")}</button>}
  >
    <Card>
      <PagedTable
        paging={usePaging("/withdrawals", "withdrawals", {})}
        empty={t("withdraw.empty")}
        columns={[
          [
            t("common.mail"),
            (one) => (
              <Lines
                first={
                  <a href={withdrawalPlace(one.id)}>
                    <Subject text={one.subject} />
                  </a>
                }
                second={one.sender}
              />
            ),
          ],
          [t("common.state"), (one) => <StateBadge state={one.state} />],
          [
            t("common.time"),
            (one) => <Lines first={formatTime(one.time)} second={t("holds.by", { name: one.actor })} />,
          ],
          [t("withdraw.copies"), (one) => formatNumber(one.copies + one.queued), "number"],
        ]}
      />
    </Card>
  </Page>
);
