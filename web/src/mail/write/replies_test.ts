import assert from "node:assert/strict";
import { test } from "node:test";
import { parseAddresses } from "./addresses";
import { answeringAddress, type Headers, replyRecipients, type Whereabouts } from "./replies";
import type { Identity } from "./types";

const IDENTITIES = [
  ...["me@x", "alias@x", "*@y"].map((email) => ({ email })),
  { email: "sales@x", replyTo: [{ name: null, email: "orders@z" }] },
  ...["team@x", "boss@x"].map((email) => ({ email, isDelegated: true })),
] as Identity[];

const mail = (from: string, to: string, cc = "", replyTo = "", list?: string): Headers => ({
  ...{ from: parseAddresses(from), to: parseAddresses(to), cc: parseAddresses(cc), replyTo: parseAddresses(replyTo) },
  "header:List-Post:asURLs": list ? [`mailto:${list}`] : null,
});

const senderOf = (headers: Headers, place?: Whereabouts) => answeringAddress(IDENTITIES, headers, place);

function reply(headers: Headers, isToAll: boolean, place?: Whereabouts): string {
  const { to, cc } = replyRecipients(IDENTITIES, headers, senderOf(headers, place) ?? "me@x", isToAll, place);
  return [to, cc].map((addresses) => addresses.map(({ email }) => email).join()).join(" / ");
}

test("who gets a reply, and who a reply to all", () => {
  const cases: [Headers, string, string][] = [
    [mail("a@x", "ME@x, b@x", "c@x, A@x, b@x"), "a@x / ", "a@x / b@x,c@x"],
    [mail("a@x", "me@x", "c@x", "r@x"), "r@x / ", "r@x / c@x"],
    [mail("me@x", "a@x, b@x", "c@x, me@x"), "a@x,b@x / ", "a@x,b@x / c@x"],
    [mail("me@x", "me@x"), "me@x / ", "me@x / "],
    [mail("me@x", "me@x", "", "visitor@x"), "visitor@x / ", "visitor@x / "],
    [mail("me@x", "me@x", "c@x", "visitor@z"), "visitor@z / ", "visitor@z / c@x"],
    [mail("a@x", "me@x", "", "a@x, alias@x"), "a@x / ", "a@x / "],
    [mail("sales@x", "a@z", "", "orders@z"), "a@z / ", "a@z / "],
    [mail("a@x", "", "", "", "list@x"), "a@x / ", "a@x / list@x"],
    [mail("a@x", "list@x", "", "list@x", "list@x"), "list@x / ", "list@x / a@x"],
  ];
  for (const [headers, one, all] of cases) assert.deepEqual([reply(headers, false), reply(headers, true)], [one, all]);
});

test("a reply comes from the address that was written to", () => {
  assert.equal(senderOf(mail("a@z", "b@z, Alias@x", "me@x")), "Alias@x");
  assert.equal(senderOf(mail("a@z", "me+shop@x")), "me+shop@x");
  assert.equal(senderOf(mail("a@z", "shop@y")), "shop@y");
  assert.equal(senderOf(mail("a@z", "colleague@y", "me@x")), "me@x");
  assert.equal(senderOf(mail("alias@x", "a@z")), "alias@x");
  assert.equal(senderOf(mail("a@z", "team@x")), "team@x");
  assert.equal(senderOf(mail("a@z", "me@x"), { team: "team@x" }), "team@x");
  assert.equal(senderOf(mail("a@z", "other@x"), { team: "other@x" }), undefined);
});

test("a user who may send for somebody else does not speak for them by accident, and does not leave them out", () => {
  const cases: [Headers, Whereabouts, string | undefined, string][] = [
    [mail("a@z", "boss@x", "me@x"), {}, "me@x", "a@z / boss@x"],
    [mail("a@z", "team@x", "alias@x"), {}, "alias@x", "a@z / team@x"],
    [mail("boss@x", "me@x, a@z"), {}, "me@x", "boss@x / a@z"],
    [mail("boss@x", "list@z"), {}, undefined, "boss@x / list@z"],
    [mail("me@x", "boss@x"), { isInSent: true }, "me@x", "boss@x / "],
    [mail("me@x", "a@z", "", "boss@x"), { isInSent: true }, "me@x", "a@z / "],
    [mail("boss@x", "a@z", "me@x"), { isInSent: true }, "boss@x", "a@z / "],
    [mail("team@x", "a@z", "boss@x"), { team: "team@x" }, "team@x", "a@z / boss@x"],
  ];
  for (const [headers, place, from, all] of cases)
    assert.deepEqual([senderOf(headers, place), reply(headers, true, place)], [from, all]);
});

test("the envelope tells the address that was written to, if the header does not", () => {
  const own = ["me@x.test", "alias@x.test", "*@y.test"].map((email) => ({ email }));
  const all = [...own, { email: "boss@x.test", isDelegated: true }] as Identity[];
  const sentTo = (to: string, ...envelope: string[]) =>
    answeringAddress(all, { ...mail("a@z", to), "header:X-Original-To:asText:all": envelope });
  assert.equal(sentTo("list@z", "alias@x.test", "me@x.test"), "alias@x.test");
  assert.equal(sentTo("", "shop@y.test"), "shop@y.test");
  assert.equal(sentTo("me@x.test", "alias@x.test"), "me@x.test");
  assert.equal(sentTo("", "other@z.test", "alias@x.test"), undefined);
  for (const forged of ["boss@x.test", "boss@x.test, a@y.test", "me+ <boss@x.test"])
    assert.equal(sentTo("", forged), undefined, forged);
});
