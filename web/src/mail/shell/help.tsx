// The dialog that lists the keyboard shortcuts of what is on the screen.
import { t } from "../../core/texts";
import { showDialog } from "../../ui/dialog";
import { activeShortcuts, type Shortcut } from "../ui/shortcuts";

const GROUPS: Shortcut["group"][] = ["move", "act", "write", "select", "read"];
const KEY_NAMES: Record<string, string> = { ArrowDown: "↓", ArrowUp: "↑", Escape: "Esc", Delete: "Del" };

const nameOfKey = (key: string) => KEY_NAMES[key] ?? (/^[A-Z]$/.test(key) ? `Shift+${key}` : key);

function Group({ group, shortcuts }: { group: Shortcut["group"]; shortcuts: Shortcut[] }) {
  const distinct = [...new Map(shortcuts.map((one) => [one.label, one])).values()];
  return (
    <section>
      <h3>{t(`mail.shortcut_group.${group}`)}</h3>
      <dl>
        {distinct.map(({ label, keys }) => (
          <div key={label}>
            <dt>{label}</dt>
            <dd>
              {keys.map((sequence, index) => [
                index > 0 && t("mail.or"),
                ...sequence.split(" ").map((key) => <kbd key={key}>{nameOfKey(key)}</kbd>),
              ])}
            </dd>
          </div>
        ))}
      </dl>
    </section>
  );
}

export function showShortcuts(): void {
  const groups = GROUPS.map((group) => ({ group, shortcuts: activeShortcuts().filter((one) => one.group === group) }));
  showDialog(
    t("mail.shortcuts"),
    <div class="mail-shortcuts" tabIndex={0}>
      {groups.map((one) => one.shortcuts.length > 0 && <Group key={one.group} {...one} />)}
    </div>,
  );
}
