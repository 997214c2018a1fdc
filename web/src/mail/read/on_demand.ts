// Actions whose code is fetched when they are first used.
import type { Email } from "../jmap/types";
import type { MailAccount } from "../store/account";
import { withModule } from "../ui/lazy";
import type { Opened } from "./opened";

export const printMessages = (account: MailAccount, emails: Email[]) =>
  withModule(import("./print"), (module) => module.printMessages(account, emails));
export const showSource = (opened: Opened) => withModule(import("./source"), (module) => module.showSource(opened));
export const makeRule = (opened: Opened) => withModule(import("./rule"), (module) => module.makeRule(opened));
