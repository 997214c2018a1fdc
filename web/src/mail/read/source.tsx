// A message as it has arrived.
import { formatBytes } from "../../core/format";
import { useLoading } from "../../core/loading";
import { t } from "../../core/texts";
import { showDialog } from "../../ui/dialog";
import { FailureText } from "../ui/toasts";
import { useLifetime } from "./lifetime";
import { fetchPart } from "./downloads";
import { fileStemOf } from "./header";
import type { Opened } from "./opened";
import { fileUrl } from "./parts";

const SHOWN_BYTES_MAX = 256 << 10;

function Source({ account, body }: Opened) {
  const signal = useLifetime();
  const { data, error } = useLoading(body.blobId, async () =>
    (await fetchPart(account.id, body.blobId, signal)).slice(0, SHOWN_BYTES_MAX).text(),
  );
  return (
    <>
      <pre class="read-source" tabIndex={0}>
        {error === undefined ? (data ?? t("common.loading")) : <FailureText error={error} />}
      </pre>
      {body.size > SHOWN_BYTES_MAX && (
        <p class="muted small">
          {t("read.source.cut", { shown: formatBytes(SHOWN_BYTES_MAX), size: formatBytes(body.size) })}
        </p>
      )}
    </>
  );
}

export function showSource(opened: Opened): void {
  const name = `${fileStemOf(opened.email)}.eml`;
  showDialog(
    t("read.source.title"),
    <Source {...opened} />,
    <a class="button" href={fileUrl(opened.account.id, opened.body.blobId, name)} download={name}>
      {t("read.download")}
    </a>,
  );
}
