import assert from "node:assert/strict";
import { test } from "node:test";
import { deliveryState } from "./delivery_state";

test("only another server's own reply counts as its acceptance", () => {
  for (const [delivered, smtpReply, state] of [
    ["yes", "250 2.0.0 Delivered to the mailbox", "delivered"],
    ["unknown", "250 2.0.0 OK", "accepted"],
    ["unknown", "250 2.0.0 Queued", "passed_on"],
    ["queued", "250 2.0.0 Queued", "sending"],
    ["queued", "451 4.3.0 Later", "delayed"],
    ["no", "550 5.1.1 No such user", "failed"],
  ] as const)
    assert.equal(deliveryState({ delivered, smtpReply }), state);
});
