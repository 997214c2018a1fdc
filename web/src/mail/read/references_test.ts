import assert from "node:assert/strict";
import { test } from "node:test";
import { safeValue } from "./css_values";
import { cidOf, heldIn, hold, imageReference, isEmbeddedImage, linkTarget, replaceHeld } from "./references";

const held = (url: string) => {
  const reference = imageReference(url);
  return reference && hold(reference);
};

test("a held image gives back an address that cannot end its attribute or string", () => {
  const html = `<img src="${held(`//a.test/x y?'"><b>\\(1)`)}">`;
  assert.doesNotMatch(html, /a\.test\//);
  assert.deepEqual(heldIn(html), ["https://a.test/x%20y?%27%22%3E%3Cb%3E%5c(1)"]);
  assert.equal(
    replaceHeld(html, () => undefined),
    html,
  );
  assert.equal(held(held("cid:a%40b") ?? ""), held("cid:a%40b"));
  assert.equal(cidOf("cid:a%40b"), "a@b");
});

test("a message cannot smuggle an address in as a held one", () => {
  for (const url of ["javascript:alert(1)", "/api/v1/session", "blob:https://a.test/1"]) {
    assert.equal(imageReference(url), undefined);
    assert.equal(
      replaceHeld(hold(url), (reference) => reference),
      hold(url),
    );
  }
});

test("only pixels may be embedded", () => {
  assert.ok(isEmbeddedImage("data:image/png;base64,AAAA\nAA=="));
  for (const url of [
    "data:image/svg+xml;base64,AAAA",
    "data:text/html;base64,AAAA",
    'data:image/png;base64,A") url("x',
  ])
    assert.ok(!isEmbeddedImage(url), url);
});

test("a link is absolute, and runs nothing", () => {
  for (const url of [" java\nscript:alert(1)", "data:text/html,x", "/console/", "../x", "", "file:///x"])
    assert.equal(linkTarget(url), undefined, url);
  assert.equal(linkTarget("b", "https://a.test/c/"), "https://a.test/c/b");
});

test("CSS can name an image only where it is held", () => {
  assert.equal(
    safeValue("background-image", 'url("http://a.test/"), linear-gradient(rgb(0, 0, 0), red), url("/x")', held),
    `url("${held("http://a.test/")}"), linear-gradient(rgb(0, 0, 0), red), none`,
  );
  for (const [property, value] of [
    ["background-image", 'image-set("http://a.test/" 1x)'],
    ["background-image", "var(--x, url(http://a.test/))"],
    ["background-image", 'var(--x, u\\72l("http://a.test/"))'],
    ["--x", 'url("http://a.test/")'],
    ["content", 'url("http://a.test/")'],
    ["position", "fixed"],
    ["position", "var(--x)"],
    ["height", "calc(100dvh + 1px)"],
    ["animation-name", "x"],
  ] as const)
    assert.equal(safeValue(property, value, held), undefined, value);
});
