import assert from "node:assert/strict";
import { test } from "node:test";
import type { Role } from "../jmap/types";
import { goesToOthers, receiptRecipients, reportOf, type Requesting } from "./receipt";

const address = (email: string) => ({ name: null, email });
const PAT = address("pat@far.test");
const REQUEST = "header:Disposition-Notification-To:asAddresses";
const mail = (more: Partial<Requesting> = {}) =>
  ({ keywords: {}, from: [PAT], messageId: ["1@far.test"], [REQUEST]: [PAT], ...more }) as Requesting;
const asked = (more: Partial<Requesting>, role: Role = "inbox") =>
  receiptRecipients(mail(more), [role], (one) => one === "me@a.test");

test("the user is asked once, and only for a person's mail", () => {
  assert.deepEqual(asked({}), [PAT]);
  for (const role of ["junk", "sent", "drafts"] as const) assert.deepEqual(asked({}, role), [], role);
  const exempt: Partial<Requesting>[] = [
    { keywords: { $mdnsent: true } },
    { from: [address("me@a.test")] },
    { "header:List-Id:asText": "<news.far.test>" },
    { "header:Precedence": " bulk" },
    { "header:Content-Type": " multipart/report; report-type=disposition-notification" },
    { "header:Disposition-Notification-Options": " signed-receipt-protocol=required,pkcs7-signature" },
    { [REQUEST]: [address("nobody")] },
    { [REQUEST]: [..."abcd"].map((name) => address(`${name}@far.test`)) },
  ];
  for (const more of exempt) assert.deepEqual(asked(more), [], JSON.stringify(more));
});

test("a receipt that does not go to the author alone is noticed", () => {
  assert.equal(goesToOthers(mail(), [address("Pat@Far.test")]), false);
  assert.equal(goesToOthers(mail(), [PAT, address("kim@far.test")]), true);
});

test("the report names the reader and the message, in ASCII", () => {
  const disposition = "Disposition: manual-action/MDN-sent-manually; displayed\r\n";
  assert.equal(
    reportOf(mail({ "header:Original-Recipient": " rfc822;\r\n desk@a.test" }), "me@a.test"),
    `Original-Recipient: rfc822; desk@a.test\r\nFinal-Recipient: rfc822;me@a.test\r\nOriginal-Message-ID: <1@far.test>\r\n${disposition}`,
  );
  assert.equal(
    reportOf(mail({ messageId: null }), "jörg@a.test"),
    `Final-Recipient: utf-8;j\\x{F6}rg@a.test\r\n${disposition}`,
  );
});
