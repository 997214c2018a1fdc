// Opens the folds that hide more than the conversation has said already.
import { hasNewText } from "./new_text";
import type { Opened } from "./opened";

/** It is told of each fold that is made, with the text in it. */
export type FoldReview = (fold: HTMLDetailsElement, text: string) => void;

/** In doubt, a fold opens. */
export const foldReviewFor =
  (opened: Opened): FoldReview =>
  (fold, text) => {
    // The first message has nothing to be compared with, so its text need not wait hidden for the comparison.
    if (opened.account.thread(opened.email.threadId)?.[0]?.id === opened.email.id)
      return void (fold.open ||= hasNewText(text, []));
    void import("./earlier_texts")
      .then(({ isNewTo }) => isNewTo(opened, text))
      .catch(() => true)
      .then((opens) => (fold.open ||= opens));
  };
