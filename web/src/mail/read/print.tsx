// Prints messages from a frame like the one that shows them, since a frame in a page is cut through its lines of text.
import { render } from "preact";
import { t } from "../../core/texts";
import { JmapError } from "../jmap/client";
import type { Email } from "../jmap/types";
import type { MailAccount } from "../store/account";
import { notifyFailure } from "../ui/toasts";
import { asChosen } from "./alternative";
import { mayLoadRemoteImages } from "./consent";
import { addStyle, emptyPageIn, newFrame } from "./empty_frame";
import { formatFileSize } from "./file_kinds";
import { HeaderFacts, subjectOf } from "./header";
import { HtmlContent } from "./html_content";
import type { Opened } from "./opened";
import { fitToPaper, PAPER_STYLE } from "./paper_layout";
import { asText, fileName, filesOf, piecesOf } from "./parts";
import { TextPart } from "./text_part";

const PAGE_STYLE = `
body { margin: 0; font: 11pt/1.4 system-ui, sans-serif; overflow-wrap: break-word }
h1 { font-size: 15pt }
dl { margin: 14pt 0 10pt; padding-top: 8pt; border-top: 1px solid #888; font-size: 9.5pt; break-inside: avoid; break-after: avoid }
dl > div { display: grid; grid-template-columns: 7em 1fr }
dt { color: #555 }
dd { margin: 0 }
.html { display: flow-root; position: relative; overflow: visible clip }
.read-text p { margin: .6em 0; white-space: pre-wrap; unicode-bidi: plaintext }
.read-fixed { font: 9pt/1.4 monospace }
blockquote { margin: 0; padding-left: .8em; border-left: 2px solid #aaa }`;
const IMAGES_MILLISECONDS_MAX = 8000;

/** The last frame stays until the next, because not every browser tells when it has printed. */
let ending: AbortController | undefined;

function openPage(signal: AbortSignal): Promise<Document> {
  const frame = Object.assign(newFrame("allow-modals"), { className: "read-print", inert: true, ariaHidden: "true" });
  signal.addEventListener("abort", () => frame.remove());
  return new Promise((resolve, reject) => {
    frame.onload = () => {
      const page = emptyPageIn(frame);
      if (page) resolve(page);
      else reject(new JmapError("network"));
    };
    document.body.append(frame);
  });
}

async function addMessage(page: Document, opened: Opened, signal: AbortSignal): Promise<void> {
  const { account, body } = opened;
  const add = (parent: Element) => parent.appendChild(page.createElement("div"));
  const files = filesOf(body).map((part) => `${fileName(part)} (${formatFileSize(part.size)})`);
  render(<HeaderFacts {...opened} more={[[t("preview.attachments"), files.join(", ")]]} />, add(page.body));
  const contents = piecesOf(body)
    .map(asText)
    .flatMap(({ isHtml, value, contentType, isTruncated }) => {
      const holder = add(page.body);
      if (isTruncated) add(page.body).textContent = t("read.truncated");
      if (!isHtml) render(<TextPart text={value} contentType={contentType} />, holder);
      if (!isHtml) return [];
      // The style sheet of one message must reach neither the headers nor the others.
      const content = new HtmlContent(value);
      const root = add(holder).attachShadow({ mode: "open" });
      holder.className = "html";
      addStyle(root, PAPER_STYLE);
      content.body.dir ||= "auto";
      root.append(content.style, content.body);
      return [content];
    });
  const mayLoadRemote = mayLoadRemoteImages(opened);
  await Promise.all(contents.map((content) => content.loadImages(account.id, body, mayLoadRemote, signal)));
  await Promise.allSettled(
    contents.flatMap((one) => [...one.body.querySelectorAll("img")].map((image) => image.decode())),
  );
}

async function printPage(account: MailAccount, emails: Email[], signal: AbortSignal): Promise<void> {
  const [page] = await Promise.all([openPage(signal), account.bodies.load(emails.map(({ id }) => id))]);
  page.title = subjectOf(emails[0]?.subject);
  addStyle(page.head, PAGE_STYLE);
  page.body.append(Object.assign(page.createElement("h1"), { textContent: page.title }));
  const added = emails.map(async (email) => {
    const body = account.bodies.get(email.id);
    if (!body) throw new JmapError("notFound");
    await addMessage(page, { account, email, body: asChosen(body) }, signal);
  });
  await Promise.race([Promise.all(added), new Promise((resolve) => setTimeout(resolve, IMAGES_MILLISECONDS_MAX))]);
  for (const host of page.querySelectorAll<HTMLElement>(".html > div")) {
    const body = host.shadowRoot?.querySelector("body");
    if (body) fitToPaper(host, body);
  }
  page.defaultView?.print();
}

export function printMessages(account: MailAccount, emails: Email[]): void {
  ending?.abort();
  ending = new AbortController();
  printPage(account, emails, ending.signal).catch((error: unknown) => notifyFailure(t("read.print_failed"), error));
}
