// The buttons that answer a conversation. They stand above it and below it.
import { t } from "../../core/texts";
import type { Email } from "../jmap/types";
import type { MailAccount } from "../store/account";
import { ToolButton } from "../ui/icons";
import { compose } from "../write/composer";
import { withoutTwins } from "./twins";

interface Props {
  account: MailAccount;
  /** Oldest first. The last one that is no draft is answered. */
  emails: Email[];
  hasText?: boolean;
  /** Leaves out "Reply all" if it would reach nobody else. */
  isBrief?: boolean;
}

export function AnswerButtons({ account, emails, hasText = true, isBrief }: Props) {
  const email = withoutTwins(account, emails)
    .emails.filter((one) => !account.isDraft(one))
    .pop();
  if (!email) return null;
  const body = account.bodies.get(email.id);
  const recipients = [...(email.to ?? []), ...(body?.cc ?? [])];
  const hasOthers = recipients.length > 1 || !!body?.["header:List-Post:asURLs"]?.length;
  const button = (kind: "reply" | "replyAll" | "forward", label: string) => (
    <ToolButton icon={kind} {...{ label, hasText }} onClick={() => compose({ kind, account, email })} />
  );
  return (
    <>
      {button("reply", t("read.reply"))}
      {(hasOthers || !isBrief) && button("replyAll", t("read.reply_all"))}
      {button("forward", t("read.forward"))}
    </>
  );
}
