// A sent copy names who got a blind copy, which the recipients of a forward must not learn.
import { binaryOf, fromBinary } from "../files/binary";

/** Returns the message without Bcc, Resent-Bcc and X-Envelope-To. All other bytes stay. */
export async function withoutBlindCopies(message: Blob): Promise<Blob> {
  const text = await binaryOf(message);
  const headerEnd = /\n(?=\r?\n)/.exec(text)?.index ?? text.length;
  const fields = text.slice(0, headerEnd + 1).split(/(?<=\n)(?![ \t])/);
  const kept = fields.filter((field) => !/^(bcc|resent-bcc|x-envelope-to)[ \t]*:/i.test(field));
  return new Blob([fromBinary(kept.join("")), message.slice(headerEnd + 1)]);
}
