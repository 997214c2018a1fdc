// The question which events of a series an action is for, and whether the guests should really hear of it.
import { useEffect } from "preact/hooks";
import { t } from "../../core/texts";
import { closeDialog, openDialog } from "../../ui/dialog";
import { tellFailure } from "./actions";
import { ghost } from "./drag";
import type { Scope } from "./series";
import type { Occurrence } from "./server";
import { declinesByDeleting, inviteeOf, tellsGuests } from "./store";
import { titleOf } from "./words";

/** Only the organizer can split a series. */
export const scopesFor = (occurrence: Occurrence): Scope[] =>
  inviteeOf(occurrence) ? ["this", "all"] : ["this", "following", "all"];

const WORDS = {
  change: { series: "calendar.change_series", single: "common.save" },
  delete: { series: "calendar.delete_series", single: "calendar.delete" },
  answer: { series: "calendar.answer_series", single: "common.save" },
} as const;

interface Props {
  choices: [Scope, label: string][];
  /** Says who gets a message. */
  note: string | false;
  choose: (scope: Scope) => void;
}

function Question({ choices, note, choose }: Props) {
  useEffect(() => () => ghost.set(undefined), []);
  return (
    <div class="cal-scopes">
      {note && <p>{note}</p>}
      {choices.map(([scope, label]) => (
        <button key={scope} onClick={() => choose(scope)}>
          {label}
        </button>
      ))}
      <button class="tool" onClick={closeDialog}>
        {t("common.cancel")}
      </button>
    </div>
  );
}

/**
 * For a single event it asks only if somebody will get a message, which no undo takes back. It closes any dialog, and
 * tells if the action fails.
 */
export function withScope(
  occurrence: Occurrence,
  action: keyof typeof WORDS,
  act: (scope: Scope) => Promise<void>,
): void {
  const choose = (scope: Scope) => {
    closeDialog();
    ghost.set(undefined);
    act(scope).catch(tellFailure);
  };
  const isSingle = occurrence.recurrenceId === undefined;
  const note = tellsGuests(occurrence)
    ? t("calendar.guests_told", { done: "" })
    : action === "delete" && declinesByDeleting(occurrence) && t("calendar.organizer_told", { done: "" });
  if (isSingle && !note) return choose("all");
  const choices: Props["choices"] = isSingle
    ? [["all", t(WORDS[action].single)]]
    : scopesFor(occurrence).map((scope) => [scope, t(`calendar.scope.${scope}`)]);
  openDialog(isSingle ? titleOf(occurrence) : t(WORDS[action].series), <Question {...{ choices, note, choose }} />);
}
