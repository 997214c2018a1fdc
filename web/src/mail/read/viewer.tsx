// Shows the files of a message one after the other, on the whole screen.
import { useState } from "preact/hooks";
import { useLoading } from "../../core/loading";
import { t } from "../../core/texts";
import { closeDialog, openDialog } from "../../ui/dialog";
import type { BodyPart, Id } from "../jmap/types";
import { MailIcon, ToolButton } from "../ui/icons";
import { asImage, fetchPart, fetchText, urlOf } from "./downloads";
import { formatFileSize, viewOf } from "./file_kinds";
import { useLifetime } from "./lifetime";
import type { Opened } from "./opened";
import { fileName, filesOf, fileUrl, isMessage } from "./parts";
import { PdfFrame } from "./pdf_frame";

/** Here, so that it is loaded only with the viewer. */
const STYLE = `
dialog:has(.read-viewer) { width: 100%; height: 100%; max-height: none; margin: 0; padding: 0; border: none; border-radius: 0 }
dialog:has(.read-viewer) h2 { display: none }
.read-viewer { position: absolute; inset: 0; display: grid; grid-template: auto minmax(0, 1fr) / minmax(0, 1fr); outline: none }
.read-viewer > .toolbar { flex-wrap: wrap; padding: .4rem .5rem; border-bottom: 1px solid var(--line) }
.read-viewer > .toolbar > p { flex: 1; min-width: 0; padding-inline: .6rem; overflow-wrap: anywhere }
.read-viewer > .toolbar > span { display: flex; align-items: center; gap: .15rem; white-space: nowrap }
.read-view { display: grid; grid-template: 100% / 100%; overflow: auto; background: #3b414b; color: #fff; outline-offset: -2px }
.read-view > * { grid-area: 1 / 1; margin: auto }
.read-view > p { padding: 2rem; text-align: center }
.read-view > iframe { width: 100%; height: 100%; border: none }
.read-view > img { max-width: 100%; max-height: 100%; background: #fff }
.read-view.zoomed { display: flex }
.read-view.zoomed > img { flex: none; min-width: 100%; max-width: none; max-height: none }
.read-view > pre { width: min(100%, 60rem); min-height: 100%; height: max-content; max-height: none; margin-block: 0; padding: 1.25rem;
  border-radius: 0; background: var(--card); color: var(--text); font: .9rem/1.5 ui-monospace, monospace; white-space: pre-wrap;
  overflow-wrap: anywhere; unicode-bidi: plaintext }
@media (max-width: 48rem) {
  .read-viewer > .toolbar > span { order: 1; width: 100% }
  .read-viewer > .toolbar > span > a { margin-left: auto }
}`;

interface ViewProps {
  accountId: Id;
  part: BodyPart;
  isZoomed: boolean;
  onKey: (key: string) => void;
}

function View({ accountId, part, ...rest }: ViewProps) {
  const view = viewOf(part);
  const signal = useLifetime();
  const [isBroken, setBroken] = useState(false);
  const { data, error } = useLoading(view, async () => {
    if (view === "text") return fetchText(accountId, part, signal);
    const file = await fetchPart(accountId, part.blobId, signal);
    return view === "pdf" ? file : urlOf(asImage(file, part.type), signal);
  });
  if (!view) return <p>{t("read.viewer.none")}</p>;
  if (isBroken || error !== undefined) return <p>{t("read.viewer.failed")}</p>;
  if (data === undefined) return <p class="loading">{t("common.loading")}</p>;
  if (typeof data !== "string") return <PdfFrame file={data} name={fileName(part)} {...rest} />;
  return view === "text" ? <pre>{data}</pre> : <img src={data} alt={fileName(part)} onError={() => setBroken(true)} />;
}

function Viewer({ accountId, files, first }: { accountId: Id; files: BodyPart[]; first: BodyPart }) {
  const [part, setPart] = useState(first);
  const [isZoomed, setZoomed] = useState(false);
  const at = files.findIndex(({ partId }) => partId === part.partId);
  const step = (by: number) => {
    setPart(files.at((at + by) % files.length) ?? part);
    setZoomed(false);
    // The focus may be in what goes away.
    if (!document.activeElement?.closest(".read-viewer > .toolbar > span > .step"))
      document.querySelector<HTMLElement>(".read-view")?.focus();
  };
  const onKey = (key: string) => {
    if (key === "Escape") closeDialog();
    // The arrows scroll what is enlarged.
    else if (!document.querySelector(".read-view.zoomed") && /^Arrow(Left|Right)$/.test(key))
      step(key === "ArrowLeft" ? -1 : 1);
  };
  const name = fileName(part);
  const view = viewOf(part);
  return (
    <div class="read-viewer" onKeyDown={({ key }) => onKey(key)}>
      <style>{STYLE}</style>
      <div class="toolbar">
        <p role="status">
          <strong dir="auto">{name}</strong> <span class="muted small">{formatFileSize(part.size)}</span>
        </p>
        <span>
          {files.length > 1 && (
            <>
              <ToolButton icon="left" class="step" label={t("read.viewer.previous")} onClick={() => step(-1)} />
              {t("read.viewer.place", { number: at + 1, count: files.length })}
              <ToolButton icon="right" class="step" label={t("read.viewer.next")} onClick={() => step(1)} />
            </>
          )}
          <ToolButton
            icon="zoom"
            label={t("read.viewer.zoom")}
            disabled={!view || view === "text"}
            aria-pressed={isZoomed}
            onClick={() => setZoomed(!isZoomed)}
          />
          <a class="button tool" href={fileUrl(accountId, part.blobId, name)} download={name}>
            <MailIcon name="download" />
            <span>{t("read.download")}</span>
          </a>
        </span>
        <ToolButton icon="close" label={t("common.close")} onClick={closeDialog} />
      </div>
      <div class={`read-view ${isZoomed ? "zoomed" : ""}`} tabIndex={0} autofocus>
        <View key={part.partId} {...{ accountId, part, isZoomed, onKey }} />
      </div>
    </div>
  );
}

export const showViewer = ({ account, body }: Opened, part: BodyPart) =>
  openDialog(
    t("preview.attachments"),
    <Viewer
      accountId={account.id}
      files={filesOf(body).filter((one) => one.partId === part.partId || !isMessage(one))}
      first={part}
    />,
  );
