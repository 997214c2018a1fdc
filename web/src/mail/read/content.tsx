// The text and the files of a message, with the question about its remote images.
import { useEffect, useErrorBoundary, useMemo, useState } from "preact/hooks";
import { useLoading } from "../../core/loading";
import { useStore } from "../../core/store";
import { t } from "../../core/texts";
import type { BodyPart, Id } from "../jmap/types";
import { nameOf } from "../ui/people";
import { allowedEmails, allowOnce, allowSender, mayLoadRemoteImages, senderChanges, trustableSender } from "./consent";
import { fetchText } from "./downloads";
import { foldReviewFor } from "./fold_review";
import { Frame } from "./frame";
import { HtmlContent } from "./html_content";
import { useLifetime } from "./lifetime";
import { Note } from "./note";
import { Attachments, Picture, Previews } from "./on_demand";
import type { Opened } from "./opened";
import { encryptionOf, filesOf, isAnswer, picturesAmong, piecesOf, textFileOf } from "./parts";
import { TextPart } from "./text_part";

function TextFile({ accountId, part }: { accountId: Id; part: BodyPart }) {
  const signal = useLifetime();
  const { data } = useLoading(part.blobId ?? "", () => fetchText(accountId, part, signal));
  // If it fails, the file is still listed.
  return data ? <TextPart text={data} contentType="" /> : null;
}

function Texts({ hasFiles, ...opened }: Opened & { hasFiles: boolean }) {
  const { account, email, body } = opened;
  const pieces = useMemo(
    () =>
      piecesOf(body).map((one) =>
        "value" in one ? { ...one, html: one.isHtml ? new HtmlContent(one.value) : undefined } : one,
      ),
    [body],
  );
  const texts = useMemo(() => pieces.filter((piece) => "value" in piece), [pieces]);
  const encryption = useMemo(() => encryptionOf(body), [body]);
  const textFile = texts.length === 0 && textFileOf(body);
  useStore(senderChanges);
  useStore(allowedEmails);
  const sender = trustableSender(opened);
  const mayLoadRemote = mayLoadRemoteImages(opened);
  const [failedCount, setFailedCount] = useState(0);
  const [attempt, setAttempt] = useState(0);
  const signal = useLifetime();
  useEffect(() => {
    setFailedCount(0);
    const contents = texts.flatMap(({ html }) => html ?? []);
    void Promise.all(contents.map((one) => one.loadImages(account.id, body, mayLoadRemote, signal))).then(() =>
      setFailedCount(contents.reduce((sum, one) => sum + one.failedCount, 0)),
    );
  }, [account, body, texts, mayLoadRemote, signal, attempt]);
  // eslint-disable-next-line react-hooks/exhaustive-deps -- The rest of the Email does not matter, and changes.
  const reviewFold = useMemo(() => (isAnswer(email, body) ? foldReviewFor(opened) : undefined), [body]);
  const title = t("read.frame_title", { name: email.from?.[0] ? nameOf(email.from[0]) : t("read.no_sender") });
  return (
    <>
      {encryption && <Note icon="lock" text={t("read.encrypted", { kind: encryption })} />}
      {!mayLoadRemote && texts.some(({ html }) => html?.hasRemoteImages) && (
        <Note icon="image" text={t("read.images.blocked")}>
          <button onClick={() => allowOnce(email.id)}>{t("read.images.once")}</button>
          {sender && <button onClick={() => allowSender(sender, true)}>{t("read.images.always")}</button>}
        </Note>
      )}
      {failedCount > 0 && (
        <Note icon="image" text={t("read.images.failed", { count: failedCount })}>
          <button onClick={() => setAttempt(attempt + 1)}>{t("common.retry")}</button>
        </Note>
      )}
      {pieces.map((piece) =>
        "picture" in piece ? (
          <Picture key={piece.key} {...opened} part={piece.picture} />
        ) : piece.html ? (
          <Frame key={piece.key} content={piece.html} title={title} reviewFold={reviewFold} />
        ) : (
          <TextPart key={piece.key} text={piece.value} contentType={piece.contentType} reviewFold={reviewFold} />
        ),
      )}
      {textFile && <TextFile accountId={account.id} part={textFile} />}
      {texts.length === 0 && !hasFiles && <p class="muted">{t("read.no_text")}</p>}
      {texts.some(({ isTruncated }) => isTruncated) && <Note icon="document" text={t("read.truncated")} />}
    </>
  );
}

/** Whatever a stranger's message does to the code that shows it, the page around it stays usable. */
export function Content(opened: Opened) {
  const [error] = useErrorBoundary((cause) => console.error(cause)) as [unknown, unknown];
  const files = useMemo(() => filesOf(opened.body), [opened.body]);
  return (
    <>
      {files.length > 0 && <Attachments {...opened} />}
      {error === undefined ? (
        <Texts {...opened} hasFiles={files.length > 0} />
      ) : (
        <Note icon="warning" text={t("read.unreadable")} />
      )}
      {picturesAmong(files).length > 0 && <Previews {...opened} />}
    </>
  );
}
