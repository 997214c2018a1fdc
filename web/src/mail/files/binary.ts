// Mail has no one encoding, so it is handled as text with one character for each byte.
import type { Bytes } from "../../core/zip";

const ARGUMENTS_MAX = 8192;

export function toBinary(bytes: Uint8Array): string {
  let text = "";
  for (let at = 0; at < bytes.length; at += ARGUMENTS_MAX)
    text += Reflect.apply(String.fromCharCode, null, bytes.subarray(at, at + ARGUMENTS_MAX)) as string;
  return text;
}

export function fromBinary(text: string): Bytes {
  const bytes = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at++) bytes[at] = text.charCodeAt(at);
  return bytes;
}

export const binaryOf = async (blob: Blob) => toBinary(new Uint8Array(await blob.arrayBuffer()));
