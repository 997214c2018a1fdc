import assert from "node:assert/strict";
import { test } from "node:test";
import type { JmapError } from "../jmap/client";
import { countOf, everything, only, targetsOf, keysBetween, withRows } from "../list/selection";
import {
  type Change,
  erasingFrom,
  labelling,
  moving,
  patchBetween,
  reverted,
  settingKeyword,
  snoozing,
  trashing,
} from "./changes";
import type { Targets } from "./edits";
import { Erasure } from "./erasure";
import { FakeServer, openInbox, rowsOf, showMailbox } from "./fake_server";

async function start(emailCount = 3) {
  const { server, account, inbox } = await openInbox(new FakeServer(emailCount));
  const failures: string[] = [];
  const onFailure = (error: unknown) => failures.push((error as JmapError).type);
  const act = (change: Change, ...ids: string[]) =>
    account.edits.add(
      ids.flatMap((id) => account.email(id) ?? []),
      change,
      onFailure,
    );
  const erase = (emails: Targets, from: string) =>
    account.edits.add(emails, erasingFrom(from), onFailure, new Erasure(account.id, from));
  const counts = () =>
    account
      .mailboxes()
      .map((one) => `${one.id} ${one.unreadEmails}/${one.totalEmails}`)
      .join(", ");
  return { server, account, inbox, failures, onFailure, act, erase, counts };
}

const ARCHIVE = moving("archive", "inbox");

test("an action shows at once, with its counts, and nothing changes when it is confirmed", async () => {
  const { server, account, inbox, act, counts } = await start();
  act(ARCHIVE, "m1");
  const expected = ["m2 m0", 2, "inbox 2/2, archive 1/1, trash 0/0"];
  assert.deepEqual([rowsOf(inbox), inbox.view().total, counts()], expected);
  assert.equal(server.mailboxesOf("m1"), "inbox");
  await account.synced();
  assert.deepEqual([rowsOf(inbox), inbox.view().total, counts()], expected);
  assert.deepEqual([server.mailboxesOf("m1"), server.requests.length], ["archive", 2]);
});

test("deleting in one folder spares the Emails that other folders have too", async () => {
  const { server, account, act } = await start();
  act(labelling({ archive: true }), "m1", "m2");
  act(trashing("trash", "inbox"), "m0", "m1");
  act(trashing("trash"), "m2");
  await account.synced();
  assert.deepEqual(
    ["m0", "m1", "m2"].map((id) => server.mailboxesOf(id)),
    ["trash", "archive", "trash"],
  );
});

test("only the Emails that are refused are rolled back", async () => {
  const { server, account, inbox, act, failures } = await start();
  server.refuse = (id) => (id === "m1" ? "forbidden" : undefined);
  act(ARCHIVE, "m1", "m2");
  assert.equal(rowsOf(inbox), "m0");
  await account.synced();
  assert.deepEqual([rowsOf(inbox), failures], ["m1 m0", ["forbidden"]]);
});

test("a request that is refused rolls back its action", async () => {
  const { server, account, inbox, act, failures } = await start();
  server.mishaps.push(403);
  act(ARCHIVE, "m1");
  await account.synced();
  assert.deepEqual([rowsOf(inbox), failures], ["m2 m1 m0", ["refused"]]);
});

test("when an action fails, later ones on the same Email still do what was meant", async () => {
  const { server, account, act, failures, counts } = await start();
  server.refuse = (_, patch) => (patch["mailboxIds/archive"] ? "forbidden" : undefined);
  act(ARCHIVE, "m1");
  act(settingKeyword("$seen", true), "m1");
  act(moving("trash", "archive"), "m1");
  await account.synced();
  assert.deepEqual([server.mailboxesOf("m1"), account.email("m1")?.keywords], ["trash", { $seen: true }]);
  assert.deepEqual([failures, counts()], [["forbidden"], "inbox 2/2, archive 0/0, trash 0/1"]);
});

test("an undo before the request sends no change", async () => {
  const { server, account, inbox, act, onFailure } = await start();
  account.edits.undo(act(ARCHIVE, "m1"), onFailure);
  await account.synced();
  assert.equal(rowsOf(inbox), "m2 m1 m0");
  assert.ok(!server.requests.flat().includes("Email/set"));
});

