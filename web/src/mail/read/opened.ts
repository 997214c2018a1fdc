import type { Email, EmailBody } from "../jmap/types";
import type { MailAccount } from "../store/account";

/** A message whose body has arrived. */
export interface Opened {
  account: MailAccount;
  email: Email;
  body: EmailBody;
}
