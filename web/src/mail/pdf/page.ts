// Draws a PDF file in pdf.html. That page has no origin and no network, so all that it needs comes through a port.
import { getDocument, GlobalWorkerOptions, type PDFDocumentProxy, TextLayer } from "pdfjs-dist/legacy/build/pdf.mjs";
import { type FromFrame, type ToFrame, VIEWER_KEYS } from "./messages";

/** The build defines it: the source of PDF.js's worker, which parses the file. */
declare const PARSER: string;

/** Phones refuse much larger canvases. */
const PAGE_PIXELS_MAX = 8_000_000;
/** Each costs an element. */
const PAGES_MAX = 5000;

let port: MessagePort | undefined;
let sight: IntersectionObserver | undefined;
const tell = (message: FromFrame) => port?.postMessage(message);

const data = new Map<string, Promise<Record<string, string>>>();
const receivers = new Map<string, (files: Record<string, string>) => void>();

class BinaryDataFactory {
  async fetch({ kind, filename }: { kind: string; filename: string }): Promise<Uint8Array> {
    if (!data.has(kind)) {
      data.set(kind, new Promise((resolve) => receivers.set(kind, resolve)));
      tell({ wants: kind });
    }
    const file = (await data.get(kind))?.[filename];
    if (!file) throw new Error(`There is no ${filename}.`);
    return Uint8Array.from(atob(file), (one) => one.charCodeAt(0));
  }
}

const scales = new ResizeObserver((entries) => {
  for (const { target, contentRect } of entries) {
    const { style, dataset } = target as HTMLElement;
    style.setProperty("--total-scale-factor", String(contentRect.width / Number(dataset.width)));
  }
});

/** The text lies unseen over the picture, where it can be selected, searched and read aloud. */
async function draw(pdf: PDFDocumentProxy, sheet: HTMLElement): Promise<void> {
  const [canvas, container] = [document.createElement("canvas"), document.createElement("div")];
  sheet.replaceChildren(canvas, container);
  const page = await pdf.getPage(Number(sheet.dataset.number));
  const natural = page.getViewport({ scale: 1 });
  const wanted = (sheet.clientWidth * Math.max(devicePixelRatio, 2)) / natural.width;
  const viewport = page.getViewport({
    scale: Math.min(wanted, Math.sqrt(PAGE_PIXELS_MAX / (natural.width * natural.height))),
  });
  sheet.style.aspectRatio = `${natural.width} / ${natural.height}`;
  sheet.dataset.width = String(natural.width / natural.userUnit);
  if (!canvas.isConnected) return;
  scales.observe(sheet);
  Object.assign(canvas, { width: viewport.width, height: viewport.height });
  await page.render({ canvas, viewport }).promise;
  await new TextLayer({ textContentSource: page.streamTextContent(), container, viewport: natural }).render();
  page.cleanup();
}

async function show(bytes: ArrayBuffer): Promise<void> {
  const parser = new Worker(URL.createObjectURL(new Blob([PARSER], { type: "text/javascript" })));
  parser.onerror = () => tell({ state: "failed" });
  GlobalWorkerOptions.workerPort = parser;
  const pdf = await getDocument({ data: bytes, BinaryDataFactory, useWorkerFetch: false, verbosity: 0 }).promise;
  const { width, height } = (await pdf.getPage(1)).getViewport({ scale: 1 });
  // Only the pages near the screen hold memory.
  const onSight = (entries: IntersectionObserverEntry[]) => {
    for (const { target, isIntersecting } of entries) {
      if (isIntersecting) draw(pdf, target as HTMLElement).catch(() => target.replaceChildren("⚠"));
      else target.replaceChildren();
    }
  };
  sight = new IntersectionObserver(onSight, { root: document, rootMargin: "50%" });
  for (let number = 1; number <= Math.min(pdf.numPages, PAGES_MAX); number++) {
    const sheet = document.body.appendChild(document.createElement("section"));
    Object.assign(sheet.dataset, { number, count: pdf.numPages });
    sheet.style.aspectRatio = `${width} / ${height}`;
    sight.observe(sheet);
  }
}

/** The middle of the screen keeps its place in the file, and its pages are drawn anew. */
function zoom(isZoomed: boolean): void {
  const root = document.documentElement;
  const share = scrollY && (scrollY + innerHeight / 2) / root.scrollHeight;
  document.body.classList.toggle("zoomed", isZoomed);
  scrollTo(0, share * root.scrollHeight - innerHeight / 2);
  sight?.disconnect();
  for (const sheet of document.querySelectorAll("section")) sight?.observe(sheet);
}

function receive({ data: message }: MessageEvent<ToFrame>): void {
  if ("kind" in message) return receivers.get(message.kind)?.(message.files);
  if ("isZoomed" in message) return zoom(message.isZoomed);
  show(message.pdf).then(
    () => tell({ state: "shown" }),
    (error: Error) => tell({ state: error.name === "PasswordException" ? "locked" : "failed" }),
  );
}

addEventListener("message", ({ source, ports }) => {
  if (source !== parent || port || !ports[0]) return;
  port = ports[0];
  port.onmessage = receive;
});
addEventListener("keydown", ({ key }) => VIEWER_KEYS.includes(key) && tell({ key }));
