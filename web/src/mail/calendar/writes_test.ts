import assert from "node:assert/strict";
import { test } from "node:test";
import { retryNow } from "../jmap/client";
import { parse } from "../dav/content_lines";
import { comingDates } from "./dates";
import { DAY, HOUR, type Period } from "./days";
import { blankFields, type Fields, withOrganizer } from "./event";
import type { Scope } from "./series";
import type { Occurrence } from "./server";
import { Conflict, createEvent, loadEvent, Missing, removeEvent, saveEdit, undoWrites, Warning } from "./writes";

const HREF = "/calendar/event.ics";
const START = Date.UTC(2027, 2, 1, 9);
const NEXT_WEEK = START + 7 * 24 * HOUR;
const GUEST = { name: null, email: "b@a.test", status: "needs-action", isRoom: false, isOptional: false };

const objects = new Map<string, string>();
/** Each runs in place of one PUT, which it can make itself, and gives the response's status. */
let faults: ((put: () => number) => number)[] = [];

/** A DAV server with conditional writes. An object's ETag is its text. */
class FakeRequest {
  private target = { method: "", href: "" };
  private readonly headers: Record<string, string> = {};
  status = 0;
  responseText = "";
  onloadend = () => undefined;
  open = (method: string, href: string) => (this.target = { method, href });
  setRequestHeader = (name: string, value: string) => (this.headers[name] = value);
  getResponseHeader = (name: string) => (name === "ETag" ? this.responseText : this.sent);
  private sent: string | null = null;
  send(body: string): void {
    const { method, href } = this.target;
    const write = () => {
      if (this.headers["If-Match"] !== objects.get(href)) return 412;
      if (body?.includes("SCHEDULE-FORCE-SEND")) this.sent = "T";
      if (method === "PUT") objects.set(href, body);
      else objects.delete(href);
      return 204;
    };
    this.responseText = method === "GET" ? (objects.get(href) ?? "") : "";
    if (method === "GET") this.status = objects.has(href) ? 200 : 404;
    else this.status = (method === "PUT" ? faults.shift()?.(write) : undefined) ?? write();
    this.onloadend();
  }
}
Object.assign(globalThis, { XMLHttpRequest: FakeRequest });

async function begin(more: Partial<Fields> = {}): Promise<Occurrence> {
  objects.clear();
  faults = [];
  const fields = { ...blankFields({ isAllDay: false, start: START, end: START + HOUR }, "UTC"), title: "Old", ...more };
  await createEvent(HREF, fields);
  const { occurrence } = await loadEvent({
    ...fields,
    key: "",
    calendar: "/calendar/",
    href: HREF,
    etag: "",
    uid: "",
    recurrenceId: more.rule && NEXT_WEEK,
  });
  return occurrence;
}

const targetOf = (occurrence: Occurrence, scope: Scope) => ({ occurrence, scope, expand: () => Promise.resolve([]) });
const save = (occurrence: Occurrence, change: Partial<Fields>, scope: Scope = "all") =>
  saveEdit(targetOf(occurrence, scope), { before: occurrence, after: { ...occurrence, ...change } });
const stored = () => objects.get(HREF) ?? "";
const changeElsewhere = (from: string, to: string) => objects.set(HREF, stored().replace(from, to));

test("a change that comes between reading and writing is kept", async () => {
  const event = await begin();
  faults = [(put) => (changeElsewhere("SUMMARY:Old", "SUMMARY:Theirs"), put())];
  await save(event, { location: "Mine" });
  assert.match(stored(), /SUMMARY:Theirs.*LOCATION:Mine/s);
});

test("a write tells whether it has caused mail, and a repeated answer asks for that", async () => {
  const event = await begin({ organizer: { ...GUEST, email: "a@a.test" }, attendees: [GUEST] });
  for (const repeatsAnswer of [false, true]) {
    const writes = await saveEdit({ ...targetOf(event, "all"), repeatsAnswer }, { before: event, after: event });
    assert.equal(writes[0]?.hasSent, repeatsAnswer);
  }
});

test("two changes of one field are a conflict, which tells the other's version and writes nothing", async () => {
  const event = await begin();
  changeElsewhere("SUMMARY:Old", "SUMMARY:Theirs");
  const error = await save(event, { title: "Mine", location: "Here" }).catch((thrown: unknown) => thrown);
  assert.ok(error instanceof Conflict);
  assert.deepEqual([error.names, error.theirs?.title], [["title"], "Theirs"]);
  assert.doesNotMatch(stored(), /Mine|Here/);
});

