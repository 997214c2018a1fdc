// How this browser's user likes to write.

export const UNDO_CHOICES = [0, 5, 10, 20, 30];
const USUAL_UNDO_SECONDS = 10;

export const undoSeconds = () =>
  UNDO_CHOICES.find((seconds) => String(seconds) === localStorage.getItem("mail.undo_seconds")) ?? USUAL_UNDO_SECONDS;
export const setUndoSeconds = (seconds: string) => localStorage.setItem("mail.undo_seconds", seconds);

export const prefersRichText = () => localStorage.getItem("mail.format") !== "plain";
export const setFormat = (format: string) => localStorage.setItem("mail.format", format);
