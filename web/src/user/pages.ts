import type { ComponentType } from "preact";
import type { IconName } from "../ui/icon";
import { AwayPage } from "./away";
import { ClientsPage } from "./clients";
import { FoldersPage } from "./folders";
import { MyListsPage } from "./lists";
import { MailPage } from "./mail";
import { QuarantineList } from "./quarantine_list";
import { RulesPage } from "./rules";
import { SecurityPage } from "./security";
import { SendersPage } from "./senders";

interface UserPage {
  name: string;
  icon: IconName;
  page: ComponentType<{ address: string }>;
}

/** The pages about one account. Users see them for their own, and administrators for any that they manage. */
export const USER_PAGES: UserPage[] = [
  { name: "mail", icon: "mail", page: MailPage },
  { name: "quarantined", icon: "quarantine", page: QuarantineList },
  { name: "away", icon: "calendar", page: AwayPage },
  { name: "rules", icon: "filter", page: RulesPage },
  { name: "senders", icon: "block", page: SendersPage },
  { name: "folders", icon: "folder", page: FoldersPage },
  { name: "my_lists", icon: "list", page: MyListsPage },
  { name: "clients", icon: "device", page: ClientsPage },
  { name: "security", icon: "lock", page: SecurityPage },
];

export const findUserPage = (name: string) => USER_PAGES.find((one) => one.name === name)?.page;
