// The place in the console. It follows the '#' of the address, so the server has one page and bookmarks work.
import { Store } from "./store";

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
