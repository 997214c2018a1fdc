// Requests to the HTTP API (docs/reference/http-api.md), with the session's cookie.
import type { Routes } from "./api_types";
import { warn, type Warning } from "./warnings";

export type Arguments = Record<string, unknown>;

type Method = keyof Routes;
export type Route<M extends Method> = keyof Routes[M] & string;
/** Those of the path, the query and the body together. */
export type ArgumentsOf<M extends Method, R extends Route<M>> = Routes[M][R] extends { arguments: infer A } ? A : never;
export type ResultOf<M extends Method, R extends Route<M>> = Routes[M][R] extends { result: infer T } ? T : never;
/** A last parameter that may be left out if it has no required member. */
export type Trailing<A> = Record<string, never> extends A ? [parameters?: A] : [parameters: A];

export class ApiError extends Error {
  /** `code` is that of the API, or "network" if no response has come. */
  constructor(
    readonly code: string,
    detail: string,
  ) {
    super(detail);
  }
}

/** Gets the event "ended" when the server no longer knows the session. */
export const sessionEvents = new EventTarget();

// With these characters a stranger could make an address read as another one.
const BIDI_CONTROLS = /[\u202a-\u202e\u2066-\u2069]/g;

function queryOf(parameters: Arguments): string {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(parameters)) {
    for (const one of [value].flat() as (string | undefined)[])
      if (one !== undefined && one !== "") query.append(name, one);
  }
  return `?${query.toString()}`;
}

const segmentOf = (value: unknown) => encodeURIComponent(String(value)).replace("%40", "@");

/** Unchecked by the compiler; pages use `api`. A name in braces in `route` stands for that argument. */
export async function request<T>(method: Method, route: string, given: Arguments = {}): Promise<T> {
  const parameters = { ...given };
  const path = route.replace(/\{(\w+)\}/g, (_, name: string) => {
    delete parameters[name];
    return segmentOf(given[name]);
  });
  const hasBody = method !== "GET" && method !== "DELETE";
  let response: Response;
  let answer: unknown;
  try {
    response = await fetch(`/api/v1${path}${hasBody ? "" : queryOf(parameters)}`, {
      method,
      headers: { "X-Posthorn-Console": "1", "Content-Type": "application/json" },
      body: hasBody ? JSON.stringify(parameters) : null,
    });
    answer = JSON.parse(await response.text(), (_, value: unknown) =>
      typeof value === "string" ? value.replace(BIDI_CONTROLS, "\ufffd") : value,
    );
  } catch {
    throw new ApiError("network", "");
  }
  if (response.ok) {
    if (method !== "GET" && !given.dry_run) warn((answer as { warnings?: Warning[] }).warnings ?? []);
    return answer as T;
  }
  if (response.status === 401 && !(method === "POST" && path === "/session"))
    sessionEvents.dispatchEvent(new Event("ended"));
  const problem = answer as { code: string; detail: string };
  throw new ApiError(problem.code, problem.detail);
}

const verb =
  <M extends Method>(method: M) =>
  <R extends Route<M>>(route: R, ...[parameters]: Trailing<ArgumentsOf<M, R>>) =>
    request<ResultOf<M, R>>(method, route, parameters as Arguments | undefined);

export const api = {
  get: verb("GET"),
  post: verb("POST"),
  put: verb("PUT"),
  patch: verb("PATCH"),
  delete: verb("DELETE"),
};

/** A link whose values are escaped: path`#/accounts/${address}`. */
export function path(parts: TemplateStringsArray, ...values: (string | number)[]): string {
  return String.raw(parts, ...values.map(segmentOf));
}
