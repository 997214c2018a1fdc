// Uploads the attachments of one draft. That runs beside its saves, so a large file does not hold up the text.
import { isTransient } from "../jmap/client";
import type { Id } from "../jmap/types";
import type { Attachment } from "./types";

interface UploadsOwner {
  /** Those that the server lacks. */
  wanted: () => Attachment[];
  /** Makes one attempt. */
  upload: (attachment: Attachment, onProgress: (share: number) => void, signal: AbortSignal) => Promise<Id>;
  pause: (error: unknown, attempt: number) => Promise<void>;
  onStored: (key: string, blobId: Id) => void;
  onChange: () => void;
}

export class Uploads {
  /** Why each has failed, by its key. It is not tried again until it is reset. */
  readonly errors = new Map<string, unknown>();
  /** There is one at a time. */
  current?: { key: string; share: number; abort: AbortController };

  constructor(private readonly owner: UploadsOwner) {}

  wake(): void {
    if (!this.current) void this.run();
  }

  /** Ends its upload, and forgets its error. */
  reset(key: string): void {
    if (this.current?.key === key) this.current.abort.abort();
    this.errors.delete(key);
  }

  private async run(): Promise<void> {
    const { owner } = this;
    const next = () => owner.wanted().find(({ key }) => !this.errors.has(key));
    for (let attempt = 0, attachment = next(); attachment; attachment = next()) {
      const current = (this.current = { key: attachment.key, share: 0, abort: new AbortController() });
      const onProgress = (share: number) => {
        current.share = share;
        owner.onChange();
      };
      try {
        owner.onStored(current.key, await owner.upload(attachment, onProgress, current.abort.signal));
        attempt = 0;
      } catch (error) {
        if (current.abort.signal.aborted) continue;
        if (isTransient(error)) await owner.pause(error, attempt++);
        else this.errors.set(current.key, error);
        owner.onChange();
      }
    }
    this.current = undefined;
  }
}
