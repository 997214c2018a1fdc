import assert from "node:assert/strict";
import { test } from "node:test";
import { type JmapError, retryNow } from "../jmap/client";
import { everything, targetsOf } from "../list/selection";
import { MailAccount } from "./account";
import { FakeServer, openInbox, rowsOf } from "./fake_server";
import { revision } from "./revision";
import { transfer } from "./transfer";

// No pauses between attempts.
revision.listen(() => setImmediate(retryNow));

async function start(emailCount = 2) {
  const { server: own, account: from, inbox } = await openInbox(new FakeServer(emailCount));
  const team = new FakeServer(0, own);
  const to = new MailAccount("team", "team@example.test", false);
  const failures: string[] = [];
  const onFailure = (error: unknown) => failures.push((error as JmapError).type);
  const move = () => {
    const emails = targetsOf(inbox, everything(inbox), (all) => all);
    const { undo } = transfer({ from, to, mailboxId: "archive" }, emails, onFailure);
    return () => undo(onFailure);
  };
  const finish = async () => {
    for (const account of [from, to, from, to]) await account.synced();
  };
  return { own, team, from, inbox, failures, move, finish };
}

type Scene = Awaited<ReturnType<typeof start>>;

const contentOf = (server: FakeServer) =>
  [...server.emails.values()].map(({ id, subject }) => `${subject} ${server.mailboxesOf(id)}`).sort();

test("a move to another account shows at once, and an undo restores mailboxes and keywords", async () => {
  const { own, team, inbox, failures, move, finish } = await start();
  own.update("m0", { "mailboxIds/archive": true, "keywords/$flagged": true });
  const undo = move();
  assert.equal(rowsOf(inbox), "");
  await finish();
  assert.deepEqual([contentOf(own), contentOf(team)], [[], ["m0 archive", "m1 archive"]]);
  undo();
  await finish();
  assert.deepEqual([contentOf(own), contentOf(team), failures], [["m0 inbox,archive", "m1 inbox"], [], []]);
  const flagged = inbox.view().rows.flatMap((row) => (row?.email.keywords.$flagged ? row.email.subject : []));
  assert.deepEqual(flagged, ["m0"]);
});

test("an Email whose copy is refused stays, and one that cannot be removed is said to be in both", async () => {
  const refused = await start();
  refused.team.refuse = (id) => (id === "m0" ? "overQuota" : undefined);
  refused.move();
  await refused.finish();
  assert.deepEqual(
    [rowsOf(refused.inbox), contentOf(refused.team), refused.failures],
    ["m0", ["m1 archive"], ["overQuota"]],
  );

  const { own, team, inbox, failures, move, finish } = await start(1);
  own.refuse = () => "forbidden";
  move();
  await finish();
  assert.deepEqual([rowsOf(inbox), contentOf(team), failures], ["m0", ["m0 archive"], ["onlyCopied"]]);
});

test("more Emails than are in memory are moved, and an undo stops that halfway", async () => {
  const { own, team, move, finish } = await start(400);
  const undo = move();
  let most = 0;
  own.beforeRequest = () => {
    if (team.emails.size === 100 && most < 100) undo();
    most = Math.max(most, team.emails.size);
  };
  await finish();
  assert.deepEqual([new Set(contentOf(own)).size, own.emails.size, team.emails.size], [400, 400, 0]);
  assert.ok(most >= 100 && most <= 150);
});

test("of Emails that look alike, none is taken for the copy of another", async () => {
  const { own, team, move, finish } = await start();
  const alike = { subject: "same", messageId: ["same"], receivedAt: "2026-01-01T00:00:00Z" };
  for (const email of own.emails.values()) Object.assign(email, alike, { hasAttachment: email.id === "m0" });
  const refusals = ["serverUnavailable", "serverPartialFail"];
  team.refuse = () => refusals.pop();
  move();
  await finish();
  assert.deepEqual([...team.emails.values()].map((email) => email.hasAttachment).sort(), [false, true]);
});

const once = (type: string) => {
  const types = [type];
  return () => types.pop();
};

const MISHAPS: Record<string, (scene: Scene) => unknown> = {
  "an outage": ({ own }) => own.mishaps.push(503),
  "a lost response": ({ own }) => own.mishaps.push("lost"),
  "a repeated request": ({ own }) => own.mishaps.push("repeated"),
  "an ended session": ({ own }) => own.mishaps.push(401),
  "a failure in the team's account": ({ team }) => (team.refuse = once("serverPartialFail")),
  "a failure in the own account": ({ own }) => (own.refuse = once("serverPartialFail")),
  "other changes": ({ own, team }) => [own, team].map((server) => server.update("none", {})),
};

test("with any two mishaps at any moments, also during an undo, each Email ends in exactly one place", async () => {
  const mishaps = Object.entries(MISHAPS);
  const moments = [0, 1, 2, 3];
  for (const [name, mishap] of mishaps) {
    for (const [otherName, other] of mishaps) {
      for (const [at, undoAt] of moments.flatMap((at) => [1, 3, -1].map((undoAt) => [at, undoAt] as const))) {
        const scene = await start();
        const { own, team, failures } = scene;
        const undo = scene.move();
        let count = 0;
        own.beforeRequest = () => {
          if (count === at) mishap(scene);
          if (count === at + 2) other(scene);
          if (count++ === undoAt) undo();
        };
        await scene.finish();
        const expected =
          count > undoAt && undoAt >= 0 ? [["m0 inbox", "m1 inbox"], []] : [[], ["m0 archive", "m1 archive"]];
        const story = `${name} at ${at}, then ${otherName}, undo at ${undoAt}`;
        assert.deepEqual([contentOf(own), contentOf(team), failures], [...expected, []], story);
      }
    }
  }
});

test("an original outlives a restore that takes its copy away", async () => {
  for (const requestsLater of [0, 1]) {
    const { own, team, move, finish } = await start(1);
    own.refuse = once("serverUnavailable");
    let count = 0;
    own.beforeRequest = () => {
      if (team.emails.size === 0 || count++ !== requestsLater) return;
      team.destroy("m0");
      own.update("none", {});
      for (const server of [own, team]) server.oldestState = Number(server.state);
    };
    move();
    await finish();
    assert.deepEqual([contentOf(own), contentOf(team)], [[], ["m0 archive"]]);
  }
});
