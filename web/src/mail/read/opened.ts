import type { Email, EmailBody } from "../jmap/types";
import type { MailAccount } from "../store/account";
import type { Hit } from "./hit";

/** A message whose body has arrived. */
export interface Opened {
  account: MailAccount;
  email: Email;
  body: EmailBody;
  /** Set if a search has led to this message. */
  hit?: Hit;
}
