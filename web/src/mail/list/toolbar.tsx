import { t } from "../../core/texts";
import { ToolButton } from "../ui/icons";
import { Menu } from "../ui/menu";
import type { Command } from "./commands";

/** The first few as buttons, and the rest in a menu. */
export function CommandButtons({
  commands,
  buttonCount,
  textCount = 0,
}: {
  commands: Command[];
  buttonCount: number;
  textCount?: number;
}) {
  return (
    <>
      {commands.slice(0, buttonCount).map(({ name, icon, label, run }, index) => (
        <ToolButton key={name} icon={icon} label={label} hasText={index < textCount} onClick={run} />
      ))}
      <Menu label={t("mail.more")} items={commands.slice(buttonCount)} />
    </>
  );
}
