// The dialog in which an event is created or changed.
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { myAddress } from "../../core/session";
import { t } from "../../core/texts";
import { DialogForm, openDialog } from "../../ui/dialog";
import { hiddenCalendars, usualReminder } from "../choices";
import { ToolButton } from "../ui/icons";
import { UnsavedWarning } from "../ui/unsaved";
import { moveToCalendar, tellFailure } from "./actions";
import { ColourChoice, Row } from "./controls";
import { comingDates } from "./dates";
import type { When } from "./days";
import { ghost } from "./drag";
import { type Attendee, blankFields, type Fields, withOrganizer } from "./event";
import { GuestFields } from "./guests";
import { RepeatFields } from "./repeat_fields";
import { forEditor, useSaving } from "./saving";
import { scopesFor } from "./scope";
import { changesRule, type Edit, editAll, fieldsAt, isForAll, newObject, type Scope } from "./series";
import { calendarOf, inviteeOf, isMine, isOwn, isShown, isWritable, state } from "./store";
import { TimeFields, withWhen } from "./time_fields";
import { reminderText, titleOf } from "./words";
import type { Stored } from "./writes";

const REMINDER_MINUTES = [0, 5, 10, 15, 30, 60, 120, 1440, 2880, 10080];
const REMINDERS_MAX = 5;

const writableCalendars = () => state.calendars?.filter(isWritable) ?? [];

function Reminders({ minutes, set }: { minutes: number[]; set: (minutes: number[]) => void }) {
  const unused = [10, 60, 1440, ...REMINDER_MINUTES].find((one) => !minutes.includes(one)) ?? 0;
  return (
    <Row icon="bell">
      {minutes.map((own, index) => (
        <span key={index} class="cal-reminder">
          <select
            aria-label={t("calendar.reminder")}
            value={own}
            onChange={({ currentTarget }) =>
              set(minutes.map((one, at) => (at === index ? Number(currentTarget.value) : one)))
            }
          >
            {[...new Set([...REMINDER_MINUTES, own])].map((one) => (
              <option key={one} value={one}>
                {reminderText(one)}
              </option>
            ))}
          </select>
          <ToolButton
            icon="close"
            label={t("calendar.remove_reminder")}
            onClick={() => set(minutes.filter((_, at) => at !== index))}
          />
        </span>
      ))}
      {minutes.length < REMINDERS_MAX && (
        <ToolButton
          icon="plus"
          hasText={minutes.length === 0}
          label={t("calendar.add_reminder")}
          onClick={() => set([...minutes, unused])}
        />
      )}
    </Row>
  );
}

const asAttendee = (): Attendee => ({
  name: state.me?.name || null,
  email: myAddress(),
  status: "accepted",
  isRoom: false,
  isOptional: false,
});

/** The last day and the coming dates that saving would give the series. It has neither if saving would fail. */
function usePreview(base: Stored | undefined, edit: Edit, scope: Scope) {
  const { when, zone, rule } = edit.after;
  return useMemo(() => {
    if (!rule || scope === "this") return {};
    try {
      const object = base ? editAll(base.object, base.occurrence.recurrenceId, edit) : newObject(edit.after);
      const dates = comingDates(object, scope === "all" ? Date.now() : when.start);
      return { until: fieldsAt(object, undefined)?.rule?.until, dates };
    } catch {
      return {};
    }
    // eslint-disable-next-line react-hooks/exhaustive-deps -- No other field changes a date.
  }, [base, when, zone, rule, scope]);
}

function ScopeChoice({ scopes, scope, set }: { scopes: Scope[]; scope: Scope; set: (scope: Scope) => void }) {
  return (
    <select
      class="cal-scope"
      aria-label={t("calendar.change_series")}
      value={scope}
      onChange={(event) => set(event.currentTarget.value as Scope)}
    >
      {scopes.map((one) => (
        <option key={one} value={one}>
          {t(`calendar.scope.${one}`)}
        </option>
      ))}
    </select>
  );
}

