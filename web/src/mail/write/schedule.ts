// When a submission leaves, as the parameters of its envelope (RFC 4865).
import type { Patch } from "../jmap/types";
import type { Sending } from "./draft_record";
import type { EmailSubmission } from "./types";

export type Timing = Pick<Sending, "at" | "undoSeconds">;

export function holdOf({ at, undoSeconds }: Timing): Record<string, string> | null {
  if (at) return { HOLDUNTIL: new Date(at).toISOString().replace(/\.\d+/, "") };
  return undoSeconds > 0 ? { HOLDFOR: String(undoSeconds) } : null;
}

/** Keeps the other parameters, which another program may have given and the server does not let change. */
export function timingPatch({ envelope }: Pick<EmailSubmission, "envelope">, timing: Timing): Patch {
  const given = Object.entries(envelope?.mailFrom.parameters ?? {});
  const others = given.filter(([name]) => !/^hold(for|until)$/i.test(name));
  return { "envelope/mailFrom/parameters": { ...Object.fromEntries(others), ...holdOf(timing) } };
}
