// Fetches parts and images. A browser has six connections to a server, and the list and push need theirs.
import { fillUrl, JmapError, jmapSession, patiently, WEBMAIL_CAPABILITY } from "../jmap/client";
import type { BodyPart, Id } from "../jmap/types";
import { fileUrl } from "./parts";
import { isSafeImageType } from "./references";

const AT_ONCE = 3;

let freeSlots = AT_ONCE;
const waiting: (() => void)[] = [];

async function inTurn<T>(work: () => Promise<T>): Promise<T> {
  if (freeSlots > 0) freeSlots--;
  else await new Promise<void>((resolve) => waiting.push(resolve));
  try {
    return await work();
  } finally {
    const next = waiting.shift();
    if (next) next();
    else freeSlots++;
  }
}

/** `errors` names the error types of further statuses. */
async function fetchBlob(url: string, signal?: AbortSignal, errors: Record<number, string> = {}): Promise<Blob> {
  const failed = (): never => {
    signal?.throwIfAborted();
    throw new JmapError("network");
  };
  const response = await fetch(url, { signal }).catch(failed);
  if (response.ok) return response.blob().catch(failed);
  const type = errors[response.status] ?? { 401: "unauthorized", 404: "notFound" }[response.status];
  throw new JmapError(type ?? (response.status >= 429 ? "serverUnavailable" : "refused"));
}

export const fetchPart = (accountId: Id, blobId: Id | null, signal?: AbortSignal) =>
  patiently(() => fetchBlob(fileUrl(accountId, blobId, "part"), signal), signal);

/** A blob has the webmail's origin when it is opened in a tab, so its type must be one that runs nothing. */
export const asImage = (blob: Blob, type: string) =>
  blob.slice(0, blob.size, isSafeImageType(type) ? type : "image/png");

export const fetchImagePart = (accountId: Id, part: Pick<BodyPart, "blobId" | "type">, signal: AbortSignal) =>
  inTurn(async () => asImage(await fetchPart(accountId, part.blobId, signal), part.type));

export async function fetchRemoteImage(url: string, signal: AbortSignal): Promise<Blob> {
  const template = jmapSession.value?.capabilities[WEBMAIL_CAPABILITY]?.imageUrl as string | undefined;
  // The proxy's 502 is about the other server, and is final. A pause leaves the turn to other images.
  const attempt = () => inTurn(() => fetchBlob(fillUrl(template, { url }), signal, { 502: "notFound" }));
  const blob = await patiently(attempt, signal);
  return asImage(blob, blob.type);
}

/** The URL lasts until the signal. */
export function urlOf(blob: Blob, signal: AbortSignal): string {
  signal.throwIfAborted();
  const url = URL.createObjectURL(blob);
  signal.addEventListener("abort", () => URL.revokeObjectURL(url));
  return url;
}

/** Text that is valid UTF-8 is that, whatever its label says. */
export async function fetchText(accountId: Id, { blobId, charset }: BodyPart, signal: AbortSignal): Promise<string> {
  const bytes = await (await fetchPart(accountId, blobId, signal)).arrayBuffer();
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch {
    return new TextDecoder(charset ?? "utf-8").decode(bytes);
  }
}