function Editor({ initial, opened }: { initial: Fields; opened?: Stored }) {
  const [fields, setFields] = useState(initial);
  const set = (some: Partial<Fields>) => setFields((old) => ({ ...old, ...some }));
  const { base, before, store } = useSaving(initial, opened, set);
  const stored = base?.occurrence;
  const [calendar, setCalendar] = useState(
    stored?.calendar ?? (writableCalendars().find(isShown) ?? writableCalendars()[0])?.href ?? "",
  );
  const [chosenScope, setScope] = useState<Scope>("this");
  // The rule also follows the event's day, which is no change that the user has made to it.
  const [isRuleChanged, setRuleChanged] = useState(false);
  useEffect(() => () => ghost.set(undefined), []);

  const isInvited = !!stored && !!inviteeOf(stored);
  const isMoved = !!stored && calendar !== stored.calendar;
  const edit = { before, after: { ...fields, rule: isRuleChanged || !stored ? fields.rule : before.rule } };
  const scopes = (stored?.recurrenceId === undefined ? [] : scopesFor(stored)).filter(
    (one) => (one !== "this" || !isRuleChanged) && (one === "all" || !(isMoved || isForAll(edit))),
  );
  const scope = scopes.includes(chosenScope) ? chosenScope : (scopes[0] ?? "all");
  const { until, dates } = usePreview(base, edit, scope);
  // The last day moves with the series, unless the user has set the rule.
  const shownRule = fields.rule && until && stored && !changesRule(edit) ? { ...fields.rule, until } : fields.rule;

  const save = async () => {
    if (fields.when.end < fields.when.start + Number(fields.when.isAllDay))
      throw new Error(t("calendar.ends_too_early"));
    hiddenCalendars.set([calendarOf(calendar)?.name ?? ""], false);
    const changed = await store(calendar, scope, withOrganizer(stored?.attendees ?? [], edit.after, asAttendee()));
    if (changed && isMoved) moveToCalendar(changed, calendar).catch(tellFailure);
  };

  const rest = useRef<HTMLDivElement>(null);
  const target = calendarOf(calendar);
  const text = (name: "title" | "location" | "description") => ({
    "aria-label": t(`calendar.field.${name}`),
    placeholder: t(`calendar.field.${name}`),
    dir: "auto" as const,
    value: fields[name],
    onInput: ({ currentTarget }: { currentTarget: { value: string } }) => set({ [name]: currentTarget.value }),
  });
  return (
    <DialogForm
      submit={t("common.save")}
      run={save}
      choice={scopes.length > 0 && <ScopeChoice {...{ scopes, scope }} set={setScope} />}
    >
      <div class={isInvited ? "cal-editor" : "cal-editor cal-wide"}>
        {isInvited ? (
          <p class="muted">{t("calendar.only_organizer")}</p>
        ) : (
          <>
            <input class="cal-title" autocomplete="off" {...text("title")} />
            <button type="button" class="cal-skip" onClick={() => rest.current?.querySelector("input")?.focus()}>
              {t("calendar.skip_times")}
            </button>
            <div class="cal-times">
              <TimeFields fields={fields} set={set} />
              <RepeatFields
                fields={{ ...fields, rule: shownRule }}
                set={(rule) => (set({ rule }), setRuleChanged(true))}
              />
            </div>
            <GuestFields
              {...{ fields, set, dates }}
              isOfSeries={!!fields.rule && scope !== "this"}
              uid={stored?.uid}
              setWhen={(when) => set(withWhen(fields, when))}
            />
          </>
        )}
        <div ref={rest} class="cal-rest">
          {!isInvited && (
            <>
              <Row icon="pin">
                <input autocomplete="off" {...text("location")} />
              </Row>
              <Row icon="document">
                <textarea rows={3} {...text("description")} />
              </Row>
            </>
          )}
          <Reminders minutes={fields.reminders} set={(reminders) => set({ reminders })} />
          <Row icon="calendar">
            <select
              aria-label={t("mail.section.calendar")}
              value={calendar}
              onChange={(event) => setCalendar(event.currentTarget.value)}
            >
              {writableCalendars().map(({ href, title }) => (
                <option key={href} value={href}>
                  {title}
                </option>
              ))}
            </select>
            <select
              aria-label={t("calendar.field.isFree")}
              value={String(fields.isFree)}
              onChange={(event) => set({ isFree: event.currentTarget.value === "true" })}
            >
              <option value="false">{t("calendar.busy")}</option>
              <option value="true">{t("calendar.free")}</option>
            </select>
            {!isInvited && target && (isOwn(target) || fields.isPrivate) && (
              <label class="checkbox">
                <input
                  type="checkbox"
                  checked={fields.isPrivate}
                  onChange={(event) => set({ isPrivate: event.currentTarget.checked })}
                />
                {t("calendar.private")}
              </label>
            )}
          </Row>
          {!isInvited && (
            <Row>
              <ColourChoice form="css" usual={target?.colour} value={fields.colour} set={(colour) => set({ colour })} />
            </Row>
          )}
        </div>
      </div>
      <UnsavedWarning fields={fields} />
    </DialogForm>
  );
}

export function editNewEvent(when: When, some: Partial<Fields> = {}): void {
  const reminders = when.isAllDay || usualReminder.value === "off" ? [] : [Number(usualReminder.value)];
  openDialog(t("calendar.new_event"), <Editor initial={forEditor({ ...blankFields(when, ""), reminders, ...some })} />);
}

export function editEvent(stored: Stored): void {
  const { occurrence } = stored;
  openDialog(
    inviteeOf(occurrence) ? titleOf(occurrence) : t("calendar.edit_event"),
    <Editor initial={forEditor(occurrence)} opened={stored} />,
  );
}

export function editCopy({ occurrence: original }: Stored): void {
  const attendees = original.attendees.filter((one) => !isMine(one)).map((one) => ({ ...one, status: "needs-action" }));
  editNewEvent(original.when, { ...original, attendees, organizer: undefined, isCancelled: false });
}
