import assert from "node:assert/strict";
import { test } from "node:test";
import type { BodyPart, Email, EmailBody, Id } from "../jmap/types";
import { lookalikesIn, twinsAmong } from "./twins";

const email = (id: Id, folder: Id, preview = "Milk") =>
  ({ id, mailboxIds: { [folder]: true }, keywords: {}, from: [{ email: "me@a.test" }], subject: "", preview }) as Email;

const COPIES = [email("a", "sent"), email("b", "inbox")];
const text = (value: string) => ({ 1: { value, isEncodingProblem: false, isTruncated: false } });

/** `other` is how the body of "b" differs. Without it, no body is known. */
function twins(emails: Email[], other?: Partial<EmailBody>): string[] {
  const usual: Partial<EmailBody> = { messageId: ["1"], bodyValues: text("Milk"), attachments: [] };
  const bodyOf = (id: Id) => other && ({ ...usual, ...(id === "b" && other) } as EmailBody);
  return [...twinsAmong(lookalikesIn(emails, "sent"), bodyOf)].map(([id, twin]) => `${id}+${twin.id}`);
}

test("a mail to oneself is shown once, as it was sent", () => {
  assert.deepEqual(twins(COPIES, {}), ["a+b"]);
  assert.deepEqual(twins(COPIES), ["a+b"]);
});

test("messages that differ in their Message-ID, text or files, or that were both received, are all shown", () => {
  assert.deepEqual(twins(COPIES, { messageId: ["2"] }), []);
  assert.deepEqual(twins(COPIES, { bodyValues: text("Milk, and pay to this account") }), []);
  assert.deepEqual(twins(COPIES, { attachments: [{ name: "invoice.pdf" } as BodyPart] }), []);
  assert.deepEqual(twins([email("a", "sent"), email("b", "inbox", "Pay")], {}), []);
  assert.deepEqual(twins([email("a", "inbox"), email("b", "inbox")], {}), []);
});
