// The menus of buttons and of a right click, with the keys of the ARIA pattern "menu".
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { Store, useStore } from "../../core/store";
import { MailIcon, type MailIconName, ToolButton } from "./icons";

export interface MenuItem {
  label: string;
  icon?: MailIconName;
  /** Stands at the right, in a quieter colour. */
  detail?: string;
  /** For one of several alternatives. */
  isChosen?: boolean;
  /** It begins a group with this title, which may be empty. */
  group?: string;
  run: () => void;
}

/** Those that are false or undefined are left out. */
export type MenuItems = (MenuItem | false | undefined)[];

const MARGIN = 6;

/** Below the button or the pointer, or above it if there is more room. */
function placeBeside(menu: HTMLElement, { top, bottom, left, right }: DOMRect): void {
  const { offsetWidth: width, offsetHeight: height } = menu;
  const fitsBelow = bottom + height + MARGIN < innerHeight;
  menu.style.left = `${Math.max(MARGIN, left + width + MARGIN < innerWidth ? left : right - width)}px`;
  menu.style.top = `${fitsBelow ? bottom + 2 : Math.max(MARGIN, top - height - 2)}px`;
}

interface ItemsProps {
  label: string;
  items: MenuItem[];
  /** Without it, the menu follows its button. */
  point?: DOMRect;
  close: (refocus: boolean) => void;
}

function Items({ label, items, point, close }: ItemsProps) {
  const element = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const menu = element.current;
    const anchor = point ?? menu?.previousElementSibling?.getBoundingClientRect();
    if (!menu || !anchor) return;
    if (!menu.matches(":popover-open")) menu.showPopover();
    placeBeside(menu, anchor);
    menu.querySelector("button")?.focus();
  }, [point]);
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
      {items.map((item, index) => [
        item.group !== undefined && (index > 0 || item.group) && <p aria-hidden>{item.group}</p>,
        <button
          key={item.label}
          type="button"
          role={item.isChosen === undefined ? "menuitem" : "menuitemradio"}
          aria-checked={item.isChosen}
          onClick={(event) => choose(event, item)}
        >
          {(item.icon || item.isChosen !== undefined) && <MailIcon name={item.icon ?? "check"} />}
          <span>{item.label}</span>
          {item.detail && <span class="muted">{item.detail}</span>}
        </button>,
      ])}
    </div>
  );
}

interface MenuProps {
  label: string;
  icon?: MailIconName;
  hasText?: boolean;
  items: MenuItems;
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

interface Context extends Omit<ItemsProps, "close"> {
  /** What was clicked. It is marked while the menu is open. */
  owner: Element;
  focused: Element | null;
}

const context = new Store<Context | undefined>(undefined);

/** For "contextmenu" or "click". Gives the function that shows the items. With Shift, the browser shows its own menu. */
export function takeContextMenu(event: MouseEvent, label: string) {
  if (event.shiftKey && event.button === 2) return undefined;
  event.preventDefault();
  const owner = event.currentTarget as Element;
  // A click may come from a key, which has no pointer.
  const point = event.type === "click" ? owner.getBoundingClientRect() : new DOMRect(event.clientX, event.clientY);
  return (all: MenuItems) => {
    const items = all.filter((item) => !!item);
    if (items.length > 0) context.set({ label, items, point, owner, focused: document.activeElement });
  };
}

export const openContextMenu = (event: MouseEvent, label: string, items: MenuItems) =>
  takeContextMenu(event, label)?.(items);

export function ContextMenu() {
  const shown = useStore(context);
  useLayoutEffect(() => {
    shown?.owner.setAttribute("data-menu", "");
    return () => shown?.owner.removeAttribute("data-menu");
  }, [shown]);
  const close = (refocus: boolean) => {
    context.set(undefined);
    if (refocus) (shown?.focused as HTMLElement | null)?.focus({ preventScroll: true });
  };
  return <span class="menu-holder">{shown && <Items {...shown} close={close} />}</span>;
}
