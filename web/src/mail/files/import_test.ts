import assert from "node:assert/strict";
import { test } from "node:test";
import { Zip } from "../../core/zip";
import { JmapError } from "../jmap/client";
import { fromBinary } from "./binary";
import { exportFolder } from "./export";
import type { MailFolder } from "./folder";
import { importFiles } from "./import";
import { Job } from "./job";
import { fieldsOf, type Mail } from "./mbox";

class FakeFolder implements MailFolder {
  messageBytesMax = 1000;
  readonly mails: Mail[] = [];
  readonly missingIds: string[] = [];
  countMax = Infinity;
  /** It runs when messages have been stored, and may throw in place of the response. */
  onAdded?: () => void;

  list(onMissing?: (id: string) => void) {
    for (const id of this.missingIds) onMissing?.(id);
    return Promise.resolve(
      this.mails.map(({ text, keywords, receivedAt = "2020-01-01T00:00:00Z" }, index) => ({
        ...{ id: `M${index}`, blobId: String(index), keywords, receivedAt, subject: `Mail ${index}` },
        "header:Message-ID": fieldsOf(text, "Message-ID")[0],
      })),
    );
  }

  read(blobId: string) {
    const text = this.mails[Number(blobId)]?.text.replaceAll("\n", "\r\n") ?? "";
    return text.includes("damaged") ? Promise.reject(new JmapError("notFound")) : Promise.resolve(text);
  }

  async add(mails: Mail[]) {
    const isFull = () => this.mails.length >= this.countMax;
    const refusals = mails.map((mail) => (isFull() ? new JmapError("overQuota") : void this.mails.push(mail)));
    await Promise.resolve().then(this.onAdded);
    return refusals;
  }
}

const letter = (body: string, id = "same") => `Message-ID: <${id}@x.test>\nSubject: Hello\n\n${body}\n`;
const mboxOf = (texts: string[]) =>
  texts.map((text) => `From a Tue Nov 14 22:13:20 2023\nStatus: RO\n${text}\n`).join("");
const fileOf = (name: string, text: string) => new File([fromBinary(text)], name);
const many = () => [fileOf("many", mboxOf(Array.from({ length: 70 }, (_, index) => letter("Hi", String(index)))))];

async function imported(files: File[], folder: FakeFolder, job = new Job()) {
  await job.run(() => importFiles(files, folder, job));
  return [job.end, job.doneCount, job.presentCount];
}

test("a repeated import adds nothing, but messages that only share their Message-ID or lack one are all stored", async () => {
  const folder = new FakeFolder();
  const files = [
    fileOf("a", mboxOf([letter("1"), letter("2"), "To: a\n\n1\n", "To: a\n\n2\n"])),
    fileOf("b", letter("1")),
  ];
  assert.deepEqual(await imported(files, folder), ["finished", 4, 1]);
  assert.deepEqual(await imported([...files, fileOf("c", letter("3"))], folder), ["finished", 1, 5]);
});

test("a lost response stores nothing twice", async () => {
  const folder = new FakeFolder();
  folder.onAdded = () => {
    folder.onAdded = undefined;
    folder.mails.pop();
    throw new JmapError("network");
  };
  assert.deepEqual([await imported(many(), folder), folder.mails.length], [["finished", 70, 0], 70]);
});

test("an import goes on where a full mailbox or the user has stopped it", async () => {
  const [folder, canceled] = [new FakeFolder(), new Job()];
  folder.countMax = 10;
  assert.deepEqual(await imported(many(), folder), ["failed", 10, 0]);
  folder.countMax = Infinity;
  folder.onAdded = canceled.cancel;
  assert.deepEqual(await imported(many(), folder, canceled), ["canceled", 30, 10]);
  assert.deepEqual(await imported(many(), folder), ["finished", 30, 40]);
});

test("packed files and other encodings are read, and all that is left out is named", async () => {
  const zip = new Zip();
  zip.add("in/one.eml", fromBinary(`\xef\xbb\xbf${letter("1")}`));
  zip.add("__MACOSX/in/._one.eml", fromBinary("\0"));
  zip.add("photo.png", fromBinary("\x89PNG"));
  const packed = new Blob([mboxOf([letter("2"), letter("x".repeat(2000))])])
    .stream()
    .pipeThrough(new CompressionStream("gzip"));
  const gzip = await new Response(packed).blob();
  const files = [
    new File([zip.finish()], "a.zip"),
    new File([gzip], "b.gz"),
    fileOf("wide.eml", `\xff\xfe${[...letter("3")].join("\0")}\0`),
    new File([zip.finish().slice(0, 100)], "cut.zip"),
    new File([gzip.slice(0, 20)], "cut.gz"),
    fileOf("empty", ""),
  ];
  const [folder, job] = [new FakeFolder(), new Job()];
  await imported(files, folder, job);
  assert.deepEqual(
    folder.mails.map(({ text }) => text),
    [letter("1"), letter("2"), letter("3")],
  );
  assert.deepEqual(
    job.omissions.map(
      ({ name, reason }) => `${name}: ${typeof reason === "string" ? reason : (reason as JmapError).type}`,
    ),
    ["photo.png: no_mail", "b.gz #2 (Hello): tooLarge", "cut.zip: unreadable", "cut.gz: unreadable", "empty: no_mail"],
  );
});

test("an import can be canceled inside an endless message", async () => {
  const [file, job] = [fileOf("endless", letter("x".repeat(5_000_000))), new Job()];
  const slice = file.slice.bind(file);
  let pieceCount = 0;
  file.slice = (...range) => (++pieceCount === 3 && job.cancel(), slice(...range));
  assert.deepEqual(await imported([file], new FakeFolder(), job), ["canceled", 0, 0]);
  assert.ok(pieceCount < 10, `${pieceCount} pieces were read`);
});

test("a large export becomes several files that hold all but what it names", async () => {
  const [folder, copy, job] = [new FakeFolder(), new FakeFolder(), new Job()];
  await imported([fileOf("bad", letter("damaged")), ...many()], folder);
  folder.missingIds.push("M99");
  const files: File[] = [];
  await exportFolder(folder, job, (content, number) => files.push(new File([content], String(number))), 3000);
  assert.deepEqual(
    [files.map(({ name }) => name), job.omissions.map(({ name }) => name)],
    [
      ["1", "2", "3"],
      ["M99", "Mail 0"],
    ],
  );
  await imported(files, copy);
  assert.deepEqual(copy.mails, folder.mails.slice(1));
});
