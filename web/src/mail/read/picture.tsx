// A picture that is a part of a message. It is fetched when it comes into sight.
import { useEffect, useRef, useState } from "preact/hooks";
import { t } from "../../core/texts";
import type { BodyPart } from "../jmap/types";
import { fetchImagePart, urlOf } from "./downloads";
import { useLifetime } from "./lifetime";
import { showViewer } from "./on_demand";
import type { Opened } from "./opened";
import { fileName } from "./parts";

export function Picture({ part, ...opened }: Opened & { part: BodyPart }) {
  const accountId = opened.account.id;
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
  if (hasFailed) return null;
  return (
    <button
      ref={button}
      class="read-picture"
      aria-label={t("read.enlarge", { name })}
      disabled={!url}
      onClick={() => showViewer(opened, part)}
    >
      {url && <img src={url} alt="" onError={() => setFailed(true)} />}
    </button>
  );
}
