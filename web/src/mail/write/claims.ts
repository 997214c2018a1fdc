// The server also agrees to cancel what is canceled already. So two commands for one waiting mail would both go on, and
// could send it twice.
import type { Id } from "../jmap/types";

const claimed = new Set<Id>();

/** Runs `work`, unless other work for that submission is under way or has succeeded. Gives whether it has run. */
export async function claim(submissionId: Id, work: () => Promise<unknown>): Promise<boolean> {
  if (claimed.has(submissionId)) return false;
  claimed.add(submissionId);
  try {
    await work();
  } catch (error) {
    claimed.delete(submissionId);
    throw error;
  }
  return true;
}
