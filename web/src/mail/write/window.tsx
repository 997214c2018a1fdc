// The window of one draft. Minimised, or while it is being sent, it is only a bar.
import type { RefObject } from "preact";
import { useEffect, useLayoutEffect, useMemo, useState } from "preact/hooks";
import { useStore } from "../../core/store";
import { t } from "../../core/texts";
import { ask } from "../../ui/dialog";
import { isOffline } from "../jmap/client";
import { askForTime } from "../list/snooze";
import { ToolButton } from "../ui/icons";
import { isComposing } from "../ui/shortcuts";
import { FailureText, notifyFailure } from "../ui/toasts";
import { isValidAddress } from "./addresses";
import { Attachments } from "./attachments";
import { formatChange } from "./beginnings";
import { type Draft, Refusal } from "./draft";
import { DraftFiles } from "./draft_files";
import { isSafe } from "./draft_record";
import { isStorageBroken } from "./draft_storage";
import { BODY, Body, Head } from "./fields";
import { identities } from "./identities";
import { recipientsOf } from "./message";
import { frontDraft, openSuccessor } from "./open_drafts";
import { ChosenMarks, Options } from "./options";
import { usePlacement } from "./placement";
import { undoSeconds } from "./preferences";
import { askBeforeSending } from "./questions";
import { chooseFiles, pastedFiles } from "./rich_text";

function statusOf({ record, isUnsaved, failure }: Draft, isWaiting: boolean, isKept: boolean): string {
  if (record.intent === "send") return t(isWaiting ? "write.sending_waits" : "write.sending");
  if (isWaiting || (failure && isUnsaved)) return t(isKept ? "write.kept_here" : "write.not_kept");
  if (isUnsaved || record.intent !== "edit") return t("write.saving");
  return record.emailId ? t("write.saved") : "";
}

function RefusalText({ error }: { error: unknown }) {
  const { invalidRecipients, maxRecipients } =
    error instanceof Refusal ? error.reason : ({} as Partial<Refusal["reason"]>);
  if (invalidRecipients) return <>{t("write.refused_recipients", { addresses: invalidRecipients.join(", ") })}</>;
  if (maxRecipients !== undefined) return <>{t("write.too_many_recipients", { count: maxRecipients })}</>;
  return <FailureText error={error} />;
}

/** Why it makes no sense to send it. */
function obstacleOf({ content }: Draft, files: DraftFiles): string | undefined {
  const recipients = recipientsOf(content);
  const invalid = recipients.find(({ email }) => !isValidAddress(email));
  if (invalid) return t("write.invalid", { address: invalid.email });
  return recipients.length === 0 ? t("write.no_recipient") : files.excess();
}

/** Into the first field that is empty, and afterwards back to where it was. */
function useFocus(draft: Draft, isFront: boolean, element: RefObject<HTMLElement>, slot?: HTMLElement) {
  useLayoutEffect(() => {
    if (!isFront) return;
    const [before, window] = [document.activeElement as HTMLElement | null, element.current];
    const { content } = draft;
    const first =
      recipientsOf({ ...content, bcc: [] }).length === 0 ? "[name=to]" : content.subject ? BODY : "[name=subject]";
    if (slot) window?.scrollIntoView({ block: "nearest" });
    window?.querySelector<HTMLElement>(first)?.focus();
    return () => {
      if (document.activeElement === document.body || window?.contains(document.activeElement))
        before?.focus({ preventScroll: true });
    };
  }, [draft, isFront, element, slot]);
}

function useDropping(take: (files: File[]) => void) {
  const [isOver, setOver] = useState(false);
  const handle = (event: DragEvent) => {
    const { dataTransfer, type, target } = event;
    // An image that is dragged within the text is a file too.
    const isInner = dataTransfer?.types.includes("text/html") && (target as Element).closest(".write-editor");
    if (!dataTransfer?.types.includes("Files") || isInner) return;
    event.preventDefault();
    event.stopPropagation();
    setOver(type === "dragover");
    if (type === "drop") take([...dataTransfer.files]);
  };
  return { isOver, handlers: { onDragOverCapture: handle, onDropCapture: handle, onDragLeave: () => setOver(false) } };
}

function OutdatedNotice({ draft }: { draft: Draft }) {
  const open = () => void openSuccessor(draft).catch((error: unknown) => notifyFailure(t("write.failed.open"), error));
  return (
    <p class="notice warning" role="alert">
      <span>{t("write.outdated")}</span>
      <button type="button" onClick={open}>
        {t("write.open_successor")}
      </button>
    </p>
  );
}

interface TitleProps {
  draft: Draft;
  isFront: boolean;
  status: string;
  bringToFront: () => void;
}

function Title({ draft, isFront, status, bringToFront }: TitleProps) {
  const title = draft.content.subject.trim() || t("write.new");
  const isEditing = draft.record.intent === "edit";
  const toggle = isFront ? () => frontDraft.set(undefined) : bringToFront;
  const stop = () => draft.stopSending();
  return (
    <div class="toolbar write-title">
      <button type="button" class="name" disabled={!isEditing} aria-expanded={isFront} onClick={toggle}>
        <bdi>{title}</bdi>
        {!isFront && (
          <span class={draft.failure ? "danger" : "muted"}>
            {draft.failure ? t(`write.failed.${draft.failure.of}`) : status}
          </span>
        )}
      </button>
      {draft.canStopSending && <ToolButton icon="edit" label={t("write.stop_sending")} onClick={stop} />}
      {isFront && <ToolButton icon="down" label={t("write.minimise")} onClick={toggle} />}
      {!isFront && isEditing && (
        <ToolButton icon="edit" class="resume" label={t("write.resume")} hasText onClick={toggle} />
      )}
      {isEditing && <ToolButton icon="close" label={t("write.close")} onClick={() => draft.close()} />}
    </div>
  );
}

