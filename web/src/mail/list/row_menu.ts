// The menu at a right click on a row.
import { t } from "../../core/texts";
import { searchFor } from "../place";
import type { Row } from "../store/list";
import type { MenuItems } from "../ui/menu";
import { nameOf } from "../ui/people";
import { compose } from "../write/composer";
import type { Conversations } from "./commands";
import type { Controller } from "./controller";

/** `subject` is the row alone, or the selection that it is part of. */
export function rowMenu(controller: Controller, row: Row, subject: Conversations): MenuItems {
  const commands = subject.commands().map((one, index) => (index === 0 ? { ...one, group: "" } : one));
  if (subject.count > 1) return commands;
  const { account } = controller.list;
  const { email } = row;
  const [sender] = email.from ?? [];
  const answer = (kind: "reply" | "replyAll" | "forward", label: string) => {
    const run = () => {
      controller.open(row);
      compose({ kind, account, email });
    };
    return !account.isDraft(email) && { icon: kind, label, run };
  };
  return [
    answer("reply", t("read.reply")),
    answer("replyAll", t("read.reply_all")),
    answer("forward", t("read.forward")),
    ...commands,
    sender && {
      icon: "search",
      group: "",
      label: t("mail.find_from", { name: nameOf(sender) }),
      run: () => searchFor(`from:${sender.email}`),
    },
  ];
}
