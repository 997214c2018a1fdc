// A quota in a form: GiB for people, bytes for the API.
import { Input, type Values } from "../ui/form";

const GIB = 1024 ** 3;

export const SizeInput = ({ bytes, ...rest }: { name: string; label: string; hint?: string; bytes?: number }) => (
  <Input type="number" min={0} step="any" initial={bytes && Number((bytes / GIB).toPrecision(12))} {...rest} />
);

/** Undefined: the field is empty. */
export const bytesIn = (values: Values, name: string) =>
  values.text(name) === "" ? undefined : Math.round(values.number(name) * GIB);

/** An account's limit as the API takes it. */
export function quotaIn(values: Values, name: string): number | "none" | "default" {
  const bytes = bytesIn(values, name);
  return bytes === 0 ? "none" : (bytes ?? "default");
}
