// What the webmail and the page that draws a PDF file tell each other. The webmail trusts nothing that it is told.

/** PDF.js's names for its character maps, fonts and decoders. The build writes a file pdf-KIND.json for each. */
export const DATA_KINDS = ["cMapUrl", "standardFontDataUrl", "wasmUrl"];

/** The viewer's keys, which it does not get while the focus is in the frame. */
export const VIEWER_KEYS = ["Escape", "ArrowLeft", "ArrowRight"];

/** `files` are in base64, by their names. */
export type ToFrame = { pdf: ArrayBuffer } | { isZoomed: boolean } | { kind: string; files: Record<string, string> };

export type FromFrame = { state: "shown" | "locked" | "failed" } | { key: string } | { wants: string };
