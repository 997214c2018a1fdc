// Why a message is in Junk, and what is wrong with its sender.
import { useGet } from "../../core/loading";
import { myAddress } from "../../core/session";
import { t } from "../../core/texts";
import { reasonText } from "../../user/quarantined";
import { notJunk, reportJunk } from "../actions";
import { withoutBidiControls } from "../ui/people";
import { isInJunk, verifiedAuthor } from "./consent";
import { Note } from "./note";
import type { Opened } from "./opened";
import { canBlock, confirmSender, SENDERS } from "./sender_actions";

const REASONS_MAX = 4;

const sentencesOf = (reasons: { name: string }[]) => [...new Set(reasons.map(({ name }) => reasonText(name)))];
/** No space follows a Chinese full stop. */
const paragraphOf = (sentences: string[]) => sentences.join(" ").replace(/。 /g, "。");

/** The address whose place on the allowlist would end these warnings. It does not end those about Reply-To. */
function confirmableSender({ account, email, body }: Opened): string | undefined {
  const warnings = body.explanation?.warnings ?? [];
  const isAboutAuthor = warnings.length > 0 && !warnings.some(({ name }) => name.startsWith("reply_to_"));
  const sender = account.isOwn && isAboutAuthor ? verifiedAuthor(email, body) : undefined;
  return sender && canBlock(sender) ? sender : undefined;
}

export function Explanation(opened: Opened) {
  const { account, email, body } = opened;
  const { verdict, warnings = [] } = body.explanation ?? {};
  const sender = confirmableSender(opened);
  const listed = useGet(sender ? SENDERS : undefined, { address: myAddress() });
  const isConfirmed = listed.data?.senders.some((one) => one.sender === sender && one.opinion === "good");
  const isJunk = isInJunk(account, email);
  const mayMove = Object.keys(email.mailboxIds).every((id) => account.mailbox(id)?.myRights.mayRemoveItems);
  const isByFilter = verdict?.class === "suspect" || verdict?.class === "held";
  const against = (verdict?.reasons ?? []).filter(({ name, weight }) => weight > 0 && name !== "others");
  const reasons = sentencesOf(against.sort((a, b) => b.weight - a.weight)).slice(0, REASONS_MAX);
  const address = withoutBidiControls(email.from?.[0]?.email ?? "");
  return (
    <>
      {warnings.length > 0 && !isConfirmed && (
        <Note
          tone="bad"
          icon="warning"
          text={t("read.warning.title")}
          details={[paragraphOf(sentencesOf(warnings)), t("read.warning.advice", { address })]}
        >
          {!isJunk && mayMove && <button onClick={() => reportJunk(account, [email])}>{t("read.report")}</button>}
          {!isJunk && sender && <button onClick={() => void confirmSender(sender)}>{t("read.confirm")}</button>}
        </Note>
      )}
      {isJunk && (
        <Note
          tone="warning"
          icon="block"
          text={t("read.junk.title")}
          details={[
            isByFilter ? paragraphOf(reasons) || t("reason.none") : t("read.junk.moved"),
            ...(isByFilter && sender ? [t("read.junk.confirms")] : []),
          ]}
        >
          {mayMove && <button onClick={() => notJunk(account, [email])}>{t("read.not_junk")}</button>}
        </Note>
      )}
    </>
  );
}
