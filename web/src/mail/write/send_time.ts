// The dialog in which a user chooses when a message is sent.
import { t } from "../../core/texts";
import { jmapSession } from "../jmap/client";
import type { Id } from "../jmap/types";
import { askForTime } from "../list/snooze";

const DAY_SECONDS = 86_400;

/** `former` is the time that the message has or had, in milliseconds. */
export function askForSendTime(title: string, accountId: Id, former: number | undefined, choose: (time: Date) => void) {
  const capabilities = jmapSession.value?.accounts[accountId]?.accountCapabilities;
  const limits = capabilities?.["urn:ietf:params:jmap:submission"] as { maxDelayedSend: number } | undefined;
  askForTime(title, t("write.schedule"), choose, {
    initial: former && former > Date.now() ? new Date(former) : undefined,
    daysMax: limits && Math.floor(limits.maxDelayedSend / DAY_SECONDS),
  });
}