test("an undo shows at once in the old place, and keeps what another client has changed", async () => {
  const { server, account, inbox, act, onFailure } = await start();
  const edit = act(ARCHIVE, "m1");
  await account.synced();
  server.update("m1", { "keywords/$flagged": true });
  account.edits.undo(edit, onFailure);
  assert.deepEqual([rowsOf(inbox), inbox.view().total], ["m2 m1 m0", 3]);
  await account.synced();
  assert.deepEqual([rowsOf(inbox), server.mailboxesOf("m1")], ["m2 m1 m0", "inbox"]);
  assert.deepEqual(account.email("m1")?.keywords, { $flagged: true });
});

test("an undo during the request works, whether that succeeds, fails or loses its response", async () => {
  for (const outcome of ["succeeds", "fails", "lost"]) {
    const { server, account, inbox, act, onFailure } = await start();
    if (outcome === "fails") server.refuse = () => "forbidden";
    if (outcome === "lost") server.mishaps.push("lost");
    const edit = act(ARCHIVE, "m1");
    while (edit.sent.size === 0) await Promise.resolve();
    account.edits.undo(edit, onFailure);
    assert.equal(rowsOf(inbox), "m2 m1 m0", outcome);
    await account.synced();
    assert.deepEqual([rowsOf(inbox), server.mailboxesOf("m1")], ["m2 m1 m0", "inbox"], outcome);
  }
});

test("an action waits through an outage, and outlasts a passing failure", async () => {
  const { server, account, act, failures } = await start();
  const refusals = ["serverPartialFail"];
  server.refuse = () => refusals.pop();
  server.mishaps.push(503, 401);
  act(ARCHIVE, "m1");
  await account.synced();
  assert.deepEqual([server.mailboxesOf("m1"), failures], ["archive", []]);
});

test("an action on all that match reaches those that were never shown, and can be undone", async () => {
  const { server, account, inbox, onFailure, counts } = await start(2500);
  const edit = account.edits.add(
    targetsOf(inbox, withRows(everything(inbox), ["t2498"], false), (all) => all),
    ARCHIVE,
    onFailure,
  );
  assert.equal(rowsOf(inbox), "m2498");
  await account.synced();
  assert.deepEqual([rowsOf(inbox), counts()], ["m2498", "inbox 1/1, archive 2499/2499, trash 0/0"]);
  account.edits.undo(edit, onFailure);
  assert.equal(counts(), "inbox 2500/2500, archive 0/0, trash 0/0");
  await account.synced();
  assert.deepEqual([inbox.view().total, server.mailboxesOf("m0")], [2500, "inbox"]);
});

test("erasing destroys only an Email that is nowhere else", async () => {
  const { server, account, inbox, act, erase } = await start();
  act(labelling({ archive: true }), "m1");
  erase(
    ["m1", "m2"].flatMap((id) => account.email(id) ?? []),
    "inbox",
  );
  assert.equal(rowsOf(inbox), "m0");
  await account.synced();
  assert.deepEqual([rowsOf(inbox), server.mailboxesOf("m1"), server.emails.has("m2")], ["m0", "archive", false]);
});

test("erasing spares an Email that another client has moved, whenever that was", async () => {
  for (const requestsBefore of [1, 2]) {
    const { server, account, inbox, erase, failures } = await start();
    server.beforeRequest = () =>
      server.requests.length === requestsBefore &&
      server.update("m1", { "mailboxIds/inbox": null, "mailboxIds/archive": true });
    erase(
      targetsOf(inbox, everything(inbox), (all) => all),
      "inbox",
    );
    await account.synced();
    assert.deepEqual([[...server.emails.keys()], server.mailboxesOf("m1"), failures], [["m1"], "archive", []]);
  }
});

test("an action on all leaves out what has come since the selection, and what an earlier action moves away", async () => {
  const { server, account, inbox, act, onFailure } = await start(200);
  const selection = everything(inbox);
  server.deliver();
  server.deliver("t0");
  server.mishaps.push(503);
  act(ARCHIVE, "m199");
  account.edits.add(
    targetsOf(inbox, selection, (all) => all.filter(inbox.contains)),
    moving("trash"),
    onFailure,
  );
  await account.synced();
  assert.deepEqual(
    ["m0", "m198", "m199", "m200", "m201"].map((id) => server.mailboxesOf(id)),
    ["trash", "trash", "archive", "inbox", "inbox"],
  );
});

