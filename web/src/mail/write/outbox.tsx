// The page of mail that waits: for its time, or for its user to release it.
import { useEffect } from "preact/hooks";
import { formatTime } from "../../core/format";
import { useLoading } from "../../core/loading";
import { t } from "../../core/texts";
import { ActionButton } from "../../ui/action";
import { Badge, Card, Page } from "../../ui/layout";
import { call } from "../jmap/client";
import { allAccounts, ownAccount } from "../store/accounts";
import { withoutBidiControls } from "../ui/people";
import { FailureText, notify, notifyFailure } from "../ui/toasts";
import { openServerDraft } from "./open_drafts";
import { cancelSubmission, holdReasonOf, releaseSubmission, submissions } from "./submissions";
import { useWaiting, type Waiting } from "./waiting";

function Row({ account, submission, subject, hasEmail }: Waiting & { subject: string; hasEmail: boolean }) {
  const { id, emailId, envelope, sendAt } = submission;
  const reason = holdReasonOf(submission);
  const attempt = (work: () => Promise<unknown>) => () =>
    work().then(
      () => undefined,
      (error: unknown) => notifyFailure(t("mail.failed"), error),
    );
  const cancel = async () => {
    await cancelSubmission(account, id);
    notify({ text: t(hasEmail ? "write.canceled" : "write.canceled_only") });
  };
  const edit = async () => {
    await cancelSubmission(account, id);
    await openServerDraft(account.id, emailId).catch((error: unknown) => notifyFailure(t("write.failed.open"), error));
  };
  const release = async () => {
    await releaseSubmission(account, id);
    notify({ text: t("write.released") });
  };
  const recipients = envelope?.rcptTo.map(({ email }) => email).join(", ") ?? "";
  return (
    <li>
      <div>
        <strong dir="auto">{withoutBidiControls(subject)}</strong>
        <p class="muted recipients">{t("write.to_whom", { addresses: recipients })}</p>
        <p>
          <Badge tone={reason ? "warning" : "plain"} text={reason ? t("write.held") : formatTime(sendAt)} />{" "}
          {reason && (
            <span class="small" lang="en">
              {reason}.
            </span>
          )}
        </p>
        {reason && <p class="muted small">{t("write.held_due", { time: formatTime(sendAt) })}</p>}
      </div>
      <div class="actions">
        {reason && (
          <ActionButton kind="primary" run={attempt(release)}>
            {t("write.release")}
          </ActionButton>
        )}
        {hasEmail && <ActionButton run={attempt(edit)}>{t("common.edit")}</ActionButton>}
        <ActionButton run={attempt(cancel)}>{t("write.cancel_sending")}</ActionButton>
      </div>
    </li>
  );
}

async function subjectsOf(waiting: Waiting[]): Promise<Map<string, string>> {
  const lists = [...new Set(waiting.map(({ account }) => account))].map(async (account) => {
    const ids = waiting.filter((one) => one.account === account).map(({ submission }) => submission.emailId);
    const { list } = await call("Email/get", { accountId: account.id, ids, properties: ["subject"] });
    return list.map(({ id, subject }) => [account.id + id, subject || t("common.no_subject")] as const);
  });
  return new Map((await Promise.all(lists)).flat());
}

export function Outbox() {
  useEffect(() => allAccounts().forEach(({ id }) => submissions.want(id)), []);
  const waiting = useWaiting();
  const own = submissions.byAccount.value[ownAccount().id];
  const subjects = useLoading(waiting.map(({ submission }) => submission.id).join(), () => subjectsOf(waiting));
  const error = own?.error ?? subjects.error;
  const rows = waiting.map((one) => {
    const subject = subjects.data?.get(one.account.id + one.submission.emailId);
    const missing = subjects.data ? t("write.copy_deleted") : "…";
    return <Row key={one.submission.id} {...one} subject={subject ?? missing} hasEmail={subject !== undefined} />;
  });
  return (
    <Page title={t("write.outbox")} text={t("write.outbox_text")}>
      {error !== undefined && (
        <p class="notice bad" role="alert">
          <FailureText error={error} />
        </p>
      )}
      <Card>
        {rows.length > 0 ? (
          <ul class="write-rows">{rows}</ul>
        ) : (
          <p class={own ? "empty" : "empty loading"}>{t(own ? "write.outbox_empty" : "common.loading")}</p>
        )}
      </Card>
    </Page>
  );
}
