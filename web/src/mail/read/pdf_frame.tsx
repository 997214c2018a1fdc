// A PDF file, in a frame that has no origin (docs/design/webmail.md). The browser's own viewer refuses such a frame.
import { useEffect, useRef, useState } from "preact/hooks";
import { t } from "../../core/texts";
import { DATA_KINDS, type FromFrame, type ToFrame, VIEWER_KEYS } from "../pdf/messages";

/** A frame that has an error page instead of ours never answers. */
const ANSWER_MILLISECONDS_MAX = 60_000;

interface Props {
  file: Blob;
  name: string;
  isZoomed: boolean;
  onKey: (key: string) => void;
}

export function PdfFrame({ file, name, isZoomed, onKey }: Props) {
  const [state, setState] = useState<string>();
  const [{ port1: port, port2: framesPort }] = useState(() => new MessageChannel());
  const isConnected = useRef(false);
  useEffect(() => {
    const tell = (message: ToFrame) => port.postMessage(message);
    const supply = async (kind: string) =>
      tell({ kind, files: (await (await fetch(`pdf-${kind}.json`)).json()) as Record<string, string> });
    const unsupplied = new Set(DATA_KINDS);
    port.onmessage = ({ data }: MessageEvent<FromFrame>) => {
      if ("state" in data) setState(data.state);
      else if ("key" in data) void (VIEWER_KEYS.includes(data.key) && onKey(data.key));
      else if (unsupplied.delete(data.wants)) supply(data.wants).catch(() => setState("failed"));
    };
    void file.arrayBuffer().then((pdf) => tell({ pdf }));
    const timer = setTimeout(() => setState((now) => now ?? "failed"), ANSWER_MILLISECONDS_MAX);
    return () => {
      clearTimeout(timer);
      port.close();
    };
    // eslint-disable-next-line react-hooks/exhaustive-deps -- Each file has a frame of its own.
  }, []);
  useEffect(() => port.postMessage({ isZoomed } satisfies ToFrame), [port, isZoomed]);
  const connect = ({ currentTarget }: { currentTarget: HTMLIFrameElement }) => {
    if (!isConnected.current) currentTarget.contentWindow?.postMessage(null, "*", [framesPort]);
    isConnected.current = true;
  };
  if (state && state !== "shown") return <p>{t(state === "locked" ? "read.viewer.locked" : "read.viewer.failed")}</p>;
  return (
    <>
      {/* Never with "allow-same-origin", since it runs scripts. */}
      <iframe sandbox="allow-scripts" src="pdf.html" title={name} onLoad={connect} />
      {!state && <p class="loading">{t("common.loading")}</p>}
    </>
  );
}
