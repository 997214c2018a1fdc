// The text of a message, with the question about its remote images.
import { useEffect, useErrorBoundary, useMemo, useState } from "preact/hooks";
import { useStore } from "../../core/store";
import { t } from "../../core/texts";
import { nameOf } from "../ui/people";
import { allowedEmails, allowOnce, allowSender, mayLoadRemoteImages, senderChanges, trustableSender } from "./consent";
import { Frame } from "./frame";
import { HtmlContent } from "./html_content";
import { Note } from "./note";
import type { Opened } from "./opened";
import { filesOf, isAnswer, textsOf } from "./parts";
import { TextPart } from "./text_part";

/** Ends when the component goes. */
export function useLifetime(): AbortSignal {
  const [ending] = useState(() => new AbortController());
  useEffect(() => () => ending.abort(), [ending]);
  return ending.signal;
}

function Texts(opened: Opened) {
  const { account, email, body } = opened;
  const texts = useMemo(
    () => textsOf(body).map((text) => ({ ...text, html: text.isHtml ? new HtmlContent(text.value) : undefined })),
    [body],
  );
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
  const foldsQuotes = isAnswer(email, body);
  const title = t("read.frame_title", { name: email.from?.[0] ? nameOf(email.from[0]) : t("read.no_sender") });
  return (
    <>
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
      {texts.map(({ key, html, value, contentType }) =>
        html ? (
          <Frame key={key} content={html} title={title} foldsQuotes={foldsQuotes} />
        ) : (
          <TextPart key={key} text={value} contentType={contentType} foldsQuotes={foldsQuotes} />
        ),
      )}
      {texts.length === 0 && filesOf(body).length === 0 && <p class="muted">{t("read.no_text")}</p>}
      {texts.some(({ isTruncated }) => isTruncated) && <Note icon="document" text={t("read.truncated")} />}
    </>
  );
}

/** Whatever a stranger's message does to the code that shows it, the page around it stays usable. */
export function Content(opened: Opened) {
  const [error] = useErrorBoundary((cause) => console.error(cause)) as [unknown, unknown];
  return error === undefined ? <Texts {...opened} /> : <Note icon="warning" text={t("read.unreadable")} />;
}
