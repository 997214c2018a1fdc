// The recipients of a forward must not learn who got a blind copy, or whom the forwarder knows or has blocked.
import { binaryOf, fromBinary } from "../files/binary";

/** Whether the text of a verdict names a reason that comes from its reader's lists, contacts or reports. */
export const isPersonalVerdict = (text: string) =>
  /\b(correspondent|good_sender|bad_sender|name_of_correspondent|reported|trusted_relay)/.test(text);

const isPrivate = (field: string) =>
  /^(bcc|resent-bcc|x-envelope-to)[ \t]*:/i.test(field) ||
  (/^(x-posthorn-verdict|x-posthorn-warning|x-spam-status):/i.test(field) && isPersonalVerdict(field));

/** Returns the message without Bcc, Resent-Bcc, X-Envelope-To and a personal verdict. All other bytes stay. */
export async function withoutBlindCopies(message: Blob): Promise<Blob> {
  const text = await binaryOf(message);
  const headerEnd = /\n(?=\r?\n)/.exec(text)?.index ?? text.length;
  const fields = text.slice(0, headerEnd + 1).split(/(?<=\n)(?![ \t])/);
  const kept = fields.filter((field) => !isPrivate(field));
  return new Blob([fromBinary(kept.join("")), message.slice(headerEnd + 1)]);
}
