import assert from "node:assert/strict";
import { test } from "node:test";
import { binaryOf, fromBinary } from "../files/binary";
import { withoutBlindCopies } from "./blind_copies";

test("a forwarded message loses its blind copies and nothing else", async () => {
  for (const [message, expected] of [
    ["Bcc: a@x\r\nTo: b@x\r\n\r\nBcc: text \xfc\r\n", "To: b@x\r\n\r\nBcc: text \xfc\r\n"],
    ["To: b@x\r\nBCC : a@x,\r\n\tc@x\r\n\r\nbody", "To: b@x\r\n\r\nbody"],
    ["Resent-Bcc: a@x\nSubject: \xfc\n Bcc: word\nbcc: c@x\n\nbody", "Subject: \xfc\n Bcc: word\n\nbody"],
    ["X-Envelope-To: <a@x>,\r\n <b@x>\r\nTo: b@x\r\n\r\n", "To: b@x\r\n\r\n"],
    ["X-Posthorn-Verdict: known;\r\n correspondent -4.0\r\nX-Spam-Status: tests=correspondent\r\nTo: b@x", "To: b@x"],
    ["X-Posthorn-Verdict: normal; no_date 1.0\r\n", "X-Posthorn-Verdict: normal; no_date 1.0\r\n"],
    ["To: b@x\r\nBcc: a@x", "To: b@x\r\n"],
  ] as const)
    assert.equal(await binaryOf(await withoutBlindCopies(new Blob([fromBinary(message)]))), expected);
});
