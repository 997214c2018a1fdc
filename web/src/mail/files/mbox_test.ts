import assert from "node:assert/strict";
import { test } from "node:test";
import { type Entry, formatEntry, readMail, Splitter } from "./mbox";

function split(pieces: string[], bytesMax = Infinity): Entry[] {
  const splitter = new Splitter(bytesMax);
  return [...pieces.flatMap((piece) => splitter.add(piece)), ...splitter.finish()];
}

const FROM_LINE = "From ann@x.test Tue Nov 14 22:13:20 2023\n";
const mailOf = (header: string, fromLine = FROM_LINE) =>
  readMail({ text: `${header}To: b\n\nHi\n`, fromLine, isTooLarge: false });

/** Park and Miller's generator. It gives a number below `count`. */
function randomOf(seed: number): (count: number) => number {
  return (count) => (seed = (seed * 48271) % 0x7fffffff) % count;
}

function cutAtRandom(text: string, random: (count: number) => number): string[] {
  const pieces = [];
  for (let at = 0; at < text.length;) pieces.push(text.slice(at, (at += 1 + random(random(2) ? 5 : 1500))));
  return pieces;
}

const LINES = [
  FROM_LINE,
  `>${FROM_LINE}`,
  ">>From x\n",
  "From \n",
  "\n",
  "\n",
  "Status: RO\n",
  "To: x\n",
  "\xff\xa0\x85 ",
  "From",
  "x".repeat(1200),
];

test("what is exported is read back the same, wherever the file is cut and whichever line ends it has", () => {
  for (let seed = 1; seed <= 300; seed++) {
    const random = randomOf(seed * 7919);
    const mails = Array.from({ length: 1 + random(4) }, (_, index) => ({
      text: `Subject: ${index}\n\n${Array.from({ length: random(12) }, () => LINES[random(LINES.length)]).join("")}\n`,
      keywords: Object.fromEntries(
        ["$seen", "$answered", "$flagged", "$draft", "$forwarded"].filter(() => random(2)).map((one) => [one, true]),
      ),
      receivedAt: new Date(1000 + 1000 * random(2e9)).toISOString().replace(".000", ""),
      isHidden: false,
    }));
    const file = mails
      .map((one) => formatEntry(one.text.replaceAll("\n", "\r\n"), one.keywords, one.receivedAt))
      .join("");
    const pieces = cutAtRandom(file.replaceAll("\n", ["\n", "\r\n", "\r"][random(3)] ?? ""), random);
    assert.deepEqual(split(pieces).map(readMail), mails, `seed ${seed}`);
  }
});

test("any text gives the same messages wherever it is cut, and loses no words", () => {
  const atoms = [...LINES, "\r", "\r\n", "\0", ":", " ", "word\n"];
  for (let seed = 1; seed <= 1000; seed++) {
    const random = randomOf(seed * 7919);
    const file =
      (random(4) ? FROM_LINE : "") + Array.from({ length: random(30) }, () => atoms[random(atoms.length)]).join("");
    const entries = split([file]);
    assert.deepEqual(split(cutAtRandom(file, random)), entries, `seed ${seed}`);
    const kept = entries.map(({ fromLine = "", text }) => fromLine + text).join("");
    assert.equal(kept.split("word").length, file.split("word").length, `seed ${seed}`);
    entries.forEach(readMail);
  }
});

test("only a From line before a header field begins a message", () => {
  const texts = (file: string) => split([file]).map(({ text }) => text);
  const prose = "To: a\n\nFrom the desk\nNote: x\n\nFrom 10:30 in 2023\nwe meet.\n";
  assert.deepEqual(texts(`\n${FROM_LINE}${prose}\nFrom \nTo: b\n${FROM_LINE}To: c`), [prose, "To: b\n", "To: c"]);
  const single = `To: a\n\n${FROM_LINE}To: b\n>From here\n`;
  assert.deepEqual(texts(single), [single]);
});

test("a message that is too large is not kept, and the next one is", () => {
  const entries = split([`${FROM_LINE}To: a\n\n`, "x".repeat(5000), `\n\n${FROM_LINE}To: b\n`], 100);
  assert.deepEqual(
    entries.map(({ text, isTooLarge }) => [text, isTooLarge]),
    [
      ["To: a\n", true],
      ["To: b\n", false],
    ],
  );
});

test("the state is read as each mail program writes it", () => {
  const rows: [string, string[]][] = [
    ["", []],
    ["Status: RO\nX-Status: AF\nX-Keywords: $Forwarded own\n", ["$seen", "$answered", "$flagged", "$forwarded"]],
    ["Status: REJECTED\nX-Status: FAILED\n", []],
    ["X-Account-Key: a\nX-Mozilla-Status: 1005\nStatus: O\n", ["$seen", "$flagged", "$forwarded"]],
    ["Subject: s\nX-Mozilla-Status: 0009\n", []],
    ["X-Gmail-Labels: Inbox,Opened,Starred\n", ["$seen", "$flagged"]],
    ["X-Gmail-Labels: =?UTF-8?Q?Bo=C3=AEte,Non_lus?=\n", []],
  ];
  for (const [header, keywords] of rows) {
    const mail = mailOf(header);
    assert.deepEqual([Object.keys(mail?.keywords ?? {}), mail?.isHidden], [keywords, false], header);
    assert.doesNotMatch(mail?.text ?? "", /Status/);
  }
  assert.equal(mailOf("X-Mozilla-Status: 0009\n")?.isHidden, true);
});

test("the date is that of the From line, of the delivery, or of the sender", () => {
  const [received, date] = [
    "Received: by x;\n 2 Jan 2020 10:00:00 +0100 (CET)\n",
    "Date: Wed, 1 Jan 2020 08:00:00 GMT\n",
  ];
  const rows = [
    [received, FROM_LINE, "2023-11-14T22:13:20Z"],
    ["", "From 17@xxx Tue Nov  7 22:13:20 +0200 2023\n", "2023-11-07T20:13:20Z"],
    [received + date, "From - Tue Nov 14 22:13:20 2023\n", "2020-01-02T09:00:00Z"],
    [date, "From MAILER-DAEMON Thu Jan  1 00:00:00 1970\n", "2020-01-01T08:00:00Z"],
    ["Date: soon\n", "", undefined],
  ] as const;
  for (const [header, fromLine, time] of rows) assert.equal(mailOf(header, fromLine)?.receivedAt, time, fromLine);
});

test("other files are no mail", () => {
  for (const text of ["", "%PDF-1.7\n", "BEGIN:VCARD\nVERSION:3.0\n", "Dear Ann,\nFrom: me\n", '{"to": 1}\n'])
    assert.equal(readMail({ text, isTooLarge: false }), undefined, text);
});
