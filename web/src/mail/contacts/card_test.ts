import assert from "node:assert/strict";
import { test } from "node:test";
import { matcherOf } from "../write/matching";
import { contactOf, groupsOf, newGroupCard, withCategoryReplaced, withMember, withoutMember } from "./contact";
import { blankCard, type Fields, photoOf, readFields, splitName, withFields } from "./fields";
import { type Line, merge, parseCard, writeCard } from "./lines";
import { matchingAddresses, matchingGroups } from "./suggestions";

const card = (...lines: string[]) => parseCard(["BEGIN:VCARD", ...lines, "END:VCARD"].join("\n"));
const linesOf = (lines: Line[]) => writeCard(lines).replaceAll("\r\n ", "").split("\r\n").slice(1, -2);
const edited = (lines: Line[], change: (fields: Fields) => Partial<Fields>) =>
  withFields(lines, { ...readFields(lines), ...change(readFields(lines)) });

const APPLE = [
  "VERSION:3.0",
  "UID:u1",
  "N:Lee;Pat;Q.;Dr.;",
  "FN:Dr. Pat Q. Lee",
  "ORG:Firm;Sales",
  "item1.EMAIL;type=INTERNET;type=pref:pat@firm.test",
  "item1.X-ABLABEL:_$!<School>!$_",
  "TEL;type=CELL;type=VOICE:+1 555 0100",
  'X-SOCIALPROFILE;x-user="a:b;c":x-apple:pat',
  "BDAY:--0415",
  "odd line",
];

test("an edit changes only its own lines", () => {
  assert.deepEqual(linesOf(edited(card(...APPLE), () => ({}))), APPLE);
  const after = edited(card(...APPLE), ({ TEL }) => ({
    family: "Lee, Ng",
    company: "Other",
    TEL: TEL.map((one) => ({ ...one, label: "work" })),
  }));
  const expected = {
    2: "N:Lee\\, Ng;Pat;Q.;Dr.;",
    3: "FN:Dr. Pat Q. Lee\\, Ng",
    4: "ORG:Other;Sales",
    7: "TEL;TYPE=VOICE,WORK:+1 555 0100",
  };
  assert.deepEqual(linesOf(after), Object.assign([...APPLE], expected));
});

test("a label of Apple's is shown, and goes with its value", () => {
  const { EMAIL, birthday } = readFields(card(...APPLE));
  assert.deepEqual([EMAIL[0]?.label, birthday], ["School", "1604-04-15"]);
  assert.ok(!writeCard(edited(card(...APPLE), () => ({ EMAIL: [] }))).includes("item1"));
});

test("typed text cannot become a line of its own, and comes back as it was", () => {
  const note = `a\\n;,\nEMAIL:x@y.test\nEND:VCARD ${"é😀".repeat(60)}`;
  const URL = [{ parts: ["https://a.test/\r\nEMAIL:x@y.test"], label: "" }];
  const text = writeCard(edited(blankCard("u"), () => ({ given: note, note, URL })));
  assert.ok(text.split("\r\n").every((line) => new Blob([line]).size <= 75 && !/\p{Cs}/u.test(line)));
  const fields = readFields(parseCard(text));
  assert.deepEqual([fields.given, fields.note, fields.EMAIL], [note, note, []]);
});

test("the full name follows the script, the company or the address", () => {
  const nameWith = (some: Partial<Fields>) => linesOf(edited(blankCard("u"), () => some)).at(-1);
  assert.equal(nameWith({ given: "小明", family: "王" }), "FN:王小明");
  assert.equal(nameWith({ company: "Firm" }), "FN:Firm");
  assert.equal(nameWith({ EMAIL: [{ parts: ["a@b.test"], label: "" }] }), "FN:a@b.test");
  assert.deepEqual(splitName("Lee, Pat"), splitName("Pat Lee"));
});

test("only an embedded raster image is a photo", () => {
  assert.equal(photoOf(card("PHOTO;ENCODING=b;TYPE=SVG:/9j/AA==")), "data:image/jpeg;base64,/9j/AA==");
  assert.equal(photoOf(card("PHOTO:data:text/html;base64,R0lGODlh")), "data:image/gif;base64,R0lGODlh");
  for (const value of ["https://far.test/a.jpg", "data:image/svg+xml;base64,PHN2Zz4=", "/9j/../a.jpg"])
    assert.equal(photoOf(card(`PHOTO:${value}`)), "", value);
});

