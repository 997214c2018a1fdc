// Where the window of a draft stands: below the message that it answers, or else in the dock.
import { useLayoutEffect, useRef } from "preact/hooks";
import { useStore } from "../../core/store";
import { go, type Place, place } from "../place";
import type { Draft } from "./draft";
import { frontDraft } from "./open_drafts";
import { slots } from "./slot";

/**
 * The window is moved, and not drawn anew, so that the editor keeps its caret and what can be undone. `element` must be
 * the only child of `home`, since Preact would put it back among siblings.
 */
export function usePlacement(draft: Draft) {
  const [home, element] = [useRef<HTMLDivElement>(null), useRef<HTMLDivElement>(null)];
  const { below } = draft.content;
  const slot = useStore(slots).find(
    ({ accountId, emailId }) => accountId === below?.accountId && emailId === below.emailId,
  )?.element;
  const conversation = useRef<Place>();
  useLayoutEffect(() => {
    const [dock, window] = [home.current, element.current];
    if (!slot || !window) return;
    conversation.current = place.value;
    slot.append(window);
    return () => dock?.append(window);
  }, [slot, home, element]);
  /** An answer leads back to its conversation. */
  const bringToFront = () => {
    if (!slot && conversation.current) go(conversation.current);
    frontDraft.set(draft);
  };
  return { home, element, slot, bringToFront };
}
