import assert from "node:assert/strict";
import { test } from "node:test";
import { stringify } from "../dav/content_lines";
import { DAY, HOUR } from "./days";
import { blankFields, conflictsOf, type Fields } from "./event";
import { editFollowing, editInPlace, endBefore } from "./following";
import { droppedDates } from "./meanwhile";
import type { Rule } from "./rule";
import {
  editAll,
  editInstance,
  EmptySeries,
  fieldsAt,
  ImmovableSeries,
  isForAll,
  newObject,
  removeInstance,
} from "./series";
import { answersOf, at, berlin, editOf, guest, inStep, linesOf, objectOf, series, shiftedBy } from "./series_testing";

test("an edit keeps the properties, parameters and components that the page does not know", () => {
  const unknown = ["X-PHONE;X-KIND=a:b\\,c", "ATTENDEE;X-NUM-GUESTS=2;PARTSTAT=ACCEPTED:MAILTO:Bob@a.test", "URL:"];
  const alarm = "BEGIN:VALARM ACTION:EMAIL TRIGGER:-PT10M X-WR-ALARMUID:1 END:VALARM";
  const object = objectOf(
    `DTSTART:20270301T090000Z DURATION:PT1H SUMMARY;LANGUAGE=de:Alt ${unknown.join(" ")} ${alarm}`,
  );
  const text = stringify(
    editAll(
      object,
      undefined,
      editOf(object, undefined, (old) => ({ ...shiftedBy(HOUR)(old), title: "a\r\nEND:VEVENT;", reminders: [10] })),
    ),
  );
  for (const line of [
    ...unknown,
    alarm.replaceAll(" ", "\r\n"),
    "SUMMARY;LANGUAGE=de:a\\nEND:VEVENT\\;",
    "DTEND:20270301T110000Z",
    "ACTION:DISPLAY",
    "SEQUENCE:1",
  ])
    assert.ok(text.includes(`\r\n${line}\r\n`), line);
  assert.doesNotMatch(text, /DURATION/);
});

test("a new series begins on its first weekday, ends in UTC, and describes its zone", () => {
  const when = { isAllDay: false, start: at("03-02T08:00"), end: at("03-02T09:00") };
  const object = newObject({
    ...blankFields(when, "Europe/Berlin"),
    rule: { freq: "WEEKLY", byday: ["MO", "TH"], until: "2027-04-01" },
  });
  assert.deepEqual(linesOf(object), [
    "DTEND@:20270304T100000 DTSTART@:20270304T090000 RRULE:FREQ=WEEKLY;BYDAY=MO,TH;UNTIL=20270401T215959Z",
  ]);
  assert.match(stringify(object), /BEGIN:VTIMEZONE\r\nTZID:Europe\/Berlin/);
});

test("whole days are dates", () => {
  const object = newObject(
    blankFields({ isAllDay: true, start: at("03-02T00:00"), end: at("03-04T00:00") }, "Asia/Tokyo"),
  );
  assert.deepEqual(linesOf(object), ["DTEND;VALUE=DATE:20270304 DTSTART;VALUE=DATE:20270302"]);
});

test("'this' adds one override in the series' zone, and changes that one the next time", () => {
  const [object, id] = [objectOf(series("FREQ=WEEKLY", "X-KEPT:1")), at("04-05T07:00")];
  const once = editInstance(object, id, editOf(object, id, shiftedBy(HOUR)));
  const twice = editInstance(once, id, editOf(once, id, shiftedBy(0, HOUR)));
  assert.deepEqual(linesOf(twice), [
    linesOf(object)[0],
    "DTEND@:20270405T120000 DTSTART@:20270405T100000 RECURRENCE-ID@:20270405T090000",
  ]);
  assert.deepEqual(linesOf(twice, "X-KEPT|SEQUENCE"), ["X-KEPT:1", "SEQUENCE:2 X-KEPT:1"]);
});

