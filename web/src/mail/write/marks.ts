// The header fields by which a sender marks a message: its importance, and the wish for a read receipt.
import type { EmailAddress } from "../jmap/types";
import type { Content } from "./types";

const IMPORTANCE = "header:Importance:asText";
const PRIORITY = "header:X-Priority:asText";
const RECEIPT = "header:Disposition-Notification-To:asAddresses";

export const MARK_PROPERTIES = [IMPORTANCE, PRIORITY, RECEIPT];

export interface MarkFields {
  [IMPORTANCE]?: string | null;
  [PRIORITY]?: string | null;
  [RECEIPT]?: EmailAddress[] | null;
}

type Marks = Pick<Content, "importance" | "wantsReceipt">;

/** Outlook reads Importance (RFC 2156), and Thunderbird X-Priority. A receipt goes to `from` (RFC 8098 §2.1). */
export const fieldsOfMarks = ({ importance, wantsReceipt }: Marks, from: EmailAddress[]): MarkFields => ({
  ...(importance && { [IMPORTANCE]: importance, [PRIORITY]: importance === "high" ? "1 (Highest)" : "5 (Lowest)" }),
  ...(wantsReceipt && { [RECEIPT]: from }),
});

export function marksOf(fields: MarkFields): Marks {
  const said = (fields[IMPORTANCE] ?? fields[PRIORITY] ?? "").trim();
  const importance = /^(high|[12])/i.test(said) ? "high" : /^(low|[45])/i.test(said) ? "low" : undefined;
  return { importance, wantsReceipt: !!fields[RECEIPT]?.length };
}
