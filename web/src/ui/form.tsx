// Forms and their fields. A field keeps its own value, and the form reads all of them by name when it is submitted.
import type { ComponentChildren, InputHTMLAttributes } from "preact";
import { useEffect, useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import { splitList } from "../core/format";
import { t } from "../core/texts";
import { finish } from "./action";
import { Failure } from "./states";

export class Values {
  constructor(private readonly data: FormData) {}

  /** As it was typed, which a password has to stay. */
  exact(name: string): string {
    const value = this.data.get(name);
    return typeof value === "string" ? value : "";
  }
  text(name: string): string {
    return this.exact(name).trim();
  }
  number(name: string): number {
    return Number(this.text(name));
  }
  list(name: string): string[] {
    return splitList(this.exact(name));
  }
  flag(name: string): boolean {
    return this.data.has(name);
  }
  all(name: string): string[] {
    return this.data.getAll(name) as string[];
  }
  file(name: string): File {
    return this.data.get(name) as File;
  }
  files(name: string): File[] {
    return this.data.getAll(name) as File[];
  }
}

export interface FormProps {
  submit: string;
  isDangerous?: boolean;
  /** For a role that may see the values and not save them. The fields are disabled, and there is no button. */
  isReadOnly?: boolean;
  /** If it gives a text, that is shown as the outcome. */
  run: (values: Values) => Promise<unknown>;
  onDone?: () => void;
  /** Stands before the submit button, and says what that is for. */
  choice?: ComponentChildren;
  /** Stands beside the submit button. */
  extra?: ComponentChildren;
  children?: ComponentChildren;
}

export function Form({ submit, isDangerous, isReadOnly, run, onDone, choice, extra, children }: FormProps) {
  const [state, setState] = useState<{ isBusy?: boolean; error?: unknown }>({});
  // A long dialog keeps its buttons in sight, but not what stands above them.
  const element = useRef<HTMLFormElement>(null);
  useLayoutEffect(() => {
    if (state.error === undefined || !element.current?.closest("dialog")) return;
    element.current.lastElementChild?.previousElementSibling?.scrollIntoView({ block: "nearest" });
  }, [state.error]);
  const send = async (form: HTMLFormElement) => {
    setState({ isBusy: true });
    try {
      const outcome = await run(new Values(new FormData(form)));
      setState({});
      onDone?.();
      finish(outcome);
    } catch (error) {
      setState({ error });
    }
  };
  if (isReadOnly)
    return (
      <fieldset class="form" disabled>
        {children}
        <p class="muted small">{t("common.read_only")}</p>
      </fieldset>
    );
  return (
    <form
      ref={element}
      class="form"
      onSubmit={(event) => {
        event.preventDefault();
        if (!state.isBusy) void send(event.currentTarget);
      }}
    >
      {children}
      {state.error !== undefined && <Failure error={state.error} />}
      <div class="actions">
        {choice}
        <button class={isDangerous ? "primary danger" : "primary"} aria-disabled={state.isBusy}>
          {submit}
        </button>
        {extra}
      </div>
    </form>
  );
}

export interface Labelled {
  name: string;
  label: string;
  hint?: string;
}

export function Field({
  label,
  hint,
  children,
}: Omit<Labelled, "name"> & { children: (ids: object) => ComponentChildren }) {
  const id = useId();
  return (
    <div class="field">
      <label for={id}>{label}</label>
      {children({ id, "aria-describedby": hint && `${id}-hint` })}
      {hint && (
        <p id={`${id}-hint`} class="muted small">
          {hint}
        </p>
      )}
    </div>
  );
}

export function Input({
  label,
  hint,
  initial,
  ...rest
}: Labelled & { initial?: string | number } & InputHTMLAttributes<HTMLInputElement>) {
  return (
    <Field label={label} hint={hint}>
      {(ids) => <input autocomplete="off" defaultValue={initial?.toString()} {...ids} {...rest} />}
    </Field>
  );
}

/** Not of the type "email", with which browsers refuse or change international addresses. */
export const AddressInput: typeof Input = (props) => (
  <Input required inputMode="email" autocapitalize="none" spellcheck={false} {...props} />
);

export const CurrentPassword = () => (
  <Input
    name="current_password"
    label={t("security.current")}
    type="password"
    autocomplete="current-password"
    required
  />
);

export function TextArea({
  name,
  label,
  hint,
  initial,
  required,
}: Labelled & { initial?: string; required?: boolean }) {
  return (
    <Field label={label} hint={hint}>
      {(ids) => <textarea name={name} rows={5} defaultValue={initial} required={required} {...ids} />}
    </Field>
  );
}

export type Options = (readonly [value: string, text: string])[];

/** With `value`, it shows that and not what was last chosen in it. */
export function Select({
  name,
  label,
  hint,
  options,
  initial,
  value: given,
  onChoice,
}: Labelled & { options: Options; initial?: string; value?: string; onChoice?: (value: string) => void }) {
  const [value, setValue] = useState(initial ?? options[0]?.[0]);
  const choose = (chosen: string) => {
    setValue(chosen);
    onChoice?.(chosen);
  };
  return (
    <Field label={label} hint={hint}>
      {(ids) => (
        <select name={name} value={given ?? value} onChange={(event) => choose(event.currentTarget.value)} {...ids}>
          {options.map(([its, text]) => (
            <option key={its} value={its}>
              {text}
            </option>
          ))}
        </select>
      )}
    </Field>
  );
}

export function Checkbox({
  name,
  label,
  initial,
  required,
}: Omit<Labelled, "hint"> & { initial?: boolean; required?: boolean }) {
  return (
    <label class="checkbox">
      <input type="checkbox" name={name} defaultChecked={initial} required={required} />
      {label}
    </label>
  );
}

/** Tells its text when typing pauses, or at Enter. */
export function SearchBox({
  label,
  initial,
  onSearch,
}: {
  label: string;
  initial?: string;
  onSearch: (text: string) => void;
}) {
  const timer = useRef(0);
  useEffect(() => () => clearTimeout(timer.current), []);
  const searchAfter = (milliseconds: number, text: string) => {
    clearTimeout(timer.current);
    timer.current = setTimeout(() => onSearch(text.trim()), milliseconds);
  };
  return (
    <Input
      name="search"
      type="search"
      label={label}
      initial={initial}
      maxLength={100}
      autocapitalize="none"
      onInput={(event) => searchAfter(400, event.currentTarget.value)}
      onKeyDown={(event) => event.key === "Enter" && searchAfter(0, event.currentTarget.value)}
    />
  );
}
