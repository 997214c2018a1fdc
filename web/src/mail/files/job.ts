// What an import or an export has done so far.
import { Store } from "../../core/store";
import type { FileProblem } from "./sources";

/** Only so many are named. All are counted. */
const NAMED_MAX = 200;
const DRAW_MILLISECONDS = 250;

export interface Omission {
  /** The file or the message. */
  name: string;
  reason: FileProblem | "missing" | Error;
}

export class Job {
  /** When it has last told of its progress. */
  readonly changes = new Store(0);
  private readonly abort = new AbortController();
  readonly signal = this.abort.signal;
  /** From 0 to 1. */
  share = 0;
  doneCount = 0;
  /** The messages that the folder had already. */
  presentCount = 0;
  /** Those that their mail program had deleted. */
  deletedCount = 0;
  omittedCount = 0;
  readonly omissions: Omission[] = [];
  readonly savedFiles: string[] = [];
  end?: "finished" | "canceled" | "failed";
  error?: unknown;

  omit(name: string, reason: Omission["reason"]): void {
    if (this.omittedCount++ < NAMED_MAX) this.omissions.push({ name, reason });
  }

  advance(share: number): void {
    this.share = share;
    const now = performance.now();
    if (this.end || now - this.changes.value >= DRAW_MILLISECONDS)
      this.changes.set(Math.max(now, this.changes.value + 1));
  }

  readonly cancel = () => this.abort.abort();

  async run(work: () => Promise<void>): Promise<void> {
    try {
      await work();
      this.end = "finished";
    } catch (error) {
      this.end = this.signal.aborted ? "canceled" : "failed";
      this.error = error;
    }
    this.advance(1);
  }
}