test("'all' takes the weekday, the end, exclusions and overrides along, across a clock change", () => {
  const renamed = `${berlin("RECURRENCE-ID", "0315T0900")} ${berlin("DTSTART", "0315T0900")} ${berlin("DTEND", "0315T1000")}`;
  const movedAlone = `${berlin("RECURRENCE-ID", "0322T0900")} ${berlin("DTSTART", "0325T1500")} ${berlin("DTEND", "0325T1600")}`;
  const object = objectOf(
    series("FREQ=WEEKLY;BYDAY=MO;UNTIL=20270412T070000Z", "EXDATE:20270308T080000Z"),
    renamed,
    movedAlone,
  );
  const id = at("04-05T07:00");
  assert.deepEqual(linesOf(editAll(object, id, editOf(object, id, shiftedBy(DAY + HOUR)))), [
    "DTEND@:20270302T110000 DTSTART@:20270302T100000 EXDATE@:20270309T100000 RRULE:FREQ=WEEKLY;BYDAY=TU;UNTIL=20270413T080000Z",
    "DTEND@:20270316T110000 DTSTART@:20270316T100000 RECURRENCE-ID@:20270316T100000",
    "DTEND@:20270325T160000 DTSTART@:20270325T150000 RECURRENCE-ID@:20270323T100000",
  ]);
});

test("a rule follows its series to another day", () => {
  const rows: [rule: string, id: string, days: number, start: string, moved: string][] = [
    ["FREQ=MONTHLY;BYDAY=1MO", "04-05T07:00", 8, "0309", "FREQ=MONTHLY;BYDAY=2TU"],
    ["FREQ=MONTHLY;BYDAY=MO;BYSETPOS=1", "04-05T07:00", -4, "0304", "FREQ=MONTHLY;BYDAY=1TH"],
    ["FREQ=MONTHLY;BYMONTHDAY=1", "04-01T07:00", 3, "0304", "FREQ=MONTHLY;BYMONTHDAY=4"],
    ["FREQ=WEEKLY;INTERVAL=2;BYDAY=MO,SU", "03-15T08:00", 1, "0302", "FREQ=WEEKLY;INTERVAL=2;BYDAY=TU,MO;WKST=TU"],
    ["FREQ=DAILY;COUNT=5", "03-03T08:00", -2, "0227", "FREQ=DAILY;COUNT=5"],
  ];
  for (const [rule, id, days, start, moved] of rows) {
    const object = objectOf(series(rule));
    const edited = editAll(object, at(id), editOf(object, at(id), shiftedBy(days * DAY)));
    assert.deepEqual(linesOf(edited, "DTSTART|RRULE"), [`DTSTART@:2027${start}T090000 RRULE:${moved}`], rule);
  }
});

test("a series with an unusual rule can change its time, but not its day", () => {
  const [object, id] = [objectOf(series("FREQ=MONTHLY;BYMONTHDAY=1,15")), at("03-15T08:00")];
  assert.throws(() => editAll(object, id, editOf(object, id, shiftedBy(DAY))), ImmovableSeries);
  assert.deepEqual(linesOf(editAll(object, id, editOf(object, id, shiftedBy(HOUR))), "DTSTART"), [
    "DTSTART@:20270301T100000",
  ]);
});

test("another end keeps the overrides before it, another pattern only its own, and no rule leaves the one event", () => {
  const override = (day: string) => `${berlin("RECURRENCE-ID", `${day}T0900`)} ${berlin("DTSTART", `${day}T1200`)}`;
  const [object, id] = [
    objectOf(series("FREQ=WEEKLY;BYDAY=MO"), override("0315"), override("0329")),
    at("03-08T08:00"),
  ];
  const withRule = (rule?: Rule) =>
    linesOf(
      editAll(
        object,
        id,
        editOf(object, id, () => ({ rule })),
      ),
      "DTSTART|RRULE",
    );
  assert.deepEqual(withRule({ freq: "WEEKLY", byday: "MO", until: "2027-03-22" }), [
    "DTSTART@:20270301T090000 RRULE:FREQ=WEEKLY;BYDAY=MO;UNTIL=20270322T225959Z",
    "DTSTART@:20270315T120000",
  ]);
  assert.deepEqual(withRule({ freq: "MONTHLY", byday: "2MO" }), [
    "DTSTART@:20270308T090000 RRULE:FREQ=MONTHLY;BYDAY=2MO",
  ]);
  assert.deepEqual(withRule(undefined), ["DTSTART@:20270308T090000"]);
});

