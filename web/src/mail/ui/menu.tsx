// A button with a menu, with the keys of the ARIA pattern "menu button".
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { MailIcon, type MailIconName, ToolButton } from "./icons";

export interface MenuItem {
  label: string;
  icon?: MailIconName;
  /** Stands at the right, in a quieter colour. */
  detail?: string;
  run: () => void;
}

const MARGIN = 6;

/** Below the button, or above it if there is more room. */
function placeBeside(menu: HTMLElement, button: Element): void {
  const { top, bottom, left, right } = button.getBoundingClientRect();
  const { offsetWidth: width, offsetHeight: height } = menu;
  const fitsBelow = bottom + height + MARGIN < innerHeight;
  menu.style.left = `${Math.max(MARGIN, left + width + MARGIN < innerWidth ? left : right - width)}px`;
  menu.style.top = `${fitsBelow ? bottom + 2 : Math.max(MARGIN, top - height - 2)}px`;
}

function Items({ label, items, close }: { label: string; items: MenuItem[]; close: (refocus: boolean) => void }) {
  const element = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const menu = element.current;
    if (!menu?.previousElementSibling) return;
    menu.showPopover();
    placeBeside(menu, menu.previousElementSibling);
    menu.querySelector("button")?.focus();
  }, []);
  const onKeyDown = (event: KeyboardEvent) => {
    const buttons = [...(element.current?.querySelectorAll("button") ?? [])];
    const at = buttons.findIndex((one) => one === document.activeElement);
    const next = { ArrowDown: (at + 1) % buttons.length, ArrowUp: at - 1, Home: 0, End: -1 }[event.key];
    if (next !== undefined) buttons.at(next)?.focus();
    else if (event.key === "Escape" || event.key === "Tab") close(true);
    else return;
    event.preventDefault();
    event.stopPropagation();
  };
  const onFocusOut = ({ relatedTarget }: FocusEvent) => {
    if (!element.current?.parentElement?.contains(relatedTarget as Node | null)) close(false);
  };
  const choose = (event: Event, item: MenuItem) => {
    event.stopPropagation();
    close(true);
    item.run();
  };
  // Safari does not focus a button that is pressed, so a press would close the menu before the click.
  const keepFocus = (event: Event) => event.preventDefault();
  return (
    <div
      ref={element}
      class="menu"
      role="menu"
      popover="manual"
      aria-label={label}
      onKeyDown={onKeyDown}
      onFocusOut={onFocusOut}
      onMouseDown={keepFocus}
    >
      {items.map((item) => (
        <button key={item.label} type="button" role="menuitem" onClick={(event) => choose(event, item)}>
          {item.icon && <MailIcon name={item.icon} />}
          <span>{item.label}</span>
          {item.detail && <span class="muted">{item.detail}</span>}
        </button>
      ))}
    </div>
  );
}

interface MenuProps {
  label: string;
  icon?: MailIconName;
  hasText?: boolean;
  /** Those that are false or undefined are left out. */
  items: (MenuItem | false | undefined)[];
}

export function Menu({ label, icon = "more", hasText, items }: MenuProps) {
  const [isOpen, setOpen] = useState(false);
  const holder = useRef<HTMLSpanElement>(null);
  const present = items.filter((item) => !!item);
  const close = (refocus: boolean) => {
    setOpen(false);
    if (refocus) holder.current?.querySelector("button")?.focus();
  };
  const toggle = (event: Event) => {
    event.stopPropagation();
    setOpen(!isOpen);
  };
  if (present.length === 0) return null;
  return (
    <span ref={holder} class="menu-holder">
      <ToolButton {...{ icon, label, hasText }} aria-haspopup="menu" aria-expanded={isOpen} onClick={toggle} />
      {isOpen && <Items label={label} items={present} close={close} />}
    </span>
  );
}
