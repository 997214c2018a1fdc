import assert from "node:assert/strict";
import { test } from "node:test";
import type { Email, EmailBody } from "../jmap/types";
import { verifiedSender } from "./consent";

function senderOf(addresses: string[], verifiedDomain: string | null, warnings: object[] = []): string | undefined {
  const from = addresses.map((email) => ({ name: null, email }));
  return verifiedSender({ from } as Email, { explanation: { verifiedDomain, warnings } } as EmailBody);
}

test("a sender is verified only by the domain of its own address", () => {
  assert.equal(senderOf(["News@Shop.test"], "shop.test"), "news@shop.test");
  assert.equal(senderOf(["news@shop.test"], null), undefined);
  assert.equal(senderOf(["news@shop.test"], "hop.test"), undefined);
  // The server names the envelope's domain if that passes SPF and does not speak for the author.
  assert.equal(senderOf(["news@shop.hosting.test"], "hosting.test"), undefined);
  assert.equal(senderOf(["news@shop.test", "boss@bank.test"], "shop.test"), undefined);
  assert.equal(senderOf(["news@shop.test"], "shop.test", [{ name: "name_of_colleague" }]), undefined);
});
