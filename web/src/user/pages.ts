import type { ComponentType } from "preact";
import { AwayPage } from "./away";
import { ClientsPage } from "./clients";
import { FoldersPage } from "./folders";
import { MailPage } from "./mail";
import { RulesPage } from "./rules";
import { SecurityPage } from "./security";
import { SendersPage } from "./senders";

/** The pages about one account. Users see them for their own, and administrators for any that they manage. */
export const USER_PAGES = new Map<string, ComponentType<{ address: string }>>([
  ["mail", MailPage],
  ["away", AwayPage],
  ["rules", RulesPage],
  ["senders", SendersPage],
  ["folders", FoldersPage],
  ["clients", ClientsPage],
  ["security", SecurityPage],
]);
