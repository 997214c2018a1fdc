// The edge of a column, which can be dragged, or moved with the arrow keys (the ARIA pattern "window splitter").
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { type Choice, useChoice } from "../../core/choices";

const STEP_PIXELS = 24;

/**
 * It stands in its column, and gives the page the chosen width as a variable with the choice's name. The style sheet
 * limits that, so what is stored is the width that the column really got.
 */
export function Divider({ choice, label }: { choice: Choice; label: string }) {
  const element = useRef<HTMLDivElement>(null);
  const chosen = Number(useChoice(choice));
  const [share, setShare] = useState(0);
  const column = () => element.current?.parentElement?.getBoundingClientRect() ?? new DOMRect();
  const resize = (width: number) =>
    document.documentElement.style.setProperty(`--${choice.name}`, width > 0 ? `${width}px` : "");
  const keep = () => choice.set(String(Math.round(column().width)));
  const measure = () => setShare(Math.round((100 * column().width) / innerWidth));
  // eslint-disable-next-line react-hooks/exhaustive-deps -- The choice is always the same.
  useLayoutEffect(() => (resize(chosen), measure()), [chosen]);
  const onKeyDown = (event: KeyboardEvent) => {
    const step = { ArrowLeft: -STEP_PIXELS, ArrowRight: STEP_PIXELS }[event.key];
    if (!step) return;
    resize(column().width + step);
    keep();
  };
  return (
    <div
      ref={element}
      class="mail-divider"
      role="separator"
      tabIndex={0}
      title={label}
      aria-orientation="vertical"
      aria-valuenow={share}
      onKeyDown={onKeyDown}
      onPointerDown={(event) => event.currentTarget.setPointerCapture(event.pointerId)}
      onPointerMove={({ currentTarget, pointerId, clientX }) =>
        currentTarget.hasPointerCapture(pointerId) && resize(Math.max(1, clientX - column().left))
      }
      onLostPointerCapture={keep}
      onDblClick={() => choice.set("")}
    />
  );
}