test("an instance that its series no longer has is not edited", async () => {
  const event = await begin({ rule: { freq: "WEEKLY" } });
  changeElsewhere("FREQ=WEEKLY", "FREQ=YEARLY");
  await assert.rejects(save(event, { title: "Mine" }, "this"), Conflict);
});

test("a series moves once although the response is lost", async () => {
  const event = await begin({ rule: { freq: "WEEKLY" } });
  faults = [(put) => (put(), 0)];
  await save(event, { when: { ...event.when, start: NEXT_WEEK + 24 * HOUR, end: NEXT_WEEK + 25 * HOUR } });
  assert.match(stored(), /DTSTART:20270302T090000Z/);
});

test("a meeting in a team's calendar is created once although the response is lost", async () => {
  const organizer = { ...GUEST, email: "me@a.test" };
  const fields = await begin({ organizer, attendees: [GUEST] });
  objects.clear();
  faults = [(put) => (put(), changeElsewhere("mailto:me@", "mailto:team@"), 0)];
  await undoWrites(await createEvent(HREF, fields));
  assert.equal(objects.size, 0);
});

test("a long outage leaves no series half split", async () => {
  const event = await begin({ rule: { freq: "WEEKLY" } });
  faults = [(put) => put(), ...Array.from({ length: 30 }, () => () => (setTimeout(retryNow), 503))];
  await save(event, { title: "New" }, "following");
  assert.deepEqual([objects.size, /UNTIL/.test(stored())], [2, true]);
});

test("attendees without an organizer are only invited when a guest is added", async () => {
  const [event, me] = [await begin({ attendees: [GUEST] }), { ...GUEST, email: "me@a.test" }];
  assert.equal(withOrganizer([GUEST], event, me).organizer, undefined);
  assert.deepEqual(withOrganizer([], event, me).attendees, [me, GUEST]);
});

test("a split whose second write is refused leaves the series as it was", async () => {
  const event = await begin({ rule: { freq: "WEEKLY" } });
  const before = [...objects];
  faults = [(put) => put(), () => 507];
  await assert.rejects(save(event, { title: "New" }, "following"), { code: "limit" });
  assert.deepEqual([...objects], before);
});

test("undo joins a split series again, with a higher SEQUENCE", async () => {
  const writes = await save(await begin({ rule: { freq: "WEEKLY" } }), { title: "New" }, "following");
  assert.equal(objects.size, 2);
  await undoWrites(writes);
  assert.deepEqual([...objects.keys()], [HREF]);
  assert.match(stored(), /RRULE:FREQ=WEEKLY\r\nSEQUENCE:2/);
});

test("undo brings a deleted event back, but never overwrites a later change", async () => {
  await undoWrites(await removeEvent(targetOf(await begin(), "all"), true));
  assert.match(stored(), /SUMMARY:Old/);
  const writes = await save(await begin(), { title: "New" });
  changeElsewhere("SUMMARY:New", "SUMMARY:Theirs");
  await assert.rejects(undoWrites(writes), Conflict);
});

test("undo keeps an answer that has come meanwhile", async () => {
  const writes = await save(await begin({ attendees: [GUEST] }), { title: "New" });
  changeElsewhere("NEEDS-ACTION", "ACCEPTED");
  await undoWrites(writes);
  assert.match(stored(), /SUMMARY:Old.*PARTSTAT=ACCEPTED/s);
});

const WEEK = 7 * DAY;
const WEEKLY = { rule: { freq: "WEEKLY" } };
const MEETING = {
  ...WEEKLY,
  organizer: { ...GUEST, email: "me@a.test" },
  attendees: [{ ...GUEST, status: "accepted" }],
};

/** For series none of whose dates has moved alone. */
function expand(calendar: string, hrefs: string[], { start, end }: Period): Promise<Occurrence[]> {
  const instancesOf = (href: string) =>
    (comingDates(parse(objects.get(href) ?? ""), start - DAY) ?? [])
      .filter((when) => when.start < end + DAY)
      .map((when) => ({
        ...blankFields(when, ""),
        key: "",
        calendar,
        href,
        etag: "",
        uid: "",
        recurrenceId: when.start,
      }));
  return Promise.resolve(hrefs.flatMap(instancesOf));
}

