// The page of mail that waits: for its time, or for its user to release it.
import { useEffect } from "preact/hooks";
import { formatTime } from "../../core/format";
import { useLoading } from "../../core/loading";
import { t } from "../../core/texts";
import { ActionButton } from "../../ui/action";
import { Badge, Card, Page } from "../../ui/layout";
import { call } from "../jmap/client";
import type { Email, Id } from "../jmap/types";
import { askForTime } from "../list/snooze";
import { linkTo } from "../place";
import { allAccounts, ownAccount } from "../store/accounts";
import { withoutBidiControls } from "../ui/people";
import { FailureText, notify, notifyFailure } from "../ui/toasts";
import { draftContent } from "./beginnings";
import { JmapDraftServer } from "./draft_server";
import { fitsEnvelope } from "./message";
import { openComposer, openServerDraft } from "./open_drafts";
import { undoSeconds } from "./preferences";
import { cancelSubmission, holdReasonOf, releaseSubmission, submissions } from "./submissions";
import { useWaiting, type Waiting } from "./waiting";

type Copy = Pick<Email, "subject" | "threadId" | "mailboxIds">;

/** Whether another client has signed or encrypted it. */
async function isSealed(accountId: Id, emailId: Id): Promise<boolean> {
  const { list } = await call("Email/get", { accountId, ids: [emailId], properties: ["header:Content-Type"] });
  return /^\s*(multipart\/(signed|encrypted)|application\/(x-)?pkcs7-mime)/i.test(
    list[0]?.["header:Content-Type"] ?? "",
  );
}

/**
 * A submission's time cannot change, and neither can the Date field of its Email. So both are made anew. A sealed mail
 * keeps its bytes and its Date, because the composer cannot seal it again.
 */
async function sendAgain({ account, submission }: Waiting, at?: Date): Promise<void> {
  const { emailId } = submission;
  const [content, keepsBytes] = await Promise.all([draftContent(account.id, emailId), isSealed(account.id, emailId)]);
  const fits = fitsEnvelope(content, submission.envelope);
  await cancelSubmission(account, submission.id);
  if (keepsBytes && fits) {
    const server = new JmapDraftServer(account.id);
    const sending = { since: Date.now(), at: at?.getTime(), undoSeconds: 0, emailId };
    await server.submit(content, sending, (await server.submissions()).state);
    return submissions.refresh(account.id);
  }
  const draft = openComposer(account.id, content, emailId);
  if (fits) draft.send(at ? 0 : undoSeconds(), at?.getTime());
  else notify({ text: t("write.canceled") });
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
    await openServerDraft(account.id, emailId).catch((error: unknown) => notifyFailure(t("write.failed.open"), error));
  };
  const remove = async () => {
    await cancelSubmission(account, id, "trash");
    notify({ text: t("write.canceled_deleted") });
  };
  const changeTime = () =>
    askForTime(t("write.change_time"), t("write.schedule"), (time) => void attempt(() => sendAgain(waiting, time))());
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
            <ActionButton run={attempt(() => sendAgain(waiting))}>{t("write.send_now")}</ActionButton>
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
