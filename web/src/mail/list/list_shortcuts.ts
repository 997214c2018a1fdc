import { t } from "../../core/texts";
import { goToList } from "../place";
import { type Shortcut, useShortcuts } from "../ui/shortcuts";
import type { CommandName } from "./commands";
import type { Controller } from "./controller";
import { everything, NOTHING } from "./selection";

export function useListShortcuts(controller: Controller): void {
  const { list, subject, cursor, openId, selectedCount, step, toggle, setSelection } = controller;
  const command = (keys: string[], label: string, name: CommandName): Shortcut => ({
    keys,
    label,
    group: "act",
    run: () => subject?.find(name)?.run(),
  });
  const setRead = (isRead: boolean) => subject?.find("read") && subject.setRead(isRead);
  const leave = () => (selectedCount > 0 ? setSelection(NOTHING) : goToList());
  useShortcuts([
    // In an open conversation, the arrow keys scroll.
    { keys: openId ? ["j"] : ["j", "ArrowDown"], label: t("mail.next"), group: "move", run: () => step(1) },
    { keys: openId ? ["k"] : ["k", "ArrowUp"], label: t("mail.previous"), group: "move", run: () => step(-1) },
    { keys: ["o", "Enter"], label: t("mail.open"), group: "move", run: controller.openCursor },
    { keys: ["u", "Escape"], label: t("mail.back"), group: "move", run: leave },
    { keys: ["x"], label: t("mail.select"), group: "select", run: () => cursor !== undefined && toggle(cursor) },
    {
      keys: ["X"],
      label: t("mail.select_range"),
      group: "select",
      run: () => cursor !== undefined && toggle(cursor, true),
    },
    { keys: ["* a"], label: t("mail.select_all"), group: "select", run: () => setSelection(everything(list)) },
    { keys: ["* n"], label: t("mail.select_none"), group: "select", run: () => setSelection(NOTHING) },
    command(["e", "y"], t("mail.archive"), "archive"),
    command(["#", "Delete"], t("mail.delete"), "trash"),
    command(["!"], t("mail.report_junk"), "junk"),
    command(["s"], t("mail.flag"), "flag"),
    command(["b"], t("mail.snooze"), "snooze"),
    command(["v"], t("mail.move"), "move"),
    command(["l"], t("mail.label"), "label"),
    { keys: ["I"], label: t("mail.mark_read"), group: "act", run: () => setRead(true) },
    { keys: ["U"], label: t("mail.mark_unread"), group: "act", run: () => setRead(false) },
    // An open conversation runs these.
    { keys: ["r"], label: t("read.reply"), group: "write" },
    { keys: ["a"], label: t("read.reply_all"), group: "write" },
    { keys: ["f"], label: t("read.forward"), group: "write" },
  ]);
}
