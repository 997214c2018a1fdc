// Which CSS a message may use. The values come from the browser's own parser.

/** What is not listed may load something, as image-set() does. */
const FUNCTIONS =
  /^(|rgba?|hsla?|hwb|(ok)?l(ab|ch)|color(-mix)?|light-dark|calc|min|max|clamp|var|rect|inset|minmax|repeat|fit-content|counters?|(-webkit-)?(repeating-)?(linear|radial|conic)-gradient|(translate|scale|skew)[xy]?|rotate|matrix)$/i;
/** They move or flash, cost much time to draw, follow the frame's height, or take choices from the reader. */
const BARRED_PROPERTIES =
  /^(-\w+-)?(animation|transition|view-transition|cursor|(backdrop-)?filter|color-scheme|user-select|user-modify|pointer-events|writing-mode|all)\b/;
/** The frame is as high as its content, so a length that depends on the frame's height would grow without end. */
const VIEWPORT_HEIGHT = /\d([sld]?v|cq)(h|b|min|max)\b/i;
const QUOTED_URL = /url\("((?:[^"\\]|\\.)*)"\)/g;

/** Undefined if the declaration has to go. `imageUrl` gives what may stand for the URL of an image. */
export function safeValue(
  property: string,
  value: string,
  imageUrl: (url: string) => string | undefined,
): string | undefined {
  if (value === "" || BARRED_PROPERTIES.test(property)) return undefined;
  if (property === "position" && !/^(static|relative|absolute)$/.test(value)) return undefined;
  const mayHaveImage = property === "background-image" || property === "list-style-image";
  const rest = mayHaveImage ? value.replace(QUOTED_URL, " ") : value;
  const functions = rest.split("(").slice(0, -1);
  const isListed = (before: string) => FUNCTIONS.test(before.split(/[^\w-]/).pop() ?? "");
  if (rest.includes("\\") || VIEWPORT_HEIGHT.test(rest) || !functions.every(isListed)) return undefined;
  return value.replace(QUOTED_URL, (_, url: string) => {
    const safe = imageUrl(url);
    return safe ? `url("${safe}")` : "none";
  });
}

/** Close enough to the cascade for the selectors that mail uses. */
export const specificityOf = (selector: string) =>
  (selector.match(/#/g)?.length ?? 0) * 10_000 +
  (selector.match(/[.[:]/g)?.length ?? 0) * 100 +
  (selector.match(/(^|[\s>+~])[a-z]/gi)?.length ?? 0);
