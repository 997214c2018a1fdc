// The text of a message, with the question about its remote images.
import { useEffect, useMemo, useState } from "preact/hooks";
import { useLoading } from "../../core/loading";
import { useStore } from "../../core/store";
import { t } from "../../core/texts";
import { nameOf } from "../ui/people";
import { allowedEmails, allowOnce, allowSender, isSenderAllowed, senderChanges, trustableSender } from "./consent";
import { Frame } from "./frame";
import { HtmlContent } from "./html_content";
import { Note } from "./note";
import type { Opened } from "./opened";
import { isAnswer, textsOf } from "./parts";
import { TextPart } from "./text_part";

/** Undefined until it is known. */
export function useSenderConsent(sender: string | undefined): boolean | undefined {
  const changes = useStore(senderChanges);
  const { data } = useLoading(sender && `${changes} ${sender}`, () => isSenderAllowed(sender));
  return sender === undefined ? false : data;
}

/** Ends when the component goes. */
export function useLifetime(): AbortSignal {
  const [ending] = useState(() => new AbortController());
  useEffect(() => () => ending.abort(), [ending]);
  return ending.signal;
}

export function Content({ account, email, body }: Opened) {
  const texts = useMemo(
    () => textsOf(body).map((text) => ({ ...text, html: text.isHtml ? new HtmlContent(text.value) : undefined })),
    [body],
  );
  const sender = trustableSender(account, email, body);
  const isForSender = useSenderConsent(sender);
  const mayLoadRemote = useStore(allowedEmails).has(email.id) || isForSender;
  const [failed, setFailed] = useState({ count: 0, attempt: 0 });
  const signal = useLifetime();
  useEffect(() => {
    const loads = texts.flatMap(({ html }) => html?.loadImages(account.id, body, !!mayLoadRemote, signal) ?? []);
    void Promise.all(loads).then((counts) => {
      const count = counts.reduce((sum, one) => sum + one, 0);
      if (count > 0) setFailed((before) => ({ ...before, count }));
    });
  }, [account, body, texts, mayLoadRemote, signal, failed.attempt]);
  const foldsQuotes = isAnswer(email, body);
  const title = t("read.frame_title", { name: email.from?.[0] ? nameOf(email.from[0]) : t("read.no_sender") });
  return (
    <>
      {mayLoadRemote === false && texts.some(({ html }) => html?.hasRemoteImages) && (
        <Note icon="image" text={t("read.images.blocked")}>
          <button onClick={() => allowOnce(email.id)}>{t("read.images.once")}</button>
          {sender && <button onClick={() => void allowSender(sender, true)}>{t("read.images.always")}</button>}
        </Note>
      )}
      {failed.count > 0 && (
        <Note icon="image" text={t("read.images.failed", { count: failed.count })}>
          <button onClick={() => setFailed({ count: 0, attempt: failed.attempt + 1 })}>{t("common.retry")}</button>
        </Note>
      )}
      {texts.map(({ key, html, value, contentType }) =>
        html ? (
          <Frame key={key} content={html} title={title} foldsQuotes={foldsQuotes} />
        ) : (
          <TextPart key={key} text={value} contentType={contentType} foldsQuotes={foldsQuotes} />
        ),
      )}
      {texts.length === 0 && body.attachments.length + body.htmlBody.length <= 1 && !email.hasAttachment && (
        <p class="muted">{t("read.no_text")}</p>
      )}
      {texts.some(({ isTruncated }) => isTruncated) && <Note icon="document" text={t("read.truncated")} />}
    </>
  );
}
