// The files of a message: their list below its header, and the previews of its pictures below its text.
import { useMemo, useState } from "preact/hooks";
import { saveFile } from "../../core/download";
import { t } from "../../core/texts";
import { Zip } from "../../core/zip";
import type { BodyPart, Id } from "../jmap/types";
import { MailIcon } from "../ui/icons";
import { notifyFailure } from "../ui/toasts";
import { fetchPart } from "./downloads";
import { extensionOf, formatFileSize, hueOf, namesInArchive, splitName, viewOf } from "./file_kinds";
import { fileStemOf } from "./header";
import { AttachedMessage, showViewer } from "./on_demand";
import type { Opened } from "./opened";
import { fileName, filesOf, fileUrl, isMessage, picturesAmong, piecesOf } from "./parts";
import { Picture } from "./picture";

function Label({ part }: { part: BodyPart }) {
  // A long name is cut in its middle, since its end tells what kind of file it is.
  const [start, end] = splitName(fileName(part));
  const hue = hueOf(part);
  return (
    <>
      <i aria-hidden data-kind={extensionOf(part).slice(0, 4)} style={hue ? { "--tint": `0.15 ${hue}` } : {}} />
      <span>
        <span class="read-cut">{start}</span>
        {end}
      </span>
      <small class="muted">{formatFileSize(part.size)}</small>
    </>
  );
}

function File({ part, ...opened }: Opened & { part: BodyPart }) {
  const name = fileName(part);
  const link = { href: fileUrl(opened.account.id, part.blobId, name), download: name };
  const [isOpen, setOpen] = useState(false);
  if (!isMessage(part) && !viewOf(part))
    return (
      <a class="read-file" title={name} {...link}>
        <Label part={part} />
        <MailIcon name="download" />
      </a>
    );
  const action = isMessage(part)
    ? { "aria-expanded": isOpen, onClick: () => setOpen(!isOpen) }
    : { onClick: () => showViewer(opened, part) };
  const saving = t("read.files.download", { name });
  return (
    <>
      <button class="read-file" title={name} {...action}>
        <Label part={part} />
      </button>
      <a class="button tool" title={saving} aria-label={saving} {...link}>
        <MailIcon name="download" />
      </a>
      {isOpen && <AttachedMessage account={opened.account} part={part} />}
    </>
  );
}

async function archiveOf(accountId: Id, files: BodyPart[]): Promise<Blob> {
  const zip = new Zip();
  const names = namesInArchive(files.map(fileName));
  for (const [at, { blobId }] of files.entries())
    zip.add(names[at] ?? "", new Uint8Array(await (await fetchPart(accountId, blobId)).arrayBuffer()));
  return zip.finish();
}

function DownloadAll({ account, email, files }: Opened & { files: BodyPart[] }) {
  const [isBusy, setBusy] = useState(false);
  const save = () => {
    setBusy(true);
    archiveOf(account.id, files)
      .then((archive) => saveFile(`${fileStemOf(email)}.zip`, archive))
      .catch((error: unknown) => notifyFailure(t("read.files.failed"), error))
      .finally(() => setBusy(false));
  };
  return (
    <button class="read-link" aria-disabled={isBusy} onClick={() => isBusy || save()}>
      <MailIcon name={isBusy ? "clock" : "download"} /> {t("read.files.download_all")}
    </button>
  );
}

export function Attachments(opened: Opened) {
  const files = useMemo(() => filesOf(opened.body), [opened.body]);
  const size = formatFileSize(files.reduce((sum, part) => sum + part.size, 0));
  return (
    <div class="read-files">
      {files.length > 1 && (
        <p>
          {t("read.files.count", { count: files.length, size })}
          <DownloadAll {...opened} files={files} />
        </p>
      )}
      <ul aria-label={t("preview.attachments")}>
        {files.map((part) => (
          <li key={part.partId}>
            <File {...opened} part={part} />
          </li>
        ))}
      </ul>
    </div>
  );
}

export function Previews(opened: Opened) {
  const { body } = opened;
  const pictures = useMemo(() => {
    const placed = piecesOf(body).map(({ key }) => key);
    return picturesAmong(filesOf(body).filter(({ partId }) => !placed.includes(partId ?? "")));
  }, [body]);
  return (
    <div class="read-previews">
      {pictures.map((part) => (
        <Picture key={part.partId} {...opened} part={part} />
      ))}
    </div>
  );
}
