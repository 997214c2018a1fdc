import assert from "node:assert/strict";
import { test } from "node:test";
import { sendersOf } from "./senders";

test("the user's addresses are one sender, and the last other one may have written before", () => {
  const emails = ["pat", "me", "bob", "pat", "me-too"].map((email) => ({ from: [{ name: null, email }] }));
  const { senders, lastOther } = sendersOf(emails, ({ email }) => email.startsWith("me"));
  assert.equal(senders.map(({ email }) => email).join(), "pat,me-too,bob");
  assert.equal(lastOther?.email, "pat");
});
