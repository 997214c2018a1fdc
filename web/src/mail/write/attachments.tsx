// The attachments of a draft, with the progress of their uploads.
import { t } from "../../core/texts";
import { downloadUrl } from "../jmap/client";
import { formatFileSize, splitName } from "../read/file_kinds";
import { MailIcon, ToolButton } from "../ui/icons";
import { withoutBidiControls } from "../ui/people";
import { FailureText } from "../ui/toasts";
import type { Draft } from "./draft";
import { usedAttachments } from "./message";
import type { Attachment } from "./types";

function Item({ draft, attachment }: { draft: Draft; attachment: Attachment }) {
  const { key, blobId, size, type, isInline } = attachment;
  const name = withoutBidiControls(attachment.name);
  const { current, errors } = draft.uploads;
  const hasFailed = errors.has(key);
  const share = current?.key === key ? current.share : 0;
  const [start, end] = splitName(name);
  const label = (
    <>
      <span>{start}</span>
      {end}
    </>
  );
  return (
    <li class={hasFailed ? "bad" : ""}>
      <MailIcon name={hasFailed ? "warning" : isInline ? "image" : "attachment"} />
      {blobId ? (
        <a href={downloadUrl(draft.record.accountId, blobId, name, type)} download={name} title={name}>
          {label}
        </a>
      ) : (
        <bdi title={name}>{label}</bdi>
      )}
      <span class="muted small">{hasFailed ? <FailureText error={errors.get(key)} /> : formatFileSize(size)}</span>
      {!blobId && !hasFailed && <progress aria-label={t("write.uploading", { name })} value={share} />}
      {hasFailed && <ToolButton icon="retry" label={t("common.retry")} onClick={() => draft.retryUpload(key)} />}
      <ToolButton icon="close" label={t("write.remove", { name })} onClick={() => draft.detach(key)} />
    </li>
  );
}

/** An image in the text is listed only until it is uploaded. */
export function Attachments({ draft }: { draft: Draft }) {
  const listed = usedAttachments(draft.content).filter(({ isInline, blobId }) => !isInline || !blobId);
  if (listed.length === 0) return null;
  return (
    <ul class="write-attachments" aria-label={t("write.attachments")}>
      {listed.map((attachment) => (
        <Item key={attachment.key} draft={draft} attachment={attachment} />
      ))}
    </ul>
  );
}
