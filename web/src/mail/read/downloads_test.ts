import assert from "node:assert/strict";
import { test } from "node:test";
import { fetchRemoteImage } from "./downloads";

test("a remote image is fetched again while our server is busy, but not if the other one fails", async () => {
  const statuses = [429, 503, 200, 502];
  globalThis.fetch = () => Promise.resolve(new Response("image", { status: statuses.shift() }));
  const { signal } = new AbortController();
  assert.equal(await (await fetchRemoteImage("https://example.test/a.png", signal)).text(), "image");
  await assert.rejects(fetchRemoteImage("https://example.test/b.png", signal), { type: "notFound" });
  assert.deepEqual(statuses, []);
});