test("two edits of different things are both kept", () => {
  const before = card("FN:Pat", "TEL;TYPE=cell:1", "TEL:2", "EMAIL;TYPE=work:a@x.test");
  const ours = card("FN:Pat", "TEL;TYPE=cell:3", "TEL:2", "NOTE:ours");
  const theirs = card("FN:Patty", "TEL;type=CELL:1", "TEL:2", "EMAIL;type=pref;type=WORK:a@x.test", "X-NEW:1");
  const { merged, conflicts } = merge(before, ours, theirs);
  assert.deepEqual(
    [linesOf(merged), conflicts],
    [["FN:Patty", "TEL;TYPE=cell:3", "TEL:2", "X-NEW:1", "NOTE:ours"], []],
  );
  // So an attempt whose response was lost can be repeated.
  assert.deepEqual(merge(before, ours, merged), { merged, conflicts: [] });
});

test("two edits of one name or note conflict, and two edits of one number keep both", () => {
  const { merged, conflicts } = merge(card("NOTE:old", "TEL:1"), card("TEL:2"), card("NOTE:theirs", "TEL:3"));
  assert.deepEqual([linesOf(merged), linesOf(conflicts)], [["TEL:3", "TEL:2"], ["NOTE:theirs"]]);
});

const contact = (href: string, lines: Line[]) => contactOf(href, "", lines);
const ann = contact("/b/ann", card("UID:urn:uuid:1", "FN:Ann Müller", "EMAIL:ann@x.test", "EMAIL:am@home.test"));
const bob = contact(
  "/b/bob",
  card("UID:2", "FN:Bob", "ORG:Mull", "EMAIL:b@x.test", "CATEGORIES:myContacts,A\\,B,Team"),
);

test("a group is a card or a category, within one book", () => {
  const team = withoutMember(withMember(withMember(newGroupCard("g", "Team"), "1"), "gone"), "gone");
  const twin = contact("/other/ann", card("UID:1", "FN:Twin"));
  const groups = groupsOf([ann, bob, twin, contact("/b/g", team)]);
  assert.deepEqual(
    groups.map(({ name, people }) => [name, people]),
    [
      ["A,B", [bob]],
      ["Team", [ann, bob]],
    ],
  );
  assert.deepEqual(
    matchingGroups(groups, "te")[0]?.addresses.map(({ email }) => email),
    ["ann@x.test", "b@x.test"],
  );
  assert.deepEqual(linesOf(withCategoryReplaced(card("CATEGORIES:a,b", "CATEGORIES:c"), "a", "x,y")), [
    "CATEGORIES:b,c,x\\,y",
  ]);
});

test("a contact is suggested by its name with all addresses, or by one address", () => {
  const found = (typed: string) => matchingAddresses([ann, bob], typed, 6).map(({ email }) => email);
  assert.deepEqual(found("mull"), ["ann@x.test", "am@home.test"]);
  assert.deepEqual(found("home"), ["am@home.test"]);
});

test("a group has its members' preferred addresses, and names those without one", () => {
  const people = [
    ["FN:Three", "EMAIL:a@x.test", "EMAIL;type=INTERNET;type=pref:b@x.test"],
    ["FN:Four", "EMAIL:c@x.test", "EMAIL;PREF=2:d@x.test", "EMAIL;PREF=1:e@x.test"],
    ["FN:Kim", "TEL:1"],
  ].map((lines) => contact("/b/x", card(...lines, "CATEGORIES:Team")));
  const [group] = matchingGroups(groupsOf(people), "team");
  assert.deepEqual([group?.addresses.map(({ email }) => email), group?.leftOut], [["b@x.test", "e@x.test"], ["Kim"]]);
});

test("a contact is found without its special letters, and by its postal address", () => {
  const { searchable } = contact("/b/x", card("FN:Søren Weiß", "ADR:;;Hof 2\\nÆblevej;Łódź;;90-001;"));
  for (const typed of ["soren", "Søren", "weiss", "lodz", "aeble", "90-001"])
    assert.ok(matcherOf(typed)(searchable), typed);
});
