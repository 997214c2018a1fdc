// The files of a message. They are only saved, but for messages and for pictures of types that can run nothing.
import { useMemo, useState } from "preact/hooks";
import { formatBytes } from "../../core/format";
import { t } from "../../core/texts";
import type { BodyPart, Id } from "../jmap/types";
import type { MailAccount } from "../store/account";
import { MailIcon } from "../ui/icons";
import { AttachedMessage } from "./on_demand";
import type { Opened } from "./opened";
import { fileName, filesOf, fileUrl, isMessage, picturesAmong, piecesOf } from "./parts";
import { Picture } from "./picture";

function NameAndSize({ part }: { part: BodyPart }) {
  // A long name is cut in its middle, since its end tells what kind of file it is.
  const [, start, end] = /^(.*?)(\.\w{1,8})?$/s.exec(fileName(part)) ?? [];
  return (
    <>
      <span class="read-cut">{start}</span>
      <span>{end}</span>
      <span class="muted">{formatBytes(part.size)}</span>
    </>
  );
}

function File({ accountId, part }: { accountId: Id; part: BodyPart }) {
  const name = fileName(part);
  return (
    <a class="read-file" href={fileUrl(accountId, part.blobId, name)} download={name} title={name}>
      <MailIcon name="download" />
      <NameAndSize part={part} />
    </a>
  );
}

function MessageFile({ account, part }: { account: MailAccount; part: BodyPart }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <button class="read-file" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        <MailIcon name="mail" />
        <NameAndSize part={part} />
        <MailIcon name={isOpen ? "up" : "down"} />
      </button>
      {isOpen && <AttachedMessage {...{ account, part }} />}
    </>
  );
}

export function Attachments({ account, body }: Opened) {
  const files = useMemo(() => filesOf(body), [body]);
  const placed = useMemo(() => piecesOf(body).map(({ key }) => key), [body]);
  const pictures = picturesAmong(files.filter(({ partId }) => !placed.includes(partId ?? "")));
  if (files.length === 0) return null;
  return (
    <ul class="read-files" aria-label={t("preview.attachments")}>
      {[...new Set([...pictures, ...files.filter((part) => !isMessage(part)), ...files])].map((part) => (
        <li key={part.partId}>
          {pictures.includes(part) && <Picture accountId={account.id} part={part} />}
          {isMessage(part) ? <MessageFile {...{ account, part }} /> : <File accountId={account.id} part={part} />}
        </li>
      ))}
    </ul>
  );
}
