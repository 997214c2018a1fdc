// Why a message is in Junk, and what is wrong with its sender.
import { t } from "../../core/texts";
import { reasonText } from "../../user/quarantined";
import { notJunk, reportJunk } from "../actions";
import { withoutBidiControls } from "../ui/people";
import { isInJunk } from "./consent";
import { Note } from "./note";
import type { Opened } from "./opened";

const REASONS_MAX = 4;

const sentencesOf = (reasons: { name: string }[]) => [...new Set(reasons.map(({ name }) => reasonText(name)))];
/** No space follows a Chinese full stop. */
const paragraphOf = (sentences: string[]) => sentences.join(" ").replace(/。 /g, "。");

export function Explanation({ account, email, body }: Opened) {
  const { verdict, warnings = [] } = body.explanation ?? {};
  const isJunk = isInJunk(account, email);
  const mayMove = Object.keys(email.mailboxIds).every((id) => account.mailbox(id)?.myRights.mayRemoveItems);
  const isByFilter = verdict?.class === "suspect" || verdict?.class === "held";
  const against = (verdict?.reasons ?? []).filter(({ name, weight }) => weight > 0 && name !== "others");
  const reasons = sentencesOf(against.sort((a, b) => b.weight - a.weight)).slice(0, REASONS_MAX);
  const address = withoutBidiControls(email.from?.[0]?.email ?? "");
  return (
    <>
      {warnings.length > 0 && (
        <Note
          tone="bad"
          icon="warning"
          text={t("read.warning.title")}
          details={[paragraphOf(sentencesOf(warnings)), t("read.warning.advice", { address })]}
        >
          {!isJunk && mayMove && <button onClick={() => reportJunk(account, [email])}>{t("read.report")}</button>}
        </Note>
      )}
      {isJunk && (
        <Note
          tone="warning"
          icon="block"
          text={t("read.junk.title")}
          details={[isByFilter ? paragraphOf(reasons) || t("reason.none") : t("read.junk.moved")]}
        >
          {mayMove && <button onClick={() => notJunk(account, [email])}>{t("read.not_junk")}</button>}
        </Note>
      )}
    </>
  );
}
