// What a user has chosen for single folders.
import type { ChoiceMap } from "../core/choices";
import { folderColours } from "./choices";
import type { Id } from "./jmap/types";

export const chosenFor = (choice: ChoiceMap, accountId: Id, mailboxId: Id) => choice.get(`${accountId}/${mailboxId}`);

/** Without a value, the folder has the default again. */
export const chooseFor = (choice: ChoiceMap, accountId: Id, mailboxId: Id, value?: string) =>
  choice.set(`${accountId}/${mailboxId}`, value);

export const HUES = { blue: 255, green: 150, orange: 55, purple: 305, teal: 200, red: 25, yellow: 95, pink: 350 };
export type Colour = keyof typeof HUES | "grey";

/** Until the user chooses, the id decides, so that folders differ from the start and keep their colour when renamed. */
export function colourOf(accountId: Id, { id, role }: { id: Id; role: string | null }): Colour {
  const colours = Object.keys(HUES) as Colour[];
  const chosen = chosenFor(folderColours, accountId, id) as Colour;
  if (chosen === "grey" || colours.includes(chosen)) return chosen;
  const sum = [...id].reduce((all, letter) => all + letter.charCodeAt(0), 0);
  return (!role && colours[sum % colours.length]) || "grey";
}

/** For an element of the class "tinted". */
export const tintOf = (colour: Colour) =>
  colour === "grey" ? { "--chroma": "0.1" } : { "--hue": String(HUES[colour]) };
