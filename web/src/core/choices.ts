// What a user has chosen about the look and the behaviour of the pages, as texts by name.
import { Store, useStore } from "./store";

const changes = new Store(0);

/** One setting. Its first value is the default; without a list of values, any text is valid and the default is empty. */
export class Choice<Value extends string = string> {
  constructor(
    readonly name: string,
    readonly values?: readonly [Value, ...Value[]],
  ) {}

  get value(): Value {
    const stored = (localStorage.getItem(`mail.${this.name}`) ?? "") as Value;
    return !this.values || this.values.includes(stored) ? stored : this.values[0];
  }

  set(value: Value): void {
    localStorage.setItem(`mail.${this.name}`, value);
    changes.set(changes.value + 1);
  }
}

/** The value of the choice. The component is drawn again when it changes. */
export function useChoice<Value extends string>(choice: Choice<Value>): Value {
  useStore(changes);
  return choice.value;
}
