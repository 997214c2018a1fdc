import { Store, useStore } from "../../core/store";

/** The same width as in the style sheets. */
const query = matchMedia("(max-width: 48rem)");
const isNarrow = new Store(query.matches);
query.addEventListener("change", () => isNarrow.set(query.matches));

/** Whether there is room for only one column. */
export const useIsNarrow = () => useStore(isNarrow);
