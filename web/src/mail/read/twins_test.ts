import assert from "node:assert/strict";
import { test } from "node:test";
import type { Email, Id } from "../jmap/types";
import { lookalikesIn, twinsAmong } from "./twins";

const email = (id: Id, folder: Id, preview = "Milk") =>
  ({ id, mailboxIds: { [folder]: true }, keywords: {}, from: [{ email: "me@a.test" }], subject: "", preview }) as Email;

function twins(emails: Email[], messageIds: Record<Id, string>, showsSent = false): string[] {
  const bodyOf = (id: Id) => (id in messageIds ? { messageId: [messageIds[id] ?? ""] } : undefined);
  return [...twinsAmong(lookalikesIn(emails, "sent"), bodyOf, showsSent)].map(([id, twin]) => `${id}+${twin.id}`);
}

test("a mail to oneself is shown as received, but in Sent as sent", () => {
  const emails = [email("a", "sent"), email("b", "inbox")];
  assert.deepEqual(twins(emails, { a: "1", b: "1" }), ["b+a"]);
  assert.deepEqual(twins(emails, { a: "1", b: "1" }, true), ["a+b"]);
  assert.deepEqual(twins(emails, {}), ["b+a"]);
});

test("messages that differ in their Message-ID or their text, or that were both received, are all shown", () => {
  assert.deepEqual(twins([email("a", "sent"), email("b", "inbox")], { a: "1", b: "2" }), []);
  assert.deepEqual(twins([email("a", "sent"), email("b", "inbox", "Pay")], { a: "1", b: "1" }), []);
  assert.deepEqual(twins([email("a", "inbox"), email("b", "inbox")], { a: "1", b: "1" }), []);
});
