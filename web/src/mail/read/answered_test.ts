import assert from "node:assert/strict";
import { test } from "node:test";
import { answeredAmong } from "./answered";

test("a reply passes over the user's own forwards, unless they are all there is or are opened in Sent", () => {
  const mail = (subject: string, folder: string) => ({ subject, mailboxIds: { [folder]: true as const } });
  const [first, forward] = [mail("Plan", "inbox"), mail("Fwd: Plan", "sent")];
  assert.equal(answeredAmong([first, forward], "sent"), first);
  assert.equal(answeredAmong([first, forward], "sent", "sent"), forward);
  assert.equal(answeredAmong([forward], "sent"), forward);
  for (const last of [mail("Re: Fwd: Plan", "sent"), mail("Fwd: Plan", "inbox")])
    assert.equal(answeredAmong([first, last], "sent"), last);
});
