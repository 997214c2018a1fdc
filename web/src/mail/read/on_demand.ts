// Actions whose code is fetched when they are first used.
import { t } from "../../core/texts";
import type { Email } from "../jmap/types";
import type { MailAccount } from "../store/account";
import { notifyFailure } from "../ui/toasts";
import type { Opened } from "./opened";

function withModule<Module>(loading: Promise<Module>, use: (module: Module) => void): void {
  loading.then(use, () => notifyFailure(t("mail.view_failed")));
}

export const printMessages = (account: MailAccount, emails: Email[]) =>
  withModule(import("./print"), (module) => module.printMessages(account, emails));
export const showSource = (opened: Opened) => withModule(import("./source"), (module) => module.showSource(opened));
export const makeRule = (opened: Opened) => withModule(import("./rule"), (module) => module.makeRule(opened));
