export type DeliveryState = "delivered" | "accepted" | "passed_on" | "sending" | "delayed" | "failed";

/** The server's reply for a list, whose members it keeps private, and for a mail of which it has no history. */
const OWN_REPLY = "250 2.0.0 Queued";

/** Of a DeliveryStatus (docs/reference/jmap.md). */
export function deliveryState({ delivered, smtpReply }: { delivered: string; smtpReply: string }): DeliveryState {
  if (delivered === "yes") return "delivered";
  if (delivered === "no") return "failed";
  if (delivered === "queued") return smtpReply.startsWith("4") ? "delayed" : "sending";
  return smtpReply === OWN_REPLY ? "passed_on" : "accepted";
}