test("'following' splits the count, the exclusions and the overrides, and asks the guests again", () => {
  const guests =
    "ORGANIZER:mailto:a@a.test ATTENDEE;PARTSTAT=ACCEPTED:mailto:a@a.test ATTENDEE;PARTSTAT=ACCEPTED:mailto:b@a.test";
  const object = objectOf(
    series("FREQ=WEEKLY;COUNT=10", `${berlin("EXDATE", "0308T090000,20270405T0900")} ${guests}`),
    `${berlin("RECURRENCE-ID", "0329T0900")} ${berlin("DTSTART", "0329T1200")}`,
  );
  const id = at("03-22T08:00");
  assert.deepEqual(linesOf(endBefore(object, id, []), "RRULE|EXDATE"), [
    "EXDATE@:20270308T090000 RRULE:FREQ=WEEKLY;UNTIL=20270315T080000Z",
  ]);
  const rest = editFollowing(
    object,
    id,
    [at("03-01T08:00"), at("03-15T08:00"), id],
    editOf(object, id, () => ({})),
  );
  assert.deepEqual(linesOf(rest, "DTSTART|RRULE|EXDATE"), [
    "DTSTART@:20270322T090000 EXDATE@:20270405T090000 RRULE:FREQ=WEEKLY;COUNT=7",
    "DTSTART@:20270329T120000",
  ]);
  assert.equal(new Set([...linesOf(rest, "UID"), "UID:u"]).size, 2);
  assert.deepEqual(
    fieldsAt(rest, id)?.attendees.map(({ status }) => status),
    ["accepted", "needs-action"],
  );
});

const [EARLIER, ADDED] = [[at("03-01T08:00"), at("03-08T08:00")], at("03-17T14:00")];
const withAdded = (rule: string) =>
  objectOf(series(rule, `${berlin("RDATE", "0317T1500")} ${berlin("EXDATE", "0315T0900")}`));

test("'following' with another pattern goes on counting, unless the count is new too", () => {
  const [object, id] = [objectOf(series("FREQ=WEEKLY;COUNT=10")), at("03-15T08:00")];
  const ruleAfter = (count: number) =>
    linesOf(
      editFollowing(
        object,
        id,
        EARLIER,
        editOf(object, id, () => ({ rule: { freq: "DAILY", count } })),
      ),
      "RRULE",
    );
  assert.deepEqual([ruleAfter(10), ruleAfter(3)], [["RRULE:FREQ=DAILY;COUNT=8"], ["RRULE:FREQ=DAILY;COUNT=3"]]);
});

test("'following' from an RDATE keeps the rule's day, time and number of instances", () => {
  const object = withAdded("FREQ=WEEKLY;COUNT=5");
  const after = (change: (before: Fields) => Partial<Fields>) =>
    linesOf(editFollowing(object, ADDED, EARLIER, editOf(object, ADDED, change)), "DTSTART|RRULE|EXDATE|RDATE");
  const expected = (usual: string, added: string) => [
    `DTSTART@:20270308T${usual} EXDATE@:20270308T${usual} EXDATE@:20270315T${usual} RDATE@:20270317T${added} RRULE:FREQ=WEEKLY;COUNT=4`,
  ];
  assert.deepEqual(
    after(() => ({ title: "New" })),
    expected("090000", "150000"),
  );
  assert.deepEqual(after(shiftedBy(0, HOUR)), expected("090000", "150000"));
  assert.deepEqual(after(shiftedBy(HOUR)), expected("100000", "160000"));
});

test("the end before an RDATE never extends the rule", () => {
  const rows = [
    ["FREQ=WEEKLY;COUNT=3", "FREQ=WEEKLY;COUNT=3"],
    ["FREQ=WEEKLY;UNTIL=20270308T080000Z", "FREQ=WEEKLY;UNTIL=20270308T080000Z"],
    ["FREQ=WEEKLY;COUNT=4", "FREQ=WEEKLY;UNTIL=20270315T080000Z"],
  ] as const;
  for (const [rule, ended] of rows)
    assert.deepEqual(linesOf(endBefore(withAdded(rule), ADDED, EARLIER), "RRULE|RDATE"), [`RRULE:${ended}`]);
});

test("a monthly series with an RDATE cannot change its day", () => {
  const object = withAdded("FREQ=MONTHLY");
  assert.throws(() => editAll(object, ADDED, editOf(object, ADDED, shiftedBy(DAY))), ImmovableSeries);
});

test("removing an instance excludes it, and removes an object that has nothing else", () => {
  const [override, id] = [
    `${berlin("RECURRENCE-ID", "0308T0900")} ${berlin("DTSTART", "0308T1200")}`,
    at("03-08T08:00"),
  ];
  assert.deepEqual(linesOf(removeInstance(objectOf(series("FREQ=WEEKLY"), override), id, false), "EXDATE|SEQUENCE"), [
    "EXDATE@:20270308T090000",
  ]);
  assert.equal(removeInstance(objectOf(override), id, true), undefined);
});