test("emptying Trash right after a large undo spares what that brings back", async () => {
  const { server, account, inbox, erase, onFailure } = await start(2600);
  const deletion = account.edits.add(
    targetsOf(inbox, withRows(everything(inbox), ["t0"], false), (all) => all),
    moving("trash"),
    onFailure,
  );
  await account.synced();
  server.update("m0", { "mailboxIds/inbox": null, "mailboxIds/trash": true });
  const trash = showMailbox(account, "trash");
  await account.synced();
  account.edits.undo(deletion, onFailure);
  erase(
    targetsOf(trash, everything(trash), (all) => all.filter(trash.contains)),
    "trash",
  );
  await account.synced();
  assert.deepEqual([server.emails.size, server.emails.has("m0")], [2599, false]);
});

test("a folder is not deleted before its mail has left, nor with mail that the user was not told of", async () => {
  for (const isRefused of [false, true]) {
    const { server, account, inbox, onFailure } = await start(600);
    server.refuse = (id) => (isRefused && id === "m0" ? "forbidden" : undefined);
    account.edits.add(
      targetsOf(inbox, everything(inbox), (all) => all),
      ARCHIVE,
      onFailure,
    );
    const error = await account.destroyMailbox("inbox", 0).catch(({ type }: JmapError) => type);
    assert.deepEqual([server.emails.size, error], [600, isRefused ? "mailboxHasEmail" : undefined]);
  }
});

test("a range keeps its ends while the list changes, also beyond what is in memory", async () => {
  const { server, account, inbox } = await start(1000);
  const at = (position: number) => ({
    row: inbox.view().rows[position - inbox.view().start] ?? assert.fail(),
    position,
  });
  const anchor = at(1);
  server.deliver();
  await account.synced();
  assert.deepEqual(keysBetween(inbox, anchor, at(3)), ["t998", "t997"]);
  inbox.show(900, 10);
  await account.synced();
  const far = at(900);
  server.deliver();
  const ids = await keysBetween(inbox, far, anchor);
  assert.deepEqual([ids[0], ids.at(-1), ids.length], ["t998", "t100", 899]);
});

test("a conversation that has left the list does not count as selected", async () => {
  const { server, account, inbox } = await start();
  server.update("m1", { "mailboxIds/inbox": null, "mailboxIds/archive": true });
  await account.synced();
  assert.equal(countOf(withRows(only("t1"), ["t2"], true), inbox), 1);
});

test("an undo tells if the Email is gone", async () => {
  const { server, account, act, onFailure, failures } = await start();
  const edit = act(moving("trash"), "m1");
  await account.synced();
  server.destroy("m1");
  account.edits.undo(edit, onFailure);
  await account.synced();
  assert.deepEqual(failures, ["notFound"]);
});

test("leaving the mailbox of snoozed mail ends a snooze, and an undo brings it back", () => {
  const snoozed = { until: "2999-01-01T00:00:00Z" };
  const email = { id: "m", threadId: "t", mailboxIds: { inbox: true }, keywords: {}, snoozed: null };
  const asleep = snoozing(snoozed, "snoozed", "inbox")(email) ?? email;
  assert.deepEqual(patchBetween(email, asleep), { "mailboxIds/inbox": null, "mailboxIds/snoozed": true, snoozed });
  const deleted = moving("trash")(asleep);
  assert.equal(deleted.snoozed, null);
  assert.deepEqual(reverted(deleted, asleep, deleted), asleep);
});

test("after random actions, failures, undos and foreign changes, the screen shows what the server has", async () => {
  let seed = 1;
  const below = (limit: number) => (seed = (seed * 48271) % 2147483647) % limit;
  const { server, account, inbox, act, onFailure, counts } = await start(8);
  server.refuse = () => (below(4) === 0 ? "forbidden" : undefined);
  const changes = [
    ARCHIVE,
    moving("inbox"),
    moving("trash"),
    settingKeyword("$seen", true),
    settingKeyword("$seen", false),
  ];
  for (let round = 0; round < 40; round++) {
    for (let step = 0; step < 4; step++) {
      const edit = act(changes[below(changes.length)] ?? ARCHIVE, `m${below(8)}`, `m${below(8)}`);
      if (below(2) === 0) await new Promise((resolve) => setTimeout(resolve));
      if (below(3) === 0) account.edits.undo(edit, onFailure);
      if (below(5) === 0) server.deliver(`t${below(8)}`);
    }
    await account.synced();
    const shown = [rowsOf(inbox), counts()];
    const fresh = await openInbox(server);
    const freshCounts = fresh.account.mailboxes().map((one) => `${one.id} ${one.unreadEmails}/${one.totalEmails}`);
    assert.deepEqual(shown, [rowsOf(fresh.inbox), freshCounts.join(", ")], `round ${round}`);
  }
});
