// What a user has chosen for single folders. A choice holds all of them, as "account/mailbox=value" with spaces between.
import type { Choice } from "../core/choices";
import { folderColours } from "./choices";
import type { Id } from "./jmap/types";

/** A choice has a limited size, so the oldest entries go. */
const CHARACTERS_MAX = 4000;

export const chosenFor = (choice: Choice, accountId: Id, mailboxId: Id): string | undefined =>
  ` ${choice.value}`.split(` ${accountId}/${mailboxId}=`)[1]?.split(" ")[0];

/** Without a value, the folder has the default again. */
export function chooseFor(choice: Choice, accountId: Id, mailboxId: Id, value?: string): void {
  const start = `${accountId}/${mailboxId}=`;
  const entries = choice.value.split(" ").filter((entry) => entry && !entry.startsWith(start));
  if (value) entries.push(start + value);
  while (entries.join(" ").length > CHARACTERS_MAX) entries.shift();
  choice.set(entries.join(" "));
}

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
