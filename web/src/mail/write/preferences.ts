// How the user likes to write.
import * as choices from "../choices";

export const UNDO_CHOICES = (choices.undoSeconds.values ?? []).map(Number);

export const undoSeconds = () => Number(choices.undoSeconds.value);
export const prefersRichText = () => choices.format.value === "rich";
