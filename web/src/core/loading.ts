// Hooks that fetch what a page shows.
import { useEffect, useState } from "preact/hooks";
import { ApiError, type Arguments, type ArgumentsOf, request, type ResultOf, type Route, type Trailing } from "./api";
import { Store, useStore } from "./store";

/** It has both after a refresh that has failed. */
export interface Loading<T> {
  data?: T;
  error?: unknown;
}

const changes = new Store(0);
let runningLoads = 0;

/** After any other error the old data stays, and with it what the user has typed, or is shown only once. */
const isGone = (error: unknown) => error instanceof ApiError && ["not_found", "denied"].includes(error.code);

/** Fetches all that is shown again. It stays visible meanwhile. */
export const refresh = () => changes.set(changes.value + 1);

/** Runs `load` whenever `key` changes, and at each refresh. Without a key it loads nothing. */
export function useLoading<T>(key: string | undefined, load: (isWanted: () => boolean) => Promise<T>): Loading<T> {
  const [state, setState] = useState<Loading<T> & { key?: string }>({});
  const round = useStore(changes);
  useEffect(() => {
    let isWanted = true;
    if (key !== undefined) {
      const fail = (error: unknown) =>
        setState((old) => ({ key, error, data: old.key === key && !isGone(error) ? old.data : undefined }));
      runningLoads++;
      load(() => isWanted)
        .finally(() => runningLoads--)
        .then(
          (data) => isWanted && setState({ key, data }),
          (error: unknown) => isWanted && fail(error),
        );
    }
    return () => (isWanted = false);
    // eslint-disable-next-line react-hooks/exhaustive-deps -- The key stands for all that `load` depends on.
  }, [key, round]);
  return state.key === key ? state : {};
}

export function useGet<R extends Route<"GET">>(
  route: R | undefined,
  ...[parameters]: Trailing<ArgumentsOf<"GET", R>>
): Loading<ResultOf<"GET", R>> {
  return useLoading(route && route + JSON.stringify(parameters), () =>
    request("GET", route ?? "", parameters as Arguments | undefined),
  );
}

/** Not while something is loading: a refresh discards that, so the responses of a slow server would never be shown. */
export function useRefreshEvery(seconds: number): void {
  useEffect(() => {
    const timer = setInterval(() => document.hidden || runningLoads > 0 || refresh(), seconds * 1000);
    return () => clearInterval(timer);
  }, [seconds]);
}

export interface Paging<Row> extends Loading<Row[]> {
  number: number;
  /** Part of the cluster did not answer, so rows may be missing. */
  isIncomplete?: boolean;
  /** Of all pages, if the listing tells. */
  total?: number;
  previous?: () => void;
  next?: () => void;
}

const PAGE_ROWS = 50;

type RowOf<List> = List extends (infer Row)[] ? Row : never;

/**
 * The pages of a listing whose rows are its member `name`. The server may give short pages while it searches, so they are
 * gathered until one is full. With `scans` each request lets it look at that many rows.
 */
export function usePaging<R extends Route<"GET">, Name extends keyof ResultOf<"GET", R> & string>(
  route: R,
  name: Name,
  parameters: ArgumentsOf<"GET", R>,
  scans = PAGE_ROWS,
): Paging<RowOf<ResultOf<"GET", R>[Name]>> {
  type Row = RowOf<ResultOf<"GET", R>[Name]>;
  const query = route + JSON.stringify(parameters);
  const [visited, setVisited] = useState({ query, starts: [""] });
  const starts = visited.query === query ? visited.starts : [""];
  const page = useLoading(query + starts.join("\n"), async (isWanted) => {
    const rows: Row[] = [];
    let after = starts[starts.length - 1];
    let isIncomplete = false;
    let total: number | undefined;
    do {
      const answer = await request<{ next?: string; total?: number } & Record<string, Row[]>>("GET", route, {
        ...(parameters as Arguments),
        after,
        limit: scans,
      });
      rows.push(...(answer[name] ?? []));
      after = answer.next;
      total = answer.total;
      isIncomplete ||= "missing" in answer;
    } while (after !== undefined && rows.length < PAGE_ROWS && isWanted());
    return { rows, after, isIncomplete, total };
  });
  const after = page.data?.after;
  return {
    data: page.data?.rows,
    error: page.error,
    number: starts.length,
    isIncomplete: page.data?.isIncomplete,
    total: page.data?.total,
    previous: starts.length > 1 ? () => setVisited({ query, starts: starts.slice(0, -1) }) : undefined,
    next: after === undefined ? undefined : () => setVisited({ query, starts: [...starts, after] }),
  };
}
