import { Component, type ComponentChildren, h } from "preact";
import { choiceChanges } from "../../core/choices";
import { language } from "../../core/texts";

interface Props {
  draw: () => ComponentChildren;
  inputs: unknown[];
}

// Elements kept by useMemo would do the same, but each refers to its first parent, and so keeps all earlier lists alive.
class Steady extends Component<Props> {
  override shouldComponentUpdate({ inputs }: Props): boolean {
    const before = this.props.inputs;
    return inputs.length !== before.length || inputs.some((input, index) => input !== before[index]);
  }

  override render(): ComponentChildren {
    return this.props.draw();
  }
}

/**
 * It is not drawn again while the inputs, the language, the choices and the day are the same. Handlers in it must not
 * rely on other values of the drawing that made them.
 */
export const steady = (draw: () => ComponentChildren, inputs: unknown[]) =>
  h(Steady, { draw, inputs: [language.value, choiceChanges.value, new Date().getDate(), ...inputs] });