/** Opens the date that is so many weeks after the first. Saving gives what it has been told, which the next time overrules. */
async function openEditor(event: Occurrence, weeks: number) {
  const { occurrence, object: seen } = await loadEvent({ ...event, etag: "", recurrenceId: START + weeks * WEEK });
  const overruled: string[] = [];
  return (scope: Scope, change: Partial<Fields>) =>
    saveEdit(
      { occurrence, scope, expand, seen, overruled },
      { before: occurrence, after: { ...occurrence, ...change } },
    ).then(
      () => undefined,
      (error: unknown) => (overruled.push((error as Error).message), error),
    );
}

const hourAt = (start: number) => ({ when: { isAllDay: false, start, end: start + HOUR } });
const titles = () => [...objects.values()].map((text) => /SUMMARY:(\w+)/.exec(text)?.[1]);

test("'all' in an older editor reaches the parts that were split off since, and no others", async () => {
  for (const weeks of [1, 3]) {
    const event = await begin(WEEKLY);
    await (
      await openEditor(event, 8)
    )("following", hourAt(START + 8 * WEEK + HOUR));
    const older = await openEditor(event, weeks);
    await (
      await openEditor(event, 2)
    )("following", hourAt(START + 2 * WEEK + HOUR));
    assert.equal(await older("all", { title: "New" }), undefined);
    assert.deepEqual(titles(), ["New", "Old", "New"]);
  }
});

test("a series that another client has ended is changed only after a warning", async () => {
  const older = await openEditor(await begin(WEEKLY), 1);
  changeElsewhere("FREQ=WEEKLY", "FREQ=WEEKLY;COUNT=3");
  assert.ok((await older("all", { title: "New" })) instanceof Warning);
  assert.deepEqual(titles(), ["Old"]);
  await older("all", { title: "New" });
  assert.deepEqual(titles(), ["New"]);
});

test("a change of the series conflicts also behind a date's own text, and can be overruled", async () => {
  const event = await begin(WEEKLY);
  await (
    await openEditor(event, 1)
  )("this", { title: "Own" });
  const older = await openEditor(event, 1);
  changeElsewhere("SUMMARY:Old", "SUMMARY:Theirs");
  const error = await older("all", { title: "Mine" });
  assert.ok(error instanceof Conflict);
  assert.equal(error.theirs?.title, "Theirs");
  await older("all", { title: "Mine" });
  assert.deepEqual(titles(), ["Mine"]);
});

test("a date is found again after its series has moved or was split, but not after its deletion", async () => {
  const rows = [
    ["all", 2 * DAY],
    ["following", HOUR],
    ["this", undefined],
  ] as const;
  for (const [scope, shift] of rows) {
    const event = await begin(WEEKLY);
    const older = await openEditor(event, 3);
    if (shift) await (await openEditor(event, 1))(scope, hourAt(NEXT_WEEK + shift));
    else await removeEvent(targetOf({ ...event, recurrenceId: START + 3 * WEEK }, scope), true);
    const error = await older("this", { description: "Notes" });
    assert.ok(error instanceof Missing);
    assert.equal(error.successor?.occurrence.recurrenceId, shift && START + 3 * WEEK + shift, scope);
  }
});

test("a pattern that drops a date's text is saved only after a warning", async () => {
  const event = await begin(WEEKLY);
  await (
    await openEditor(event, 2)
  )("this", { description: "Notes" });
  const saveIt = await openEditor(event, 1);
  assert.ok((await saveIt("all", { rule: { freq: "MONTHLY" } })) instanceof Warning);
  assert.match(stored(), /Notes/);
  assert.equal(await saveIt("all", { rule: { freq: "MONTHLY" } }), undefined);
});

test("a new end or text for the following dates neither splits a meeting nor resets an answer", async () => {
  for (const change of [{ rule: { freq: "WEEKLY", until: "2027-03-09" } }, { description: "New" }]) {
    assert.equal(await (await openEditor(await begin(MEETING), 4))("following", change), undefined);
    assert.equal(objects.size, 1);
    assert.match(stored(), /UNTIL=20270309T235959Z|DESCRIPTION:New/);
    assert.doesNotMatch(stored(), /NEEDS-ACTION/);
  }
});

test("a meeting with too many earlier dates is split only after a warning", async () => {
  const saveIt = await openEditor(await begin({ ...MEETING, rule: { freq: "DAILY" } }), 20);
  assert.ok((await saveIt("following", { title: "New" })) instanceof Warning);
  await saveIt("following", { title: "New" });
  assert.deepEqual(titles(), ["Old", "New"]);
});
