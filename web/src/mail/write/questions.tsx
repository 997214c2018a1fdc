// What a user is asked before a mail goes out.
import { t } from "../../core/texts";
import { ask, closeDialog, showDialog } from "../../ui/dialog";
import { htmlToText } from "./conversion";
import { ownFragment, serialised } from "./html";
import { QUOTE_CLASS, SIGNATURE_CLASS } from "./quoting";
import { mentionOfAttachment } from "./reminder";
import type { Content } from "./types";

/** A picture among the user's own words counts as attached. The subject of an answer is somebody else's. */
function brokenPromiseOf({ subject, body, isRich, attachments, references, below }: Content): string | undefined {
  if (attachments.some(({ isInline }) => !isInline)) return undefined;
  const ownSubject = below || references.length > 0 ? "" : subject;
  if (!isRich) return mentionOfAttachment(`${ownSubject}\n${body}`);
  const own = ownFragment(body);
  for (const other of own.querySelectorAll(`.${SIGNATURE_CLASS}, blockquote`)) other.remove();
  if (own.querySelector(`img:not(.${QUOTE_CLASS} img)`)) return undefined;
  return mentionOfAttachment(`${ownSubject}\n${htmlToText(serialised(own))}`);
}

export function askBeforeSending(content: Content, proceed: () => void, attach: () => void): void {
  const checkSubject = () => {
    if (content.subject.trim()) return proceed();
    ask({ title: t("write.no_subject"), submit: t("common.continue"), run: () => Promise.resolve(proceed()) });
  };
  const word = brokenPromiseOf(content);
  if (!word) return checkSubject();
  const closeAnd = (run: () => void) => () => {
    closeDialog();
    run();
  };
  showDialog(
    t("write.no_attachment"),
    <p>{t("write.no_attachment_text", { word })}</p>,
    <>
      <button class="primary" onClick={closeAnd(attach)}>
        {t("write.attach")}
      </button>
      <button onClick={closeAnd(checkSubject)}>{t("write.send_anyway")}</button>
    </>,
  );
}
