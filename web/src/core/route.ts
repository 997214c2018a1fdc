// The place in the console. It follows the '#' of the address, so the server has one page and bookmarks work.
import { Store } from "./store";

// Single sign-on returns to the bare page, with "?oidc=" if it has failed. So the tab keeps its place meanwhile.
const PLACE_KEY = `place${location.pathname}`;

export function keepPlace(query: URLSearchParams): void {
  query.delete("oidc");
  sessionStorage.setItem(PLACE_KEY, `${query}${location.hash}`);
}

function returnToPlace(): void {
  const place = sessionStorage.getItem(PLACE_KEY);
  sessionStorage.removeItem(PLACE_KEY);
  // The user may have left the provider, and followed another link.
  if (!place || location.hash || !/^(\?oidc=\w+)?$/.test(location.search)) return;
  const url = new URL(`${location.search || "?"}&${place}`, location.href);
  url.searchParams.sort(); // It also drops an empty query.
  history.replaceState(null, "", url);
}

returnToPlace();

function readRoute(): string[] {
  try {
    return location.hash.split("/").slice(1).filter(Boolean).map(decodeURIComponent);
  } catch {
    return ["?"];
  }
}

export const route = new Store(readRoute());
addEventListener("hashchange", () => route.set(readRoute()));

export function goTo(place: string): void {
  location.hash = place;
}
