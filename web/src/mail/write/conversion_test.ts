import assert from "node:assert/strict";
import { test } from "node:test";
import { htmlToText, quoteText, textToHtml } from "./conversion";
import {
  convertedBody,
  firstBody,
  forwardSubject,
  quotation,
  referencesAfter,
  replySubject,
  signatureOf,
  splitAtQuote,
  swapTextSignature,
} from "./quoting";

test("plain text survives the way to HTML and back", () => {
  const texts = [
    "One\n\n\nTwo\n",
    "  indented\nwide   gaps",
    '<b>&amp; "x"</b>',
    "Yes.\n\n> Really?\n>\n>> I think so.\n> Well.\nDone",
    "See https://x.test/a?b=1&c=2, or (https://x.test/p_(q)).",
    "Bye\n\n-- \nPat",
    "東京で\n会いましょう",
  ];
  for (const text of texts) assert.equal(htmlToText(textToHtml(text)), text);
});

test("text becomes no markup, and its links become links", () => {
  assert.equal(textToHtml("<img src=x>"), "<div>&lt;img src=x&gt;</div>");
  assert.equal(textToHtml('https://x.test/a."b'), '<div><a href="https://x.test/a">https://x.test/a</a>.&quot;b</div>');
});

test("HTML becomes the lines that it shows", () => {
  const cases: [string, string][] = [
    ["<div>a<br></div><div><br></div><div>b<br>c</div>", "a\n\nb\nc"],
    ["<h1>T</h1>\n<p>a\n <b>b</b> c</p><p>d</p>", "T\n\na b c\n\nd"],
    ['<p style="margin: 0cm;">a</p><p style="margin: 0cm;">b</p>', "a\nb"],
    ['<ol start="9"><li>a</li><li>b<br>c</li><ul><li>d</li></ul></ol>', "9. a\n10. b\n    c\n  - d"],
    ["<table><tbody><tr><th>a</th> <th>b</th></tr><tr><td>1</td><td>2</td></tr></tbody></table>", "a\tb\n1\t2"],
    ['<a title="a > b" href="https://x.test/?a&amp;b">here</a>', "here <https://x.test/?a&b>"],
    ['<a href="mailto:a@x.test">a@x.test</a> <a href="http://x.test/">x.test</a>', "a@x.test x.test"],
    ['<img alt="Logo" src="x"><img src="y" alt="logo.PNG"><span style="display: none;">hidden</span>', "[Logo]"],
    ["<pre>a\n  b</pre>", "a\n  b"],
    ["a<blockquote><p>b</p><blockquote>c</blockquote></blockquote>", "a\n> b\n>\n>> c"],
  ];
  for (const [html, text] of cases) assert.equal(htmlToText(html), text, html);
});

test("a quote wraps long lines, but no link and no earlier quote", () => {
  const [words, link] = ["word ".repeat(30).trim(), `https://x.test/${"a".repeat(100)}`];
  const lines = quoteText(`${words}\n${link}\n> ${words}\n\n`).split("\n");
  assert.deepEqual(lines.slice(3), [`> ${link}`, `>> ${words}`]);
  assert(lines.slice(0, 3).every((line) => line.startsWith("> word") && line.length <= 74));
  assert.equal(lines.slice(0, 3).join(" ").replace(/> /g, ""), words);
});

test("a quotation keeps the HTML, and its heading stays text", () => {
  const body = "<table><tbody><tr><td>Hi</td></tr></tbody></table>";
  const html = quotation({ heading: "Pat <pat@x.test> wrote:", body, isForward: false }, true);
  assert(html.includes(`${body}</blockquote>`));
  assert.equal(htmlToText(firstBody("Yes", "", html, true)), "Yes\n\nPat <pat@x.test> wrote:\n> Hi");
  assert.equal(quotation({ heading: "A\nB", body: "Hi", isForward: true }, false), "A\nB\n\nHi");
});

test("subjects get one prefix", () => {
  assert.equal(replySubject("RE: AW: 回复：Re[2]: Review: plan"), "Re: Review: plan");
  assert.equal(replySubject("Fwd: plan"), "Re: Fwd: plan");
  assert.equal(forwardSubject("FW: Re: plan"), "Fwd: Re: plan");
});

test("answers drop the tag of mail from outside", () => {
  assert.equal(replySubject("[EXTERNAL] Re: plan"), "Re: plan");
  assert.equal(replySubject("AW: [EXTERNAL] [list] plan"), "Re: [list] plan");
  assert.equal(forwardSubject("[EXTERNAL] Why [EXTERNAL]?"), "Fwd: Why [EXTERNAL]?");
});

test("references keep the first and the latest ids", () => {
  const references = Array.from({ length: 50 }, (_, at) => `${at}@x`);
  const chain = referencesAfter({ references, inReplyTo: null, messageId: ["new@x"] });
  assert.deepEqual([chain.length, chain[0], chain[1], chain.at(-1)], [20, "0@x", "32@x", "new@x"]);
  assert.deepEqual(referencesAfter({ references: null, inReplyTo: ["a@x"], messageId: ["b c"] }), ["a@x"]);
});

test("a signature is exchanged above the quotation, unless it was edited", () => {
  const [a, b] = ["A", "-- \n$& B"].map((textSignature) => signatureOf({ textSignature, htmlSignature: "" }, false));
  const body = (signature = "") => firstBody("Hi", signature, "Pat wrote:\n> Hello", false);
  assert.equal(b, "-- \n$& B");
  for (const before of ["", a ?? ""])
    for (const after of ["", b ?? ""]) assert.equal(swapTextSignature(body(before), before, after), body(after));
  assert.equal(swapTextSignature(body("-- \nMine"), a ?? "", b ?? ""), body("-- \nMine"));
});

test("a change of format keeps the signature in the form that a change of sender looks for", () => {
  const identity = { textSignature: "Pat\nSales", htmlSignature: "<div><b>Pat</b></div><div>Sales</div>" };
  const signature = { text: signatureOf(identity, false), html: signatureOf(identity, true) };
  for (const quoted of ["", "Kim wrote:\n> Hello"]) {
    const text = firstBody("Hi", signature.text, quoted, false);
    const html = firstBody("Hi", signature.html, quoted && textToHtml(quoted), true);
    assert.equal(convertedBody(text, false, signature), html);
    assert.equal(convertedBody(html, true, signature), text);
  }
  assert.equal(convertedBody("Hi\n\n-- \nPat\nSales lead", false, signature).includes("<b>"), false);
});

test("a first body is split between its signature and its quotation", () => {
  for (const isRich of [true, false])
    for (const isForward of [true, false]) {
      const heading = isForward ? "---------- Forwarded ----------\nFrom: Pat" : "Pat wrote:";
      const signature = signatureOf({ textSignature: "Bob", htmlSignature: "" }, isRich);
      const body = firstBody("", signature, quotation({ heading, body: "Hello", isForward }, isRich), isRich);
      const [own, quote] = splitAtQuote(body, isRich);
      assert.deepEqual([own, own + quote], [firstBody("", signature, "", isRich), body]);
      assert.deepEqual(splitAtQuote(own, isRich), [own, ""]);
    }
});
