import assert from "node:assert/strict";
import { test } from "node:test";
import { type Standing, standingOf, storedTimeOf, type Verdict } from "./standing";

const object = (...events: string[]) =>
  `BEGIN:VCALENDAR ${events.map((one) => `BEGIN:VEVENT UID:u DTSTART:20300107T090000Z ${one} END:VEVENT`).join(" ")} END:VCALENDAR`
    .split(/\s+/)
    .join("\r\n");

const [FIRST, SECOND] = [object("SEQUENCE:1"), object("SEQUENCE:2")];
const CANCELLED = object("SEQUENCE:2 STATUS:CANCELLED");
const MOVED = "RECURRENCE-ID:20300114T090000Z";

const current = (effect: Verdict["effect"]): Verdict => ({ state: "current", effect, doubt: null, proposal: null });
const pending = (effect: Verdict["effect"]): Verdict => ({ ...current(effect), state: "pending" });
const [KNOWN, OLD] = [current("known"), current("outdated")];
const REFUSED: Verdict = { ...current("not_organizer"), state: "refused" };
const proposed = (state: NonNullable<Verdict["proposal"]>["state"], is_for_series = false): Verdict => ({
  ...KNOWN,
  proposal: { state, is_for_series },
});

const CASES: [Standing, string, Verdict, string, string?][] = [
  ["new", "request", pending("added"), FIRST],
  ["new", "request", { ...pending("added"), doubt: "other_sender" }, FIRST],
  ["filed", "request", KNOWN, FIRST, FIRST],
  ["update_pending", "request", pending("updated"), SECOND, FIRST],
  ["outdated", "request", OLD, FIRST, SECOND],
  ["outdated", "request", OLD, FIRST, object("SEQUENCE:1 LOCATION:Elsewhere")],
  ["filed", "request", KNOWN, FIRST, object(`${MOVED} SEQUENCE:5`, "SEQUENCE:1")],
  ["outdated", "request", OLD, object(`${MOVED} SEQUENCE:4`), object("SEQUENCE:1", `${MOVED} SEQUENCE:5`)],
  ["cancelled_since", "request", OLD, FIRST, CANCELLED],
  ["absent", "request", current("own_meeting"), FIRST],
  ["cancel_pending", "cancel", pending("cancelled"), CANCELLED, FIRST],
  ["cancel_done", "cancel", KNOWN, CANCELLED, CANCELLED],
  ["outdated", "cancel", OLD, CANCELLED, object("SEQUENCE:3")],
  ["reply_pending", "reply", pending("answered"), FIRST, FIRST],
  ["reply_done", "reply", KNOWN, FIRST, object("SEQUENCE:1 SUMMARY:Longer")],
  ["outdated", "reply", OLD, FIRST, SECOND],
  ["refused", "request", REFUSED, SECOND],
  ["doubted", "cancel", { ...REFUSED, doubt: "other_sender" }, CANCELLED, FIRST],
  ["doubted", "reply", { ...pending("answered"), doubt: "uninvited" }, FIRST, FIRST],
  ["reply_pending", "counter", { ...proposed("open"), state: "pending", effect: "proposed" }, FIRST, FIRST],
  ["reply_done", "counter", KNOWN, FIRST, FIRST],
  ["proposal_open", "counter", proposed("open"), FIRST, FIRST],
  ["proposal_for_series", "counter", proposed("open", true), FIRST, FIRST],
  ["proposal_taken", "counter", proposed("taken"), FIRST, SECOND],
  ["proposal_refused", "counter", proposed("refused"), FIRST, FIRST],
  ["outdated", "counter", proposed("outdated"), FIRST, FIRST],
  ["proposal_refused", "declinecounter", current("proposal_refused"), FIRST, FIRST],
];

test("the standing of a message follows from the server's state and the stored event", () => {
  CASES.forEach(([expected, ...given], row) => assert.equal(standingOf(...given), expected, `row ${row}`));
});

test("a date of a series has a stored time, and the whole series has none", () => {
  const series = object("RRULE:FREQ=WEEKLY");
  assert.equal(storedTimeOf(object(MOVED), series)?.start, Date.UTC(2030, 0, 14, 9));
  assert.equal(storedTimeOf(series, series), undefined);
});
