// Whether a sent message has reached each of its recipients.
import { formatTime } from "../../core/format";
import { t, word } from "../../core/texts";
import type { Tone } from "../../ui/layout";
import { linkTo } from "../place";
import { MailIcon, type MailIconName } from "../ui/icons";
import { holdReasonOf, useSubmissions } from "../write/submissions";
import { type DeliveryState, deliveryState } from "./delivery_state";
import { Note } from "./note";
import type { Opened } from "./opened";

const LOOKS: Record<DeliveryState, [Tone, MailIconName]> = {
  delivered: ["good", "check"],
  accepted: ["good", "check"],
  passed_on: ["plain", "send"],
  sending: ["plain", "clock"],
  delayed: ["warning", "clock"],
  failed: ["bad", "warning"],
};

export function Delivery({ account, email }: Opened) {
  const submission = useSubmissions(account)
    .filter(({ emailId, undoStatus }) => emailId === email.id && undoStatus !== "canceled")
    .sort((a, b) => a.sendAt.localeCompare(b.sendAt))
    .pop();
  if (!submission) return null;
  const rows = Object.entries(submission.deliveryStatus ?? {}).map(([address, status]) => ({
    address,
    reply: status.smtpReply,
    state: deliveryState(status),
  }));
  if (submission.undoStatus === "pending") {
    const isHeld = holdReasonOf(submission) !== undefined;
    const text = isHeld
      ? t("read.delivery.held")
      : t("read.delivery.scheduled", { time: formatTime(submission.sendAt) });
    return (
      <Note tone={isHeld ? "warning" : "plain"} icon="clock" text={text}>
        <a href={linkTo({ page: "scheduled" })}>{t("common.show")}</a>
      </Note>
    );
  }
  return (
    <ul class="read-delivery" aria-label={t("read.delivery.title")}>
      {rows.map(({ address, reply, state }) => (
        <li key={address} class={LOOKS[state][0]}>
          <MailIcon name={LOOKS[state][1]} />
          <span>
            <bdi>{address}</bdi> <span class="read-state">{word("read.delivery", state)}</span>
            {state === "failed" && <code lang="en">{reply}</code>}
            {state === "delayed" && (
              <details>
                <summary>{t("read.details")}</summary>
                <code lang="en">{reply}</code>
              </details>
            )}
          </span>
        </li>
      ))}
    </ul>
  );
}
