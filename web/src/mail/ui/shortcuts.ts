// Keyboard shortcuts. A component's shortcuts work while it is mounted.
import { useLayoutEffect, useRef } from "preact/hooks";
import { session } from "../../core/session";
import { shortcuts as shortcutChoice } from "../choices";

export interface Shortcut {
  /** Alternatives. Each is a KeyboardEvent.key such as "j", "U" or "Enter", or two in sequence, such as "g i". */
  keys: string[];
  label: string;
  group: "move" | "select" | "act" | "read" | "write";
  /** Without it, the shortcut is only listed in the help. */
  run?: () => void;
}

const SEQUENCE_MILLISECONDS = 1500;

const mounted = new Set<{ current: Shortcut[] }>();

export const activeShortcuts = () => [...mounted].flatMap((its) => its.current);

export function useShortcuts(shortcuts: Shortcut[]): void {
  const latest = useRef(shortcuts);
  latest.current = shortcuts;
  useLayoutEffect(() => {
    mounted.add(latest);
    return () => void mounted.delete(latest);
  }, []);
}

/** Whether the key belongs to an input method. Safari ends the composition before its last key, which has the code 229. */
export const isComposing = (event: KeyboardEvent) => event.isComposing || event.keyCode === 229;

const TYPING = "input:not([type=checkbox]), textarea, select, [contenteditable=true], [role=menu], [role=dialog]";

function isMeantForTarget({ target, key }: KeyboardEvent): boolean {
  const element = target as Partial<Element> | null; // One in a frame is no instance of this window's Element.
  return Boolean(element?.closest?.(key === "Enter" ? `${TYPING}, a, button, summary` : TYPING));
}

let firstKey = { key: "", at: 0 };

export function handleShortcut(event: KeyboardEvent): void {
  const hasModifier = (event.ctrlKey || event.metaKey || event.altKey) && !event.getModifierState("AltGraph");
  if (event.defaultPrevented || hasModifier || event.key === "Shift" || isComposing(event)) return;
  const { me } = session.value;
  if (!me || me.required_step || isMeantForTarget(event) || document.querySelector("dialog[open]")) return;
  // Speech input types letters, so those can be turned off (WCAG 2.1.4).
  if (event.key.length === 1 && shortcutChoice.value === "off") return;
  const all = activeShortcuts().filter((one) => one.run);
  const typed = Date.now() - firstKey.at < SEQUENCE_MILLISECONDS ? `${firstKey.key} ${event.key}` : event.key;
  const isFirst = all.some((one) => one.keys.some((keys) => keys.startsWith(`${typed} `)));
  firstKey = { key: event.key, at: isFirst ? Date.now() : 0 };
  const found = all.find((one) => one.keys.includes(typed));
  if (found) event.preventDefault();
  // A key that is held down would act on one conversation after the other.
  if (!event.repeat || found?.group !== "act") found?.run?.();
}
