// Saves what an editor has. Whatever stands in the way is told once, and saving again goes ahead, so no text is stranded.
import { useRef, useState } from "preact/hooks";
import { t, word } from "../../core/texts";
import { change, create, explained } from "./actions";
import { changedFields, type Fields, isSame, picked } from "./event";
import type { Scope } from "./series";
import type { Occurrence } from "./server";
import { inviteeOf } from "./store";
import { repeatText, titleOf, whenText } from "./words";
import { Conflict, Missing, type Stored, Warning } from "./writes";
import { browserZone, namedZone } from "./zones";

const NAMED_DATES_MAX = 5;

/** Times are shown in the event's own zone if it has one that the browser knows. */
export function forEditor(fields: Fields): Fields {
  const isOwnZone = fields.zone && namedZone(fields.zone) && (fields.zone !== "UTC" || fields.rule);
  return { ...fields, zone: isOwnZone ? fields.zone : browserZone() };
}

/** `before` is the version on which the edit builds. It and `base` follow a date that somebody has moved. */
export function useSaving(initial: Fields, opened: Stored | undefined, set: (some: Partial<Fields>) => void) {
  const [{ base, before }, setVersion] = useState({ base: opened, before: initial });
  const told = useRef({ overruled: [] as string[], isDeleted: false }).current;

  const follow = ({ occurrence, object }: Stored, after: Fields) => {
    const names = ["when", "zone", "rule"] as const;
    const moved = forEditor(occurrence);
    set(
      picked(
        moved,
        names.filter((name) => isSame(before[name], after[name])),
      ),
    );
    // Without its ETag, the next attempt compares the other fields with theirs too.
    setVersion({
      base: { occurrence: { ...occurrence, etag: "" }, object },
      before: { ...before, ...picked(moved, names) },
    });
    return t("calendar.moved_elsewhere", { when: whenText(occurrence.when) });
  };
  const objectionText = (error: unknown, after: Fields): string | undefined => {
    if (error instanceof Missing && error.successor) return follow(error.successor, after);
    if (error instanceof Missing && base && !inviteeOf(base.occurrence)) {
      told.isDeleted = true;
      return t("calendar.deleted_elsewhere");
    }
    const text =
      error instanceof Warning ? warningText(error) : error instanceof Conflict ? conflictText(error) : undefined;
    if (text) told.overruled.push((error as Error).message);
    return text;
  };

  /** Gives the occurrence, unless it has created an event. */
  const store = async (calendar: string, scope: Scope, after: Fields): Promise<Occurrence | undefined> => {
    try {
      if (!base) return void (await create(calendar, after));
      // The guests of the deleted event have been told that it is cancelled.
      if (told.isDeleted)
        return void (await create(calendar, { ...after, rule: undefined, organizer: undefined, attendees: [] }));
      const { occurrence, object: seen } = base;
      if (changedFields(before, after).length > 0)
        await change({ occurrence, scope, seen, overruled: told.overruled }, { before, after });
      return occurrence;
    } catch (error) {
      const text = objectionText(error, after);
      throw text ? new Error(text) : explained(error);
    }
  };
  return { base, before, store };
}

const ruleTextOf = ({ rule }: Fields) => (rule ? repeatText(rule) : t("calendar.no_repeat"));

/** What somebody else has saved for these fields, so that the user can take it into their own version. */
function conflictText({ names, theirs }: Conflict): string | undefined {
  if (!theirs) return undefined;
  const texts: Partial<Record<keyof Fields, string>> = {
    title: theirs.title,
    location: theirs.location,
    description: theirs.description,
    when: whenText(theirs.when),
    rule: ruleTextOf(theirs),
  };
  const lines = names.map((name) => [word("calendar.field", name), texts[name]].filter(Boolean).join(": "));
  return t("calendar.conflict", { changes: lines.join("\n") });
}

function warningText({ kind, events }: Warning): string {
  const lines = events.map((one) =>
    kind === "shortened" ? ruleTextOf(one) : `${whenText(one.when)}: ${titleOf(one)}`,
  );
  const [some, count] = [lines.slice(0, NAMED_DATES_MAX).join("\n"), lines.length - NAMED_DATES_MAX];
  return t(`calendar.warning.${kind}`, { lines: count > 0 ? t("common.and_more", { some, count }) : some });
}
