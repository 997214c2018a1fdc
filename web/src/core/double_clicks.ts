// A double click or a double tap acts once. Its second half would repeat the action, or hit what has come under the pointer
// meanwhile: the next row, the next message, a button of a new dialog, or the page beneath a closed one.
// A control with "data-repeats" counts every click. That is for one which only turns a page.

export interface Press {
  /** As the browser counts the clicks of a mouse. */
  count: number;
  isTouch: boolean;
  /** In milliseconds. */
  time: number;
  x: number;
  y: number;
  /** The control with "data-repeats" that was pressed. */
  stepper?: unknown;
}

const DOUBLE_TAP_MILLISECONDS = 500;
const DOUBLE_TAP_PIXELS = 30;

/** Taps are counted here, since not every browser does that, and some count taps on neighbouring buttons. */
export function isSurplus(press: Press, before?: Press): boolean {
  if (press.stepper && press.stepper === before?.stepper) return false;
  if (!press.isTouch) return press.count > 1;
  if (!before || press.time - before.time >= DOUBLE_TAP_MILLISECONDS) return false;
  return Math.hypot(press.x - before.x, press.y - before.y) < DOUBLE_TAP_PIXELS;
}

let isTouch = false;
let isIgnored = false;
let lastPress: Press | undefined;
/** Of the last press that counted. */
let lastTarget: Element | undefined;

/** A tap also gives "mousedown", when the finger is lifted. */
function onMouseDown(event: MouseEvent): void {
  const target = event.target as Element;
  const press = {
    count: event.detail,
    isTouch,
    time: (event.view ?? window).performance.timeOrigin + event.timeStamp,
    x: event.screenX,
    y: event.screenY,
    stepper: target.closest("[data-repeats]"),
  };
  isIgnored = event.button === 0 && isSurplus(press, lastPress);
  lastPress = isIgnored ? { ...press, stepper: undefined } : press;
  if (!isIgnored) lastTarget = target;
  // The focus stays where the first click has put it. In a text, the second press still selects a word.
  else if (target !== lastTarget || target.closest("a, button")) event.preventDefault();
}

function onClick(event: MouseEvent): void {
  // A click by a key or a script has no count.
  if (!isIgnored || event.detail === 0) return;
  event.preventDefault();
  event.stopImmediatePropagation();
}

/** For the page, and for each frame in it that has links. */
export function ignoreSecondClicks(page: Document): void {
  page.addEventListener("pointerdown", ({ pointerType }) => (isTouch = pointerType !== "mouse"), true);
  page.addEventListener("mousedown", onMouseDown, true);
  page.addEventListener("click", onClick, true);
}
