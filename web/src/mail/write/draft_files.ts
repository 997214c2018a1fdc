// The files of one composer: its attachments, and the images in its text, which are sent as parts with a Content-ID.
import { t } from "../../core/texts";
import { jmapSession } from "../jmap/client";
import { formatFileSize } from "../read/file_kinds";
import { asImage, fetchImagePart, urlOf } from "../read/downloads";
import { cidOf, heldIn, hold, imageReference, isEmbeddedImage, isSafeImageType } from "../read/references";
import type { Draft } from "./draft";
import { attachmentBytesMax, cidOfAttachment, usedAttachments } from "./message";
import type { ImageStore } from "./rich_text";
import type { Attachment } from "./types";

/** The server's mail.size_max. */
const messageBytesMax = () => Number(jmapSession.value?.capabilities["urn:ietf:params:jmap:core"]?.maxSizeUpload);

/** Of all composers, so that an image can be copied from one into another. */
const shownFiles = new Map<string, Blob>();

function fileOfDataUrl(url: string): Blob | undefined {
  const [, type, base64 = ""] = /^data:([^;]*);base64,(.*)/is.exec(url) ?? [];
  try {
    return new Blob([Uint8Array.from(atob(decodeURIComponent(base64)), (byte) => byte.charCodeAt(0))], { type });
  } catch {
    return undefined;
  }
}

export class DraftFiles implements ImageStore {
  private readonly urls = new Map<string, string>();
  private readonly shownFor = new AbortController();

  constructor(
    private readonly draft: Draft,
    private readonly complain: (text: string) => void,
  ) {}

  /** What is wrong if the attachments had this many bytes more. */
  excess(moreBytes = 0): string | undefined {
    const { content } = this.draft;
    const bytes = usedAttachments(content).reduce((sum, { size }) => sum + size, moreBytes);
    const limit = attachmentBytesMax(content, messageBytesMax());
    return bytes > limit
      ? t("write.size_limit", { limit: formatFileSize(limit), size: formatFileSize(bytes) })
      : undefined;
  }

  attach(file: Blob, name: string, isInline = false): Attachment | undefined {
    const excess = this.excess(file.size);
    if (excess) return void this.complain(`${t("write.not_attached", { name })} ${excess}`);
    const type = /^(?!multipart)[\w.+-]+\/[\w.+-]+$/.test(file.type) ? file.type : "application/octet-stream";
    const attachment = {
      key: crypto.randomUUID(),
      name: name.replace(/\p{Cc}/gu, " "),
      type,
      size: file.size,
      isInline,
    };
    this.draft.attach(attachment, file);
    return attachment;
  }

  add(file: File): Promise<string | undefined> {
    const attachment = this.attach(file, file.name, isSafeImageType(file.type));
    return Promise.resolve(attachment?.isInline ? this.shown(attachment) : undefined);
  }

  urlOf(reference: string): string | undefined {
    if (shownFiles.has(reference)) return reference;
    const attachment = this.draft.content.attachments.find((one) => cidOfAttachment(one) === cidOf(reference));
    return attachment && this.shown(attachment);
  }

  adopt(fragment: DocumentFragment): void {
    for (const image of fragment.querySelectorAll("img")) {
      if ([...this.urls.values()].includes(image.src)) continue;
      const file = isEmbeddedImage(image.src) ? fileOfDataUrl(image.src) : shownFiles.get(image.src);
      if (!file) continue;
      const attachment = this.attach(file, file.type.replace("/", "."), true);
      if (attachment) image.src = this.shown(attachment) ?? "";
      else image.remove();
    }
  }

  /** The editor's HTML as a draft keeps it. */
  withoutUrls(html: string): string {
    for (const attachment of this.draft.content.attachments) {
      const url = this.urls.get(attachment.key);
      if (url) html = html.replaceAll(url, hold(`cid:${cidOfAttachment(attachment)}`));
    }
    return html;
  }

  /** Fetches the images that only the server has. One that fails stays a placeholder, and is still sent. */
  async fetchImages(): Promise<void> {
    const { content, files, record } = this.draft;
    const wanted = heldIn(content.body).map(cidOf);
    const missing = content.attachments.filter((one) => wanted.includes(cidOfAttachment(one)) && !files.has(one.key));
    const fetchOne = async ({ key, type, blobId, origin }: Attachment) => {
      const place = blobId ? { accountId: record.accountId, blobId } : origin;
      if (place)
        files.set(key, await fetchImagePart(place.accountId, { blobId: place.blobId, type }, this.shownFor.signal));
    };
    await Promise.allSettled(missing.map(fetchOne));
  }

  showImages(root: HTMLElement): void {
    for (const image of root.querySelectorAll("img")) {
      const url = this.urlOf(imageReference(image.src) ?? "");
      if (url) image.src = url;
    }
  }

  release(): void {
    this.shownFor.abort();
    for (const url of this.urls.values()) shownFiles.delete(url);
  }

  private shown({ key, type }: Attachment): string | undefined {
    const file = this.draft.files.get(key);
    if (this.urls.has(key) || !file || this.shownFor.signal.aborted) return this.urls.get(key);
    const image = asImage(file, type);
    const url = urlOf(image, this.shownFor.signal);
    this.urls.set(key, url);
    shownFiles.set(url, image);
    return url;
  }
}
