// The empty page for a message. No script runs in it, and its own policy lets it load nothing (docs/design/webmail.md).

/** Never with "allow-scripts", since the page has our origin. */
export function newFrame(permissions: string): HTMLIFrameElement {
  const frame = document.createElement("iframe");
  frame.setAttribute("sandbox", `allow-same-origin ${permissions}`);
  frame.src = "frame.html";
  return frame;
}

/** Undefined while it loads, and if the frame has an error page instead, such as a load balancer's, which lacks the policy. */
export function emptyPageIn(frame: HTMLIFrameElement): Document | undefined {
  const page = frame.contentDocument;
  const policy = page?.querySelector(`meta[http-equiv="Content-Security-Policy"][content^="default-src 'none'"]`);
  return policy && page?.readyState === "complete" ? page : undefined;
}

export function addStyle(parent: ParentNode, css: string): void {
  parent.append(Object.assign(document.createElement("style"), { textContent: css }));
}

const FOR_LINKS = "allow-popups allow-popups-to-escape-sandbox";
/** By then the open message has been drawn. */
const SPARE_DELAY_MILLISECONDS = 150;

/** Unlike other ways to move a frame, it keeps the frame's page. Not all browsers have it. */
const { moveBefore } = Element.prototype as { moveBefore?: (this: Element, node: Node, before: null) => void };

let spare: HTMLIFrameElement | undefined;
let spareTimer: ReturnType<typeof setTimeout> | undefined;

/** Loading a frame takes longer than all else in opening a message, so one is kept ready. */
export function prepareSpareFrame(): void {
  if (!moveBefore || spare) return;
  clearTimeout(spareTimer);
  spareTimer = setTimeout(() => {
    spare = document.body.appendChild(Object.assign(newFrame(FOR_LINKS), { hidden: true }));
  }, SPARE_DELAY_MILLISECONDS);
}

/** A frame that has never had a message. Its page may still be loading. */
export function addFrameTo(holder: Element): HTMLIFrameElement {
  const frame = spare ?? newFrame(FOR_LINKS);
  spare = undefined;
  if (moveBefore && emptyPageIn(frame)) moveBefore.call(holder, frame, null);
  else holder.append(frame);
  frame.hidden = false;
  prepareSpareFrame();
  return frame;
}
