// Swiping a row with a finger: to the right archives it, and to the left deletes it.
import { useRef, useState } from "preact/hooks";
import type { Conversations } from "./commands";

/** A finger that taps moves a little, too. */
const START_PIXELS = 12;
const ACT_PIXELS = 96;

/** The browser cancels the pointer when it begins to scroll, which the style sheet allows only up and down. */
export function useSwipe(conversations: Conversations) {
  const startX = useRef<number>();
  const [distance, setDistance] = useState(0);
  const commandAt = (its: number) =>
    Math.abs(its) < START_PIXELS ? undefined : conversations.find(its > 0 ? "archive" : "trash");
  const end = () => {
    startX.current = undefined;
    setDistance(0);
  };
  const command = commandAt(distance);
  return {
    swipe: command && { command, distance, isFarEnough: Math.abs(distance) >= ACT_PIXELS },
    handlers: {
      onPointerDown: ({ pointerType, isPrimary, clientX }: PointerEvent) =>
        (startX.current = pointerType === "touch" && isPrimary ? clientX : undefined),
      onPointerMove: ({ clientX }: PointerEvent) => setDistance(clientX - (startX.current ?? clientX)),
      onPointerUp: ({ clientX }: PointerEvent) => {
        const last = clientX - (startX.current ?? clientX);
        end();
        if (Math.abs(last) >= ACT_PIXELS) commandAt(last)?.run();
      },
      onPointerCancel: end,
    },
  };
}
