// The buttons that answer a conversation. They stand above it and below it.
import { t } from "../../core/texts";
import type { Email } from "../jmap/types";
import { place } from "../place";
import type { MailAccount } from "../store/account";
import { ToolButton } from "../ui/icons";
import { compose } from "../write/composer";
import { answeredAmong } from "./answered";
import { withoutTwins } from "./twins";

export function answeredIn(account: MailAccount, emails: Email[]): Email | undefined {
  const written = emails.filter((one) => !account.isDraft(one));
  return answeredAmong(written, account.withRole("sent")?.id, place.value.mailboxId);
}

interface Props {
  account: MailAccount;
  /** Oldest first. */
  emails: Email[];
  hasText?: boolean;
  /** Leaves out "Reply all" if it would reach nobody else. */
  isBrief?: boolean;
}

export function AnswerButtons({ account, emails, hasText = true, isBrief }: Props) {
  const email = answeredIn(account, withoutTwins(account, emails).emails);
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
