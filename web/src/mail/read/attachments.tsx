// The files of a message. They are only saved, but for messages and for pictures of types that can run nothing.
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { formatBytes } from "../../core/format";
import { t } from "../../core/texts";
import { showDialog } from "../../ui/dialog";
import type { BodyPart, Id } from "../jmap/types";
import type { MailAccount } from "../store/account";
import { MailIcon } from "../ui/icons";
import { useLifetime } from "./content";
import { fetchImagePart, urlOf } from "./downloads";
import { AttachedMessage } from "./on_demand";
import type { Opened } from "./opened";
import { fileName, filesOf, fileUrl, isMessage } from "./parts";
import { isSafeImageType } from "./references";

const PREVIEW_BYTES_MAX = 12 << 20;
const PREVIEWS_MAX = 24;

function Picture({ accountId, part }: { accountId: Id; part: BodyPart }) {
  const [url, setUrl] = useState<string>();
  const [hasFailed, setFailed] = useState(false);
  const button = useRef<HTMLButtonElement>(null);
  const signal = useLifetime();
  useEffect(() => {
    const observer = new IntersectionObserver((entries) => {
      if (!entries.some(({ isIntersecting }) => isIntersecting)) return;
      observer.disconnect();
      fetchImagePart(accountId, part, signal)
        .then((blob) => setUrl(urlOf(blob, signal)))
        .catch(() => setFailed(true));
    });
    if (button.current) observer.observe(button.current);
    return () => observer.disconnect();
  }, [accountId, part, signal]);
  const name = fileName(part);
  const enlarge = () =>
    showDialog(
      name,
      <img class="read-enlarged" src={url} alt={name} />,
      <a class="button" href={fileUrl(accountId, part.blobId, name)} download={name}>
        {t("read.download")}
      </a>,
    );
  if (hasFailed) return null;
  return (
    <button
      ref={button}
      class="read-picture"
      aria-label={t("read.enlarge", { name })}
      disabled={!url}
      onClick={enlarge}
    >
      {url && <img src={url} alt="" onError={() => setFailed(true)} />}
    </button>
  );
}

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
  const pictures = files
    .filter(({ type, size }) => isSafeImageType(type) && size <= PREVIEW_BYTES_MAX)
    .slice(0, PREVIEWS_MAX);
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
