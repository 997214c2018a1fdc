// The member who has sent a mail as a team.
import type { EmailAddress, EmailBody } from "../jmap/types";

/**
 * For a copy in the team's Sent folder. The server puts its Sender field before any that the author has written. A
 * received mail has a Return-Path instead, and its Sender proves nothing.
 */
export function writerOf(
  body: Pick<EmailBody, "header:Sender:asAddresses:all" | "header:Return-Path">,
): EmailAddress | undefined {
  return body["header:Return-Path"] ? undefined : body["header:Sender:asAddresses:all"]?.[0]?.[0];
}
