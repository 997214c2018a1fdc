// Requests to the DAV server (docs/reference/calendars.md), with the session's cookie. They are repeated through
// outages and a new login. A refusal is thrown as an ApiError.
import { ApiError, sessionEvents } from "../../core/api";
import { JmapError, loginHeaders, pauseAfter, REQUEST_TIMEOUT_MILLISECONDS, setOffline } from "../jmap/client";
import { asPendingWrite } from "../lifecycle";
import { documentOf, element, findAll, type Markup, type Name, textIn } from "./xml";

/** They take about half a minute, which outlasts a failover. */
const ATTEMPTS_AFTER_SERVER_ERROR = 8;
/**
 * These are repeated until their outcome is known. One that was reported as failed might have taken effect, and the user
 * would invite everybody again, or be left with half of a split series.
 */
const WRITES = ["PUT", "DELETE", "MOVE"];

const ERROR_CODES: Record<number, string> = {
  400: "invalid",
  403: "denied",
  404: "not_found",
  409: "invalid",
  412: "changed",
  413: "too_large",
  507: "limit",
};

interface Request {
  headers?: Record<string, string>;
  body?: string | Blob;
}

/** The page's Trusted Types forbid DOMParser, so only XMLHttpRequest can read XML. The status is 0 without a response. */
function sendOnce(method: string, href: string, { headers, body }: Request): Promise<XMLHttpRequest> {
  return new Promise((resolve) => {
    const exchange = new XMLHttpRequest();
    exchange.open(method, href);
    // A file may take long to upload.
    if (!(body instanceof Blob)) exchange.timeout = REQUEST_TIMEOUT_MILLISECONDS;
    const all = { ...loginHeaders(), "Content-Type": "application/xml", "Cache-Control": "no-store", ...headers };
    for (const [name, value] of Object.entries(all)) exchange.setRequestHeader(name, value);
    exchange.onloadend = () => resolve(exchange);
    exchange.send(body);
  });
}

function refusalOf({ status, responseXML, responseText }: XMLHttpRequest): ApiError {
  const root = responseXML?.documentElement;
  const detail = root ? root.textContent?.trim() || root.firstElementChild?.localName : responseText.trim();
  return new ApiError(ERROR_CODES[status] ?? "other", detail?.replace(/\.$/, "") ?? "");
}

export async function send(method: string, href: string, request: Request = {}): Promise<XMLHttpRequest> {
  for (let attempt = 0; ; attempt++) {
    const response = await sendOnce(method, href, request);
    const { status } = response;
    const [isUnavailable, isWrite] = [[429, 502, 503, 504].includes(status), WRITES.includes(method)];
    setOffline(status === 0 || (isUnavailable && isWrite));
    if (status >= 200 && status < 300) return response;
    if (status === 401) sessionEvents.dispatchEvent(new Event("ended"));
    const mayPass = isUnavailable && (isWrite || attempt < ATTEMPTS_AFTER_SERVER_ERROR);
    if (status !== 0 && status !== 401 && !mayPass) throw refusalOf(response);
    await pauseAfter(new JmapError(status === 401 ? "unauthorized" : "network"), attempt);
  }
}

/** Whether the server has refused with this code. "changed" means that a precondition has failed. */
export const isRefusal = (error: unknown, code: string) => error instanceof ApiError && error.code === code;

/** Whether a listing has failed because the site or a policy has turned DAV off. */
export const isTurnedOff = (error: unknown) => isRefusal(error, "not_found") || isRefusal(error, "denied");

export interface Resource {
  href: string;
  /** Contains the properties. One that the resource does not have is empty. */
  properties: Element;
}

async function multistatus(method: string, href: string, depth: number, body: string): Promise<Resource[]> {
  const { responseXML } = await send(method, href, { headers: { Depth: String(depth) }, body });
  return findAll(responseXML?.documentElement, "d:response").map((properties) => ({
    href: textIn(properties, "d:href").trim(),
    properties,
  }));
}

export const wanted = (...properties: (Name | Markup)[]) =>
  element(
    "d:prop",
    properties.map((one) => (typeof one === "string" ? element(one) : one)),
  );

export const propfind = (href: string, depth: 0 | 1, ...properties: Name[]) =>
  multistatus("PROPFIND", href, depth, documentOf("d:propfind", [wanted(...properties)]));

export const report = (href: string, depth: 0 | 1, name: Name, content: Markup[]) =>
  multistatus("REPORT", href, depth, documentOf(name, content));

export async function proppatch(href: string, ...properties: Markup[]): Promise<void> {
  const body = documentOf("d:propertyupdate", [element("d:set", [wanted(...properties)])]);
  const [outcome] = await multistatus("PROPPATCH", href, 0, body);
  if (findAll(outcome?.properties, "d:status").some((status) => !status.textContent?.includes(" 200")))
    throw new ApiError("denied", "");
}

export interface Version {
  text: string;
  etag: string;
}

/** Undefined if it does not exist. */
export async function get(href: string): Promise<Version | undefined> {
  try {
    const response = await send("GET", href);
    // A proxy that compresses makes the ETag weak, and a weak one never matches.
    return { text: response.responseText, etag: response.getResponseHeader("ETag")?.replace(/^W\//, "") ?? "" };
  } catch (error) {
    if (isRefusal(error, "not_found")) return undefined;
    throw error;
  }
}

/**
 * Replaces the version with this ETag. Without one, the object must not exist yet. Returns whether that has caused mail to
 * a guest or an organizer.
 */
export async function put(href: string, type: string, text: string, etag?: string): Promise<boolean> {
  const condition: Record<string, string> = etag ? { "If-Match": etag } : { "If-None-Match": "*" };
  const headers = { "Content-Type": `${type}; charset=utf-8`, ...condition };
  return (await send("PUT", href, { headers, body: text })).getResponseHeader("Posthorn-Mail-Sent") === "T";
}

/** Succeeds if it is gone already, as it is when the response to an earlier attempt was lost. */
export async function remove(href: string, etag?: string): Promise<void> {
  try {
    await send("DELETE", href, { headers: etag ? { "If-Match": etag } : {} });
  } catch (error) {
    if (!isRefusal(error, "not_found")) throw error;
  }
}

export async function move(href: string, destination: string): Promise<void> {
  try {
    await send("MOVE", href, { headers: { Destination: destination, Overwrite: "F" } });
  } catch (error) {
    // The response to an earlier attempt may have been lost.
    if (!isRefusal(error, "not_found") || !(await get(destination))) throw error;
  }
}

export interface ImportResult {
  added: number;
  changed: number;
  unchanged: number;
  failed: number;
  /** In English. */
  problems: string[];
}

export async function importFile(collection: string, file: Blob): Promise<ImportResult> {
  const headers = { "Content-Type": "application/octet-stream" };
  return JSON.parse(
    (await asPendingWrite(send("POST", collection, { headers, body: file }))).responseText,
  ) as ImportResult;
}
