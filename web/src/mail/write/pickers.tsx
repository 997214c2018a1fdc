// The editor's buttons that offer a choice: font size, text colour, highlight and alignment.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type Squire from "squire-rte";
import { t } from "../../core/texts";
import { MailIcon, type MailIconName, ToolButton } from "../ui/icons";

interface Option {
  label: string;
  shown: ComponentChildren;
  run: (editor: Squire) => unknown;
}

/** Each has a contrast of 4.5 to white, and each highlight to black. */
const COLOURS = {
  red: ["#d32f2f", "#ffc9c9"],
  orange: ["#c25100", "#ffd8a8"],
  yellow: ["#8f7000", "#fff176"],
  green: ["#1e7e34", "#b9f0c0"],
  blue: ["#1565c0", "#bfe0ff"],
  purple: ["#7b2cbf", "#e5ccff"],
  grey: ["#6b7280", "#dfe3e9"],
};
const SIZES = { small: "12px", normal: null, large: "20px", huge: "28px" };
const ALIGNMENTS = ["left", "center", "right", "justify"] as const;

const entriesOf = <T extends object>(table: T) => Object.entries(table) as [keyof T, T[keyof T]][];

function Picker({
  editor,
  icon,
  label,
  options,
}: {
  editor: Squire;
  icon: MailIconName;
  label: string;
  options: Option[];
}) {
  const [isOpen, setOpen] = useState(false);
  const panel = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => panel.current?.querySelector("button")?.focus(), [isOpen]);
  const close = () => {
    setOpen(false);
    return editor.focus();
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const buttons = [...(panel.current?.querySelectorAll("button") ?? [])];
    const step = { ArrowDown: 1, ArrowRight: 1, ArrowUp: -1, ArrowLeft: -1 }[event.key];
    const at = buttons.findIndex((one) => one === event.target);
    if (step) buttons.at((at + step) % buttons.length)?.focus();
    else if (event.key === "Escape") close();
    else return;
    event.preventDefault();
  };
  const onFocusOut = ({ relatedTarget }: FocusEvent) =>
    panel.current?.contains(relatedTarget as Node | null) || setOpen(false);
  const toggle = () => (isOpen ? close() : setOpen(true));
  return (
    <span class="write-picker">
      <ToolButton {...{ icon, label }} aria-haspopup="menu" aria-expanded={isOpen} onClick={toggle} />
      {isOpen && (
        <div ref={panel} class={icon} role="menu" aria-label={label} onKeyDown={onKeyDown} onFocusOut={onFocusOut}>
          {options.map(({ label, shown, run }) => (
            <button
              key={label}
              type="button"
              class="tool"
              role="menuitem"
              title={label}
              aria-label={label}
              onClick={() => run(close())}
            >
              {shown}
            </button>
          ))}
        </div>
      )}
    </span>
  );
}

export function SizePicker({ editor }: { editor: Squire }) {
  const options = entriesOf(SIZES).map(([name, size]) => ({
    label: t(`write.size.${name}`),
    shown: <span style={{ fontSize: size }}>{t(`write.size.${name}`)}</span>,
    run: () => editor.setFontSize(size),
  }));
  return <Picker editor={editor} icon="size" label={t("write.size")} options={options} />;
}

export function ColourPicker({ editor, kind }: { editor: Squire; kind: "colour" | "highlight" }) {
  const set = (colour: string | null) => () =>
    kind === "colour" ? editor.setTextColor(colour) : editor.setHighlightColor(colour);
  const options = entriesOf(COLOURS).map(([name, shades]) => {
    const background = shades[kind === "colour" ? 0 : 1] ?? null;
    return {
      label: t(`write.colour.${name}`),
      shown: <span class="write-swatch" style={{ background }} />,
      run: set(background),
    };
  });
  const none = { label: t("write.colour.none"), shown: <MailIcon name="block" />, run: set(null) };
  return <Picker editor={editor} icon={kind} label={t(`write.${kind}`)} options={[none, ...options]} />;
}

export function AlignmentPicker({ editor }: { editor: Squire }) {
  const options = ALIGNMENTS.map((side) => ({
    label: t(`write.align.${side}`),
    shown: <MailIcon name={`align-${side}`} />,
    run: () => editor.setTextAlignment(side),
  }));
  return <Picker editor={editor} icon="align-center" label={t("write.align")} options={options} />;
}