/** The pressed button, if the focus would leave a field of recipients for it. */
function buttonAfterRecipients({ target }: MouseEvent): HTMLElement | null {
  const field = document.activeElement?.closest(".write-recipients");
  const button = (target as Element).closest("button");
  return field && !field.contains(button) ? button : null;
}

/** Such a field may change its height without the focus. It keeps it until the click, or the button would move away. */
const steadyButtons = {
  onMouseDown: (event: MouseEvent) => void (buttonAfterRecipients(event) && event.preventDefault()),
  onClickCapture: (event: MouseEvent) => buttonAfterRecipients(event)?.focus(),
};

export function DraftWindow({ draft, isFront }: { draft: Draft; isFront: boolean }) {
  const [, setSeen] = useState(0);
  useLayoutEffect(() => draft.changes.listen(() => setSeen(draft.changes.value)), [draft]);
  // A step may also wait for the folders, which the store is fetching.
  const isWaiting = (useStore(isOffline) && !isSafe(draft.record)) || draft.isWaiting;
  const status = statusOf(draft, isWaiting, !useStore(isStorageBroken));
  const [complaint, setComplaint] = useState<string>();
  const [bodyVersion, setBodyVersion] = useState(0);
  const files = useMemo(() => new DraftFiles(draft, setComplaint), [draft]);
  useEffect(() => () => files.release(), [files]);
  const { home, element, slot, bringToFront } = usePlacement(draft);
  useFocus(draft, isFront, element, slot);
  const { content, failure, record } = draft;

  const attach = (chosen: File[]) => {
    setComplaint(undefined);
    for (const file of chosen) files.attach(file, file.name);
  };
  const { isOver, handlers } = useDropping(attach);
  const chooseAttachments = () => chooseFiles("", attach);
  const whenReady = (proceed: () => void) => {
    const obstacle = obstacleOf(draft, files);
    setComplaint(obstacle);
    if (!obstacle) askBeforeSending(draft.content, proceed, chooseAttachments);
  };
  const send = () => whenReady(() => draft.send(undoSeconds()));
  const schedule = () =>
    whenReady(() => askForTime(t("write.later"), t("write.schedule"), (time) => draft.send(0, time.getTime())));
  const reloadBody = () => setBodyVersion((version) => version + 1);
  const switchFormat = () => {
    const run = () => {
      const senders = identities.byAccount.value[draft.record.accountId]?.data;
      const sender = senders?.find(({ id }) => id === draft.content.identityId);
      draft.edit(formatChange(draft.content, sender));
      return Promise.resolve(reloadBody());
    };
    if (!content.isRich || !/<(b|i|u|img|table|span|h\d)[ >]/.test(content.body)) return void run();
    ask({ title: t("write.to_plain"), text: t("write.to_plain_text"), submit: t("common.continue"), run });
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.defaultPrevented || isComposing(event) || !isFront) return;
    if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) send();
    else if (event.key === "Escape") draft.close();
    else return;
    event.preventDefault();
  };
  const onPaste = (event: ClipboardEvent) => {
    if (pastedFiles(event).length === 0) return;
    event.preventDefault();
    attach(pastedFiles(event));
  };

  const isLeaving = (record.intent === "close" || record.intent === "discard") && !isWaiting && !draft.uploads.current;
  return (
    <div ref={home} class="write-home">
      <div
        {...steadyButtons}
        ref={element}
        class={`write-window ${isFront ? "front" : ""}`}
        role={isFront ? "dialog" : "group"}
        aria-label={content.subject.trim() || t("write.new")}
        hidden={isLeaving}
        tabIndex={-1}
        {...{ onKeyDown, onPaste }}
        {...(isFront && handlers)}
      >
        <Title draft={draft} isFront={isFront} status={status} bringToFront={bringToFront} />
        <div class="write-form" hidden={!isFront}>
          <Head draft={draft} onBodyChange={reloadBody} />
          <ChosenMarks draft={draft} />
          <Body key={bodyVersion} draft={draft} files={files} />
          <Attachments draft={draft} />
          {draft.isOutdated && <OutdatedNotice draft={draft} />}
          {draft.hasConflict && !draft.isOutdated && (
            <p class="notice warning" role="alert">
              {t("write.conflict")}
            </p>
          )}
          {(complaint || failure) && (
            <p class="notice bad" role="alert">
              <span>
                {complaint ??
                  (failure && (
                    <>
                      {t(`write.failed.${failure.of}`)} <RefusalText error={failure.error} />
                    </>
                  ))}
              </span>
            </p>
          )}
          <div class="toolbar write-foot">
            <button type="button" class="primary" onClick={send}>
              {t("write.send")}
            </button>
            <ToolButton icon="clock" label={t("write.later")} onClick={schedule} />
            <ToolButton icon="attachment" label={t("write.attach")} hasText onClick={chooseAttachments} />
            <ToolButton icon="format" label={t("write.rich")} aria-pressed={content.isRich} onClick={switchFormat} />
            <Options draft={draft} />
            <span class="status muted small">{isFront && status}</span>
            <ToolButton icon="trash" label={t("write.discard")} onClick={() => draft.discard()} />
          </div>
        </div>
        {isOver && <p class="write-drop">{t("write.drop")}</p>}
      </div>
    </div>
  );
}
