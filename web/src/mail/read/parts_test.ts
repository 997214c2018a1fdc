import assert from "node:assert/strict";
import { test } from "node:test";
import type { BodyPart, EmailBody } from "../jmap/types";
import {
  encryptionOf,
  fileName,
  filesOf,
  otherPartsOf,
  piecesOf,
  TAGS_OR_LINES_MAX,
  textFileOf,
  textsOf,
} from "./parts";

const partOf = (partId: string, type: string) => ({ partId, blobId: partId, cid: partId, type, size: 1 }) as BodyPart;

function bodyOf(html: string, text: string, attachments: BodyPart[] = []): EmailBody {
  const valueOf = (value: string) => ({ value, isEncodingProblem: false, isTruncated: false });
  const body: Partial<EmailBody> = {
    htmlBody: [partOf("html", "text/html")],
    textBody: [partOf("text", "text/plain")],
    attachments,
    bodyValues: { html: valueOf(html), text: valueOf(text) },
  };
  return body as EmailBody;
}

test("a part is listed as a file unless the HTML can show it", () => {
  const types = {
    logo: "image/png",
    ground: "image/gif",
    linked: "image/png",
    outlook: "image/png",
    bill: "application/pdf",
    scan: "image/tiff",
  };
  const html = `<img src="cid:logo"><p style="background: url(cid:ground)"><a href="cid:linked">a</a>
    <!--[if mso]><img src=cid:outlook><![endif]--><img src=cid:bill><img src=cid:scan>`;
  const parts = Object.entries(types).map(([id, type]) => partOf(id, type));
  assert.deepEqual(
    filesOf(bodyOf(html, "", parts)).map(({ partId }) => partId),
    ["linked", "outlook", "bill", "scan"],
  );
});

test("an unpacked wrapper is listed last, and is left out of a forward", () => {
  const wrapper = partOf("2-unpacked", "application/ms-tnef");
  const damaged = partOf("3", "application/ms-tnef");
  const file = partOf("4", "application/pdf");
  const body = bodyOf("Hello", "", [wrapper, damaged, file]);
  assert.deepEqual(filesOf(body), [damaged, file, wrapper]);
  assert.deepEqual(otherPartsOf(body), [damaged, file]);
  assert.deepEqual(filesOf(bodyOf("Hello", "", [wrapper])), [wrapper]);
});

test("a tag whose quotation mark is never closed does not take the rest of the text with it", () => {
  const shown = (html: string) => textsOf(bodyOf(html, ""))[0]?.whole;
  assert.equal(shown('Ask <a id="a" href="mailto:Pat</a> now'), 'Ask &lt;a id="a" href="mailto:Pat</a> now');
  for (const html of ['<a href="?a=">A</a>', '<p>a="b</p>', '<td width=5">A', "A"]) assert.equal(shown(html), html);
});

test("the text stands in for an empty HTML alternative", () => {
  const isHtml = (html: string, text = "Hello") => textsOf(bodyOf(html, text))[0]?.isHtml;
  const skeleton = "<!DOCTYPE html><title>T</title><style>p { x: y }</style><!-- a > b --><p>&nbsp;<br></p>";
  for (const html of ["\r\n", skeleton, "<p>...</p>", "<img src=a width=1>", "<!--".repeat(9999), "<a ".repeat(9999)])
    assert.equal(isHtml(html), false, html);
  for (const html of [`${skeleton}a`, "<img src=a width=100>", "<td background=a>", "< 5"])
    assert.ok(isHtml(html), html);
  assert.ok(isHtml(skeleton, " "));
});

test("pictures between texts keep their place", () => {
  const keys = (...ids: string[]) => {
    const parts = ids.map((id) => partOf(id, id.startsWith("photo") ? "image/jpeg" : "text/plain"));
    return piecesOf({ ...bodyOf("Before", "After"), htmlBody: parts, textBody: parts }).map(({ key }) => key);
  };
  assert.deepEqual(keys("html", "photo1", "text", "photo2"), ["html", "photo1", "text", "photo2"]);
  assert.deepEqual(keys("text", "photo1", "photo2"), ["text"]);
});

test("an image that is named by its location is shown from its part", () => {
  const located = (id: string, location: string) => ({ ...partOf(id, "image/png"), cid: null, location });
  const parts = [located("2", "logo.png"), located("3", "https://a.test/p?a&b"), located("4", "unused.png")];
  const body = bodyOf('<img src="logo.png"><img src="https://a.test/p?a&amp;b"><img src=other.png>', "", parts);
  assert.match(textsOf(body)[0]?.value ?? "", /"cid:2@.*"cid:3@.*=other.png/);
  assert.deepEqual(filesOf(body), parts.slice(2));
});

test("a report or another kind of text stands in for the text, and has a name that opens it", () => {
  const parts = ["message/delivery-status", "text/enriched", "text/markdown"].map((type) => partOf("2", type));
  for (const part of parts) assert.equal(textFileOf(bodyOf("", "", [partOf("1", "image/png"), part])), part);
  assert.deepEqual(parts.map(fileName), ["delivery-status.txt", "text.txt", "text.md"]);
});

test("encrypted mail is recognised, and signed mail is not taken for it", () => {
  const withPart = (type: string) =>
    encryptionOf(bodyOf("", "", [{ ...partOf("1", ""), "header:Content-Type": type }]));
  assert.equal(withPart(" application/pgp-encrypted"), "OpenPGP");
  assert.equal(withPart(" application/x-pkcs7-mime;\r\n smime-type=enveloped-data"), "S/MIME");
  assert.equal(withPart(" application/pkcs7-mime; smime-type=signed-data"), undefined);
  assert.equal(encryptionOf(bodyOf("", "-----BEGIN PGP MESSAGE-----\r\n\r\nabc")), "OpenPGP");
  assert.equal(encryptionOf(bodyOf("", "> -----BEGIN PGP MESSAGE-----")), undefined);
});

test("too many tags or lines are cut off, and the text says so", () => {
  for (const [html, text] of [
    ["<br>", ""],
    ["", ">\n"],
  ] as const) {
    const shown = (count: number) => textsOf(bodyOf(html.repeat(count), text.repeat(count)))[0];
    assert.equal(shown(TAGS_OR_LINES_MAX)?.isTruncated, false);
    assert.equal(shown(400_000)?.isTruncated, true);
    assert.ok((shown(400_000)?.value.length ?? 0) <= 4 * TAGS_OR_LINES_MAX);
  }
});
