// A message that is attached to another. Nobody has verified its header, so its sender is never trusted with images.
import { useLoading } from "../../core/loading";
import { t } from "../../core/texts";
import { call, JmapError } from "../jmap/client";
import type { BodyPart, Id } from "../jmap/types";
import type { MailAccount } from "../store/account";
import { BODY_ARGUMENTS } from "../store/bodies";
import { Content } from "./content";
import { HeaderFacts, subjectOf } from "./header";
import { useLifetime } from "./lifetime";
import { Note } from "./note";
import type { Opened } from "./opened";
import { fileName } from "./parts";

declare module "../jmap/types" {
  interface Methods {
    "Email/parse": [{ accountId: Id; blobIds: Id[] } & BodyArguments, { parsed: Record<Id, Email & EmailBody> | null }];
  }
}

/** Its id is that of its blob, and it is in no folder. */
async function parse(account: MailAccount, blobId: Id, signal: AbortSignal): Promise<Opened> {
  const values = { ...BODY_ARGUMENTS, accountId: account.id, blobIds: [blobId] };
  const parsed = (await call("Email/parse", values, signal)).parsed?.[blobId];
  if (!parsed) throw new JmapError("notFound");
  const message = { ...parsed, id: blobId, mailboxIds: {}, keywords: {}, receivedAt: "" };
  return { account, email: message, body: message };
}

export function AttachedMessage({ account, part }: { account: MailAccount; part: BodyPart }) {
  const signal = useLifetime();
  const { data, error } = useLoading(part.blobId ?? "", () => parse(account, part.blobId ?? "", signal));
  const name = fileName(part);
  return (
    <div class="read-attached" role="group" aria-label={t("read.attached.title")}>
      <header>
        <p class="read-kind">{t("read.attached.title")}</p>
        <h3 dir="auto">{data ? subjectOf(data.email.subject) : name}</h3>
      </header>
      {data ? (
        <>
          <HeaderFacts {...data} />
          <Content {...data} />
        </>
      ) : error === undefined ? (
        <p class="muted loading">{t("common.loading")}</p>
      ) : (
        <Note icon="warning" text={t("read.attached.unreadable")} />
      )}
    </div>
  );
}
