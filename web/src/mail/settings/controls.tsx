// The controls of choices. Each takes effect at once, and shows a change that another tab or browser has made.
import { type Choice, useChoice } from "../../core/choices";
import { Select } from "../../ui/form";

export function ChoiceSelect<Value extends string>({
  choice,
  label,
  hint,
  texts,
}: {
  choice: Choice<Value>;
  label: string;
  hint?: string;
  texts: Record<Value, string>;
}) {
  return (
    <Select
      name={choice.name}
      label={label}
      hint={hint}
      options={Object.entries<string>(texts)}
      value={useChoice(choice)}
      onChoice={(value) => choice.set(value as Value)}
    />
  );
}

export function ChoiceCheckbox({ choice, label }: { choice: Choice<"on" | "off">; label: string }) {
  return (
    <label class="checkbox">
      <input
        type="checkbox"
        checked={useChoice(choice) === "on"}
        onChange={(event) => choice.set(event.currentTarget.checked ? "on" : "off")}
      />
      {label}
    </label>
  );
}
