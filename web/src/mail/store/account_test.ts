import assert from "node:assert/strict";
import { test } from "node:test";
import { isOffline } from "../jmap/client";
import { CACHED_CHARACTERS_MAX } from "./bodies";
import { CACHED_EMAILS_MAX } from "./email_cache";
import { FakeServer, openInbox, rowsOf, showMailbox } from "./fake_server";
import { WINDOW_ROWS_MAX } from "./list";

test("a list takes one request, with its conversations", async () => {
  const server = new FakeServer(3);
  server.deliver("t0");
  const { inbox } = await openInbox(server);
  assert.equal(rowsOf(inbox), "m3 m2 m1");
  assert.equal(inbox.view().rows[0]?.emails.length, 2);
  assert.equal(server.requests.length, 1);
});

test("a push brings new mail, its conversation and the counts in one request", async () => {
  const { server, account, inbox } = await openInbox(new FakeServer(3));
  server.deliver("t1");
  account.notice({ Email: server.state });
  await account.synced();
  assert.equal(rowsOf(inbox), "m3 m2 m0");
  assert.equal(account.thread("t1")?.length, 2);
  assert.equal(account.mailbox("inbox")?.unreadEmails, 4);
  assert.equal(server.requests.length, 2);
  assert.ok(server.requests[1]?.includes("Email/queryChanges"));
});

test("a push of a state that is known causes no request", async () => {
  const { server, account } = await openInbox(new FakeServer(3));
  account.notice({ Email: server.state, Mailbox: server.state, Thread: "other" });
  await new Promise((resolve) => setTimeout(resolve, 20));
  assert.equal(server.requests.length, 1);
});

test("if the changes cannot be calculated, what is shown is fetched again", async () => {
  const { server, account, inbox } = await openInbox(new FakeServer(4));
  server.update("m0", { "keywords/$flagged": true });
  server.deliver();
  server.destroy("m2");
  server.oldestState = Number(server.state);
  await account.synced();
  assert.equal(rowsOf(inbox), "m4 m3 m1 m0");
  assert.deepEqual(account.email("m0")?.keywords, { $flagged: true });
  assert.equal(account.mailbox("inbox")?.totalEmails, 4);
  assert.equal(account.error, undefined);
});

test("what is fetched while the changes cannot be calculated misses no later change", async () => {
  const { server, account } = await openInbox(new FakeServer(2));
  server.update("m0", { "mailboxIds/inbox": null, "mailboxIds/archive": true });
  server.oldestState = Number(server.state);
  server.beforeRequest = () => server.requests.length === 2 && server.update("m0", { "keywords/$flagged": true });
  showMailbox(account, "archive");
  await account.synced();
  await account.synced();
  assert.deepEqual(account.email("m0")?.keywords, { $flagged: true });
});

test("a search shows its first results before they are counted", async () => {
  const { server, account } = await openInbox(new FakeServer(120));
  const results = showMailbox(account, "inbox", { isSearch: true });
  const totals: (number | undefined)[] = [];
  server.beforeRequest = () => totals.push(results.view().total);
  await account.synced();
  assert.deepEqual([...totals, results.view().total], [undefined, 50, 120]);
});

test("a list that is shown again catches up", async () => {
  const { server, account, inbox } = await openInbox(new FakeServer(2));
  showMailbox(account, "archive");
  server.deliver();
  await account.synced();
  assert.equal(showMailbox(account, "inbox"), inbox);
  assert.equal(rowsOf(inbox), "m1 m0");
  await account.synced();
  assert.equal(rowsOf(inbox), "m2 m1 m0");
});

test("requests are repeated through an outage and an ended session", async () => {
  const { server, account, inbox } = await openInbox(new FakeServer(1));
  const told: boolean[] = [];
  const stop = isOffline.listen(() => told.push(isOffline.value));
  server.mishaps.push("lost", 503, 429, 401);
  server.deliver();
  await account.synced();
  stop();
  assert.equal(rowsOf(inbox), "m1 m0");
  assert.deepEqual(told, [true, false]);
});

test("a refusal is shown, and not repeated until the user asks", async () => {
  const { server, account } = await openInbox(new FakeServer(1));
  server.mishaps.push(403);
  await account.synced();
  assert.notEqual(account.error, undefined);
  await account.synced();
  assert.equal(account.error, undefined);
});

test("conversations with more Emails than one call gives are fetched in parts", async () => {
  const server = new FakeServer(0);
  for (let count = 0; count < 1500; count++) server.deliver(`t${count % 3}`);
  const { inbox } = await openInbox(server);
  assert.deepEqual(
    inbox.view().rows.map((row) => row?.emails.length),
    [500, 500, 500],
  );
});

test("scrolling and jumping through 100,000 conversations keeps a bounded part", async () => {
  const { server, account, inbox } = await openInbox(new FakeServer(100_000));
  const steps = (from: number, count: number, by: number) =>
    Array.from({ length: count }, (_, index) => from + index * by);
  for (const first of [...steps(0, 50, 45), 99_990, ...steps(50_000, 10, -45), 0]) {
    inbox.show(first, 10);
    while (!inbox.view().rows[first + 9 - inbox.view().start] || inbox.view().start > first)
      await new Promise((resolve) => setTimeout(resolve));
    const { start, rows, total } = inbox.view();
    assert.equal(rows[first - start]?.email.id, `m${99_999 - first}`);
    assert.equal(total, 100_000);
    assert.ok(rows.length <= WINDOW_ROWS_MAX && account.cachedEmailCount <= CACHED_EMAILS_MAX);
  }
  inbox.show(70_000, 10);
  await account.synced();
  server.deliver();
  await account.synced();
  assert.equal(inbox.view().rows[70_001 - inbox.view().start]?.email.id, "m29999");
});

test("bodies are fetched once, and the least recently used give way", async () => {
  const { server, account } = await openInbox(new FakeServer(20));
  for (const email of server.emails.values()) email.preview = "has a long body";
  await Promise.all([account.bodies.load(["m0"]), account.bodies.load(["m0"])]);
  assert.equal(server.requests.length, 2);
  for (const id of server.emails.keys()) await account.bodies.load(["m0", id]);
  const kept = [...server.emails.keys()].filter((id) => account.bodies.get(id));
  assert.ok(kept.length <= CACHED_CHARACTERS_MAX / 1_000_000 && kept.includes("m0") && !kept.includes("m1"));
});
