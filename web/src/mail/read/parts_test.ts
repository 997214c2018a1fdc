import assert from "node:assert/strict";
import { test } from "node:test";
import type { BodyPart, EmailBody } from "../jmap/types";
import { filesOf, TAGS_OR_LINES_MAX, textsOf } from "./parts";

const partOf = (partId: string, type: string) => ({ partId, blobId: partId, cid: partId, type }) as BodyPart;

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
    bill: "application/pdf",
    scan: "image/tiff",
  };
  const html = `<img src="cid:logo"><p style="background: url(cid:ground)"><a href="cid:linked">a</a>
    <img src=cid:bill><img src=cid:scan>`;
  const parts = Object.entries(types).map(([id, type]) => partOf(id, type));
  assert.deepEqual(
    filesOf(bodyOf(html, "", parts)).map(({ partId }) => partId),
    ["linked", "bill", "scan"],
  );
});

test("the text stands in for an empty HTML alternative", () => {
  assert.equal(textsOf(bodyOf("\r\n", "Hello"))[0]?.value, "Hello");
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
