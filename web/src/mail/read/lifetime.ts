import { useEffect, useState } from "preact/hooks";

/** Ends when the component goes. */
export function useLifetime(): AbortSignal {
  const [ending] = useState(() => new AbortController());
  useEffect(() => () => ending.abort(), [ending]);
  return ending.signal;
}