test("guests that two people add and remove at once are merged, and only different texts conflict", () => {
  const old = objectOf("DTSTART:20270301T090000Z SUMMARY:A ATTENDEE:mailto:b@a.test ATTENDEE:mailto:c@a.test");
  const theirs = objectOf(
    "DTSTART:20270301T090000Z SUMMARY:B LOCATION:X ATTENDEE:mailto:b@a.test ATTENDEE;PARTSTAT=ACCEPTED:mailto:c@a.test ATTENDEE:mailto:d@a.test",
  );
  const edit = editOf(old, undefined, ({ attendees }) => ({ location: "X", attendees: attendees.slice(1) }));
  const current = fieldsAt(theirs, undefined);
  assert.ok(current);
  assert.deepEqual(conflictsOf(edit.before, edit.after, current), []);
  assert.deepEqual(conflictsOf(edit.before, { ...edit.after, title: "C" }, current), ["title"]);
  assert.deepEqual(linesOf(editAll(theirs, undefined, edit), "SUMMARY|ATTENDEE"), [
    "ATTENDEE:mailto:d@a.test ATTENDEE;PARTSTAT=ACCEPTED:mailto:c@a.test SUMMARY:B",
  ]);
});

const [MARCH_8, MARCH_15] = [at("03-08T08:00"), at("03-15T08:00")];
const withNotes = (rule = "FREQ=WEEKLY;BYDAY=MO") =>
  objectOf(series(rule, "SUMMARY:A DESCRIPTION:Usual"), inStep("0315", "SUMMARY:A DESCRIPTION:Own"));

test("'all' leaves a date the fields that it has of its own, unless it is the edited one", () => {
  const object = withNotes();
  const after = (id: number) =>
    linesOf(
      editAll(
        object,
        id,
        editOf(object, id, () => ({ title: "B", description: "New", isPrivate: true })),
      ),
      "SUMMARY|DESCRIPTION|CLASS",
    );
  const usual = "CLASS:PRIVATE DESCRIPTION:New SUMMARY:B";
  assert.deepEqual(after(MARCH_8), [usual, "CLASS:PRIVATE DESCRIPTION:Own SUMMARY:B"]);
  assert.deepEqual(after(MARCH_15), [usual, usual]);
});

test("a new rule keeps the dates that it has too, and those with lost texts are named", () => {
  const rows: [rule: Rule | undefined, id: number, texts: string, lostCount: number][] = [
    [{ freq: "WEEKLY", byday: ["MO", "WE"] }, MARCH_8, "Usual Own", 0],
    [{ freq: "WEEKLY", byday: "TU" }, MARCH_8, "Usual", 1],
    [{ freq: "WEEKLY", byday: "MO", count: 2 }, MARCH_8, "Usual", 1],
    [undefined, MARCH_8, "Usual", 1],
    [undefined, MARCH_15, "Own", 0],
  ];
  for (const [rule, id, texts, lostCount] of rows) {
    const object = withNotes();
    const edit = editOf(object, id, () => ({ rule }));
    const edited = editAll(object, id, edit);
    const found = linesOf(edited, "DESCRIPTION").join(" ").replaceAll("DESCRIPTION:", "");
    assert.deepEqual(
      [found, droppedDates(object, [edited], id, edit).length],
      [texts, lostCount],
      JSON.stringify(rule),
    );
  }
});

test("only the dates whose time changes lose their answers", () => {
  const movedAlone = `${berlin("RECURRENCE-ID", "0322T0900")} ${berlin("DTSTART", "0325T1500")} ${guest("TENTATIVE")}`;
  const object = objectOf(
    series("FREQ=WEEKLY", guest("ACCEPTED")),
    inStep("0315", `LOCATION:X ${guest("ACCEPTED")}`),
    movedAlone,
  );
  const after = (change: (before: Fields) => Partial<Fields>, edit = editAll) =>
    answersOf(edit(object, MARCH_8, editOf(object, MARCH_8, change)));
  const kept = ["ACCEPTED", "ACCEPTED", "TENTATIVE"];
  assert.deepEqual(after(shiftedBy(HOUR)), ["NEEDS-ACTION", "NEEDS-ACTION", "TENTATIVE"]);
  assert.deepEqual(
    after(() => ({ title: "B", rule: { freq: "WEEKLY", until: "2027-04-30" } })),
    kept,
  );
  assert.deepEqual(
    after(shiftedBy(HOUR), (whole, _, edit) => editInstance(whole, MARCH_8, edit)),
    [...kept, "NEEDS-ACTION"],
  );
});

