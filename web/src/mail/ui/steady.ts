import { useMemo } from "preact/hooks";
import { choiceChanges } from "../../core/choices";
import { language } from "../../core/texts";

/**
 * The same elements as last time, which Preact skips, while the inputs, the language, the choices and the day are the
 * same. Handlers in them must not rely on other values of the drawing that made them.
 */
export function useSteady<T>(draw: () => T, inputs: unknown[]): T {
  // eslint-disable-next-line react-hooks/exhaustive-deps -- The caller names what it draws from.
  return useMemo(draw, [language.value, choiceChanges.value, new Date().getDate(), ...inputs]);
}
