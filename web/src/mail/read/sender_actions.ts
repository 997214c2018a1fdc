// What a user can do about a sender: confirm it, block it, or unsubscribe.
import { api } from "../../core/api";
import type { Sender } from "../../core/api_types";
import { refresh } from "../../core/loading";
import { myAddress } from "../../core/session";
import { Store } from "../../core/store";
import { t } from "../../core/texts";
import { Batch } from "../jmap/client";
import type { EmailBody, Id } from "../jmap/types";
import { notify, notifyFailure } from "../ui/toasts";
import { compose } from "../write/composer";
import type { Opened } from "./opened";
import { linkTarget } from "./references";

declare module "../jmap/types" {
  interface Methods {
    "Email/unsubscribe": [{ accountId: Id; emailId: Id }, { host: string }];
  }
}

export const SENDERS = "/accounts/{address}/senders";

/** The blocklist also takes a whole domain, which a From field such as "<@example.org>" must not put there. */
export const canBlock = (sender: string) => /^[^@\s]+@[^@\s]+$/.test(sender);

async function listSender(sender: string, wanted: Sender["opinion"], done: string): Promise<void> {
  const entry = { address: myAddress(), sender: sender.toLowerCase() };
  try {
    const { senders } = await api.get(SENDERS, { address: entry.address });
    const opinion = senders.find((one) => one.sender === entry.sender)?.opinion;
    await api.put(SENDERS, { ...entry, opinion: wanted });
    refresh();
    const restore = () => (opinion ? api.put(SENDERS, { ...entry, opinion }) : api.delete(SENDERS, entry));
    const undo = () =>
      void restore()
        .then(refresh)
        .then(
          () => notify({ text: t("mail.undone") }),
          (error: unknown) => notifyFailure(t("mail.undo_failed"), error),
        );
    notify({ text: done, undo });
  } catch (error) {
    notifyFailure(t("mail.failed"), error);
  }
}

export const blockSender = (sender: string) => listSender(sender, "bad", t("read.blocked", { sender }));
export const confirmSender = (sender: string) => listSender(sender, "good", t("read.confirmed", { sender }));

/** The address to write to, or else the page to visit. */
function unsubscribeLink(body: EmailBody): string | undefined {
  const links = (body["header:List-Unsubscribe:asURLs"] ?? []).flatMap((url) => linkTarget(url) ?? []);
  return links.find((url) => url.startsWith("mailto:")) ?? links.find((url) => url.startsWith("http"));
}

export const canUnsubscribe = (body: EmailBody) => !!(body.explanation?.unsubscribeHost ?? unsubscribeLink(body));

/** The Emails by which the user has unsubscribed since the page was loaded. */
export const unsubscribed = new Store<Id[]>([]);

/** A list knows its member by the address that it has written to, so the mail comes from that. */
function follow(link: string, about: Opened): void {
  if (link.startsWith("mailto:")) compose({ mailto: link, about });
  else open(link, "_blank", "noopener,noreferrer");
}

/** By RFC 8058 if the sender offers that. */
export async function unsubscribe(opened: Opened): Promise<void> {
  const { account, email, body } = opened;
  const link = unsubscribeLink(body);
  if (!body.explanation?.unsubscribeHost) return follow(link ?? "", opened);
  unsubscribed.set([...unsubscribed.value, email.id]);
  try {
    const batch = new Batch();
    const call = batch.add("Email/unsubscribe", { accountId: account.id, emailId: email.id });
    await batch.send();
    notify({ text: t("read.unsubscribed_at", { host: call.result.host }) });
  } catch {
    unsubscribed.set(unsubscribed.value.filter((id) => id !== email.id));
    const action = link ? { label: t("read.unsubscribe_by_hand"), run: () => follow(link, opened) } : undefined;
    notify({ text: t("read.unsubscribe_failed"), action, seconds: 20 });
  }
}
