// What the first list does not need.
import { withModule } from "../ui/lazy";
import type * as Later from "./later";

let loaded: typeof Later | undefined;

/** It is called soon after the start, so that the keys which follow a shortcut go to its dialog. */
export const loadLater = async () => (loaded ??= await import("./later"));

export const withLater = (run: (module: typeof Later) => void) => (loaded ? run(loaded) : withModule(loadLater(), run));
