// Fits HTML to the width of a printed page, where nothing can be scrolled.
import { markLongWords } from "./frame_layout";
import { elementsOf } from "./sanitise";

export const PAPER_STYLE = `
body { margin: 0 !important }
img, table { max-width: 100% !important }
pre { white-space: pre-wrap }
[data-long] { overflow-wrap: anywhere }`;

/** What is given up, one after the other, while the content would have to shrink below that size. */
const CONCESSIONS: [zoomMin: number, property: string, value: string][] = [
  [0.6, "min-width", "0"],
  [0.6, "width", "auto"],
  [0.6, "text-wrap-mode", "wrap"],
  [0.4, "overflow-wrap", "anywhere"],
];
/** What is still wider has been placed far outside. */
const ZOOM_MIN = 0.25;

/** `host` has `body` in its shadow tree, and is as wide as the page. */
export function fitToPaper(host: HTMLElement, body: HTMLElement): void {
  const elements = elementsOf(body);
  // Only what overflows at the end of a line is measured.
  host.dir = getComputedStyle(body).direction;
  markLongWords(body);
  const scrolling = elements.filter((one) => /auto|scroll/.test(getComputedStyle(one).overflowX));
  for (const { style } of scrolling) {
    style.setProperty("overflow", "visible", "important");
    for (const property of ["height", "max-height"]) style.setProperty(property, "initial", "important");
  }
  const zoom = () => host.clientWidth / (host.scrollWidth || 1);
  for (const [zoomMin, property, value] of CONCESSIONS) {
    if (zoom() >= zoomMin) break;
    for (const one of elements) if (one.localName !== "img") one.style.setProperty(property, value, "important");
  }
  // Smaller letters are not exactly as much narrower.
  if (zoom() < 1) host.style.zoom = String(Math.max(ZOOM_MIN, zoom() * 0.98));
}
