import assert from "node:assert/strict";
import { test } from "node:test";
import { formatAddress, isValidAddress, parseAddresses, parseMailto } from "./addresses";

const parsed = (text: string) => parseAddresses(text).map(({ name, email }) => `${name ?? ""}|${email}`);

test("pasted lists are split as their sources mean them", () => {
  const cases: [string, string[]][] = [
    [
      "a@x.test, b@x.test;c@x.test d@x.test\r\ne@x.test",
      ["|a@x.test", "|b@x.test", "|c@x.test", "|d@x.test", "|e@x.test"],
    ],
    ['"Lee, Pat" <pat@x.test>, Jo Ng <jo@x.test>', ["Lee, Pat|pat@x.test", "Jo Ng|jo@x.test"]],
    ["Lee, Pat <pat@x.test>; Ng, Jo <jo@x.test>", ["Lee, Pat|pat@x.test", "Ng, Jo|jo@x.test"]],
    ["Lee, Pat <pat@x.test>, de Wit, Jo A. <jo@x.test>", ["Lee, Pat|pat@x.test", "de Wit, Jo A.|jo@x.test"]],
    ["\u202apat@x.test\u202c, \u200e<jo@x.test\u200f>", ["|pat@x.test", "|jo@x.test"]],
    ["Pat Lee\tpat@x.test\nJo Ng\tjo@x.test\n", ["Pat Lee|pat@x.test", "Jo Ng|jo@x.test"]],
    ["王芳<wang@x.test>，李明 <li＠x.test>；", ["王芳|wang@x.test", "李明|li@x.test"]],
    ["pat@x.test (Pat Lee), mailto:jo@x.test", ["Pat Lee|pat@x.test", "|jo@x.test"]],
    ["'pat@x.test' <pat@x.test>", ["|pat@x.test"]],
    ['"boss@x.test" <other@y.test>', ["boss@x.test|other@y.test"]],
    ['"pat lee"@x.test', ['|"pat lee"@x.test']],
    [" , ;\n", []],
  ];
  for (const [text, expected] of cases) assert.deepEqual(parsed(text), expected, text);
});

test("text that is no address is kept, so that its user sees it", () => {
  assert.deepEqual(parsed("pat, jo@x.test"), ["|pat", "|jo@x.test"]);
  assert.deepEqual(parsed("pat, Jo <jo@x.test>"), ["|pat", "Jo|jo@x.test"]);
  for (const bad of ["pat", "pat@x", "pat@@x.test", "a..b@x.test", "pat@x.test.", "a b@x.test", "a\u202e@x.test"])
    assert(!isValidAddress(bad), bad);
  for (const good of ["o'neil+a@x.test", "用户@例子.中国", '"a b"@x.test']) assert(isValidAddress(good), good);
});

test("a formatted address is read back as it was", () => {
  for (const name of [null, "Pat", "Lee, Pat", 'Pat "P" Lee', "a\\b", "Pat (HR)", "a@b.test <c>", "王，芳"]) {
    const address = { name, email: "pat@x.test" };
    assert.deepEqual(parseAddresses(formatAddress(address)), [address]);
  }
});

test("a mailto link sets its fields and no others", () => {
  const link = parseMailto(
    "mailto:a+b@x.test,c@x.test?Subject=1+1%3D2%0D%0ABcc:%20e@x.test&cc=d@x.test&to=a+b@x.test&from=f@x.test&body=Why?%0D%0A100%25&In-Reply-To=%3Cid@x.test%3E",
  );
  assert.deepEqual([link.to, link.cc, link.bcc].map(emails), [["a+b@x.test", "c@x.test"], ["d@x.test"], []]);
  assert.deepEqual([link.subject, link.body, link.inReplyTo], ["1+1=2 Bcc: e@x.test", "Why?\n100%", ["id@x.test"]]);
  assert.equal(parseMailto("mailto:?subject=100%").subject, "100%");
});

function emails(addresses: { email: string }[]): string[] {
  return addresses.map(({ email }) => email);
}
