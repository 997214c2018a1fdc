// The page of mail that waits: for its time, or for its user to release it.
import { useEffect } from "preact/hooks";
import { formatTime } from "../../core/format";
import { useLoading } from "../../core/loading";
import { t } from "../../core/texts";
import { ActionButton } from "../../ui/action";
import { Badge, Card, Page } from "../../ui/layout";
import { call } from "../jmap/client";
import type { Email } from "../jmap/types";
import { linkTo } from "../place";
import { allAccounts, ownAccount } from "../store/accounts";
import { withoutBidiControls } from "../ui/people";
import { FailureText, notify, notifyFailure } from "../ui/toasts";
import { openServerDraft, scheduledText, tellSending } from "./open_drafts";
import { undoSeconds } from "./preferences";
import type { Timing } from "./schedule";
import { askForSendTime } from "./send_time";
import { cancelSubmission, holdReasonOf, releaseSubmission, reschedule, submissions } from "./submissions";
import { useWaiting, type Waiting } from "./waiting";

type Copy = Pick<Email, "subject" | "threadId" | "mailboxIds">;

/** The mail itself is not touched, so no failure can lose it or send it twice. */
async function changeTiming({ account, submission }: Waiting, subject: string, timing: Timing): Promise<void> {
  const after = await reschedule(account, submission, timing);
  const restore = async () => {
    await reschedule(account, submission, { at: Date.parse(submission.sendAt), undoSeconds: 0 });
    notify({ text: scheduledText(submission.sendAt) });
  };
  tellSending(subject, after?.undoStatus === "final" ? { undoSeconds: 0 } : timing, restore);
}

function Subject({ account, submission, copy }: Waiting & { copy: Copy }) {
  const [accountId, [mailboxId]] = [account.isOwn ? undefined : account.id, Object.keys(copy.mailboxIds)];
  return (
    <a href={linkTo({ accountId, mailboxId, threadId: copy.threadId, emailId: submission.emailId })}>
      {withoutBidiControls(copy.subject || t("common.no_subject"))}
    </a>
  );
}

/** `missing` stands in for the subject of a mail without a copy. */
function Row({ copy, missing, ...waiting }: Waiting & { copy?: Copy; missing: string }) {
  const { account, submission } = waiting;
  const { id, emailId, envelope, sendAt } = submission;
  const reason = holdReasonOf(submission);
  const attempt = (work: () => Promise<unknown>) => () =>
    work().then(
      () => undefined,
      (error: unknown) => notifyFailure(t("mail.failed"), error),
    );
  const cancel = async () => {
    await cancelSubmission(account, id);
    notify({ text: t(copy ? "write.canceled" : "write.canceled_only") });
  };
  const edit = async () => {
    await cancelSubmission(account, id);
    await openServerDraft(account.id, emailId, Date.parse(sendAt)).catch((error: unknown) =>
      notifyFailure(`${t("write.canceled")} ${t("write.failed.open")}`, error),
    );
  };
  const remove = async () => {
    await cancelSubmission(account, id, "trash");
    notify({ text: t("write.canceled_deleted") });
  };
  const sendBy = (timing: Timing) => attempt(() => changeTiming(waiting, copy?.subject ?? "", timing))();
  const sendAtTime = (time: Date) => void sendBy({ at: time.getTime(), undoSeconds: 0 });
  const changeTime = () => askForSendTime(t("write.change_time"), account.id, Date.parse(sendAt), sendAtTime);
  const release = async () => {
    await releaseSubmission(account, id);
    notify({ text: t("write.released") });
  };
  const recipients = envelope?.rcptTo.map(({ email }) => email).join(", ") ?? "";
  return (
    <li>
      <div>
        <strong dir="auto">{copy ? <Subject {...waiting} copy={copy} /> : missing}</strong>
        <p class="muted recipients">{t("write.to_whom", { addresses: recipients })}</p>
        <p>
          <Badge tone={reason ? "warning" : "plain"} text={reason ? t("write.held") : formatTime(sendAt)} />{" "}
          {reason && (
            <span class="small" lang="en">
              {reason}.
            </span>
          )}
        </p>
        {reason && (
          <p class="muted small">
            {t("write.held_text")} {t("write.held_due", { time: formatTime(sendAt) })}
          </p>
        )}
      </div>
      <div class="actions">
        {reason && (
          <ActionButton kind="primary" run={attempt(release)}>
            {t("write.release")}
          </ActionButton>
        )}
        {copy && !reason && (
          <>
            <ActionButton run={() => sendBy({ undoSeconds: undoSeconds() })}>{t("write.send_now")}</ActionButton>
            <button type="button" onClick={changeTime}>
              {t("write.change_time")}
            </button>
          </>
        )}
        {copy && <ActionButton run={attempt(edit)}>{t("common.edit")}</ActionButton>}
        <ActionButton run={attempt(cancel)}>{t("write.cancel_sending")}</ActionButton>
        {copy && <ActionButton run={attempt(remove)}>{t("mail.delete")}</ActionButton>}
      </div>
    </li>
  );
}

async function copiesOf(waiting: Waiting[]): Promise<Map<string, Copy>> {
  const lists = [...new Set(waiting.map(({ account }) => account))].map(async (account) => {
    const ids = waiting.filter((one) => one.account === account).map(({ submission }) => submission.emailId);
    const { list } = await call("Email/get", {
      accountId: account.id,
      ids,
      properties: ["subject", "threadId", "mailboxIds"],
    });
    return list.map((copy) => [account.id + copy.id, copy] as const);
  });
  return new Map((await Promise.all(lists)).flat());
}

export function Outbox() {
  useEffect(() => allAccounts().forEach(({ id }) => submissions.want(id)), []);
  const waiting = useWaiting();
  const own = submissions.byAccount.value[ownAccount().id];
  const copies = useLoading(waiting.map(({ submission }) => submission.id).join(), () => copiesOf(waiting));
  const error = own?.error ?? copies.error;
  const rows = waiting.map((one) => {
    const copy = copies.data?.get(one.account.id + one.submission.emailId);
    const missing = copies.data ? t("write.copy_deleted") : "…";
    return <Row key={one.submission.id} {...one} copy={copy} missing={missing} />;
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