test("'following' in place leaves the earlier dates as they were, and keeps the UID and the answers", () => {
  const object = objectOf(series("FREQ=WEEKLY", `DESCRIPTION:Old ${guest("ACCEPTED")}`));
  const edit = editOf(object, MARCH_15, () => ({ description: "New" }));
  const edited = editInPlace(object, MARCH_15, [...EARLIER, MARCH_15], edit);
  assert.ok(edited);
  assert.deepEqual(linesOf(edited, "DESCRIPTION|RECURRENCE-ID|UID|SEQUENCE"), [
    "DESCRIPTION:New UID:u",
    "DESCRIPTION:Old RECURRENCE-ID@:20270301T090000 UID:u",
    "DESCRIPTION:Old RECURRENCE-ID@:20270308T090000 UID:u",
  ]);
  assert.deepEqual(answersOf(edited), ["ACCEPTED", "ACCEPTED", "ACCEPTED"]);
  assert.equal(editInPlace(object, MARCH_15, [], edit), undefined);
});

test("a new end alone, or one before the edited date, is for the whole series", () => {
  const object = objectOf(series("FREQ=WEEKLY;INTERVAL=1"));
  const rows: [Partial<Fields>, boolean][] = [
    [{ rule: { freq: "WEEKLY", until: "2027-04-30" } }, true],
    [{ rule: { freq: "WEEKLY", count: 2 } }, true],
    [{ rule: { freq: "DAILY", until: "2027-03-14" }, title: "B" }, true],
    [{ rule: { freq: "WEEKLY", until: "2027-03-15" }, title: "B" }, false],
    [{ rule: { freq: "DAILY" } }, false],
    [{ title: "B" }, false],
  ];
  for (const [change, expected] of rows)
    assert.equal(isForAll(editOf(object, MARCH_15, () => change)), expected, JSON.stringify(change));
});

test("a series cannot end before it starts", () => {
  const object = objectOf(series("FREQ=WEEKLY"));
  const edit = editOf(object, MARCH_15, () => ({ rule: { freq: "WEEKLY", until: "2027-02-28" } }));
  assert.throws(() => editAll(object, MARCH_15, edit), EmptySeries);
  assert.throws(() => newObject(edit.after), EmptySeries);
});

test("a new end drops the added dates after it", () => {
  const object = withAdded("FREQ=WEEKLY");
  const edit = editOf(object, MARCH_8, () => ({ rule: { freq: "WEEKLY", until: "2027-03-16" } }));
  assert.deepEqual(linesOf(editAll(object, MARCH_8, edit), "RDATE"), [""]);
});

test("a series that is ended names no day that it has lost", () => {
  const rows = [
    ["FREQ=WEEKLY", "20270308T080000Z"],
    ["FREQ=MONTHLY;BYMONTHDAY=1,15", "20270314T225959Z"],
    ["FREQ=DAILY;BYHOUR=7,9", "20270315T075959Z"],
  ] as const;
  for (const [rule, until] of rows)
    assert.deepEqual(linesOf(endBefore(objectOf(series(rule)), MARCH_15, []), "RRULE"), [
      `RRULE:${rule};UNTIL=${until}`,
    ]);
});

test("a rule that the user sets while moving the series keeps the last day that it shows", () => {
  const object = objectOf(series("FREQ=WEEKLY;BYDAY=MO;UNTIL=20270322T080000Z"));
  const change = (before: Fields) => ({
    ...shiftedBy(HOUR)(before),
    rule: { ...before.rule, freq: "WEEKLY", byday: ["MO", "TH"] },
  });
  assert.deepEqual(linesOf(editAll(object, MARCH_8, editOf(object, MARCH_8, change)), "RRULE"), [
    "RRULE:FREQ=WEEKLY;BYDAY=MO,TH;UNTIL=20270322T090000Z",
  ]);
});

test("an end that has moved in the editor before the rule was changed keeps its last date", () => {
  const object = objectOf(series("FREQ=DAILY;UNTIL=20270322T080000Z"));
  const change = (before: Fields) => ({
    ...shiftedBy(-HOUR)(before),
    rule: { freq: "WEEKLY", until: "2027-03-22T07:00:00Z" },
  });
  assert.deepEqual(linesOf(editAll(object, MARCH_8, editOf(object, MARCH_8, change)), "RRULE"), [
    "RRULE:FREQ=WEEKLY;UNTIL=20270322T070000Z",
  ]);
});
