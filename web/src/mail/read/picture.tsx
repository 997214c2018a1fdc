// A picture that is a part of a message. It is fetched when it comes into sight.
import { useEffect, useRef, useState } from "preact/hooks";
import { t } from "../../core/texts";
import { showDialog } from "../../ui/dialog";
import type { BodyPart, Id } from "../jmap/types";
import { fetchImagePart, urlOf } from "./downloads";
import { useLifetime } from "./lifetime";
import { fileName, fileUrl } from "./parts";

export function Picture({ accountId, part }: { accountId: Id; part: BodyPart }) {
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
