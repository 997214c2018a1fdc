import assert from "node:assert/strict";
import { test } from "node:test";
import { Choice, ChoiceMap, ChoiceSet, exchangeChoices, hasUnsentChoices } from "./choices";

const density = new Choice("density", ["comfortable", "compact"]);
const format = new Choice("format", ["rich", "plain"]);
const senders = new ChoiceSet("images");

class Browser {
  [key: string]: unknown;
  "mail.user" = "1";

  getItem(key: string) {
    return this[key] ?? null;
  }
  setItem(key: string, value: string) {
    this[key] = value;
  }
  removeItem(key: string) {
    delete this[key];
  }
}

const enter = (browser = new Browser()) => Object.assign(globalThis, { localStorage: browser }).localStorage;

function exchangeWith(account: Record<string, string>, meanwhile?: () => void): Promise<void> {
  return exchangeChoices("1", (changes) => {
    for (const [name, value] of Object.entries(changes)) {
      if (value === null) delete account[name];
      else account[name] = value;
    }
    meanwhile?.();
    return Promise.resolve({ ...account });
  });
}

test("two browsers that change different choices do not undo each other", async () => {
  const account = { format: "rich", "images/old@x.test": "on" };
  const one = enter();
  await exchangeWith(account);
  const two = enter();
  await exchangeWith(account);
  format.set("plain");
  senders.set(["b@x.test"], true);
  senders.set(["old@x.test"], false);
  await exchangeWith(account);
  enter(one);
  density.set("compact");
  senders.set(["a@x.test"], true);
  for (const browser of [one, two]) {
    enter(browser);
    await exchangeWith(account);
    assert.deepEqual([density.value, format.value, senders.members], ["compact", "plain", ["a@x.test", "b@x.test"]]);
    assert.equal(hasUnsentChoices(), false);
  }
});

test("two browsers that choose for different keys keep both, and one can be taken back", async () => {
  const [colours, account] = [new ChoiceMap("colours"), {}];
  const first = enter();
  colours.set("a/1", "red");
  enter();
  colours.set("a/11", "blue");
  await exchangeWith(account);
  enter(first);
  await exchangeWith(account);
  assert.deepEqual([colours.get("a/1"), colours.get("a/11")], ["red", "blue"]);
  colours.set("a/1");
  await exchangeWith(account);
  assert.deepEqual([colours.get("a/1"), account], [undefined, { "colours/a/11": "blue" }]);
});

test("the choices that an older release has stored are taken over, and other keys are left alone", async () => {
  const account = { user: "2", newer: "choice" };
  enter();
  localStorage.setItem("mail.format", "plain");
  await exchangeWith(account);
  await exchangeWith(account);
  assert.deepEqual(
    [account, localStorage.getItem("mail.user")],
    [{ user: "2", newer: "choice", format: "plain" }, "1"],
  );
});

test("a choice outlasts a failed exchange, and one that was under way", async () => {
  const account = { density: "comfortable" };
  enter();
  format.set("plain");
  await assert.rejects(exchangeChoices("1", () => Promise.reject(new Error("offline"))));
  await exchangeChoices("1", () => Promise.resolve(undefined));
  await exchangeWith(account, () => density.set("compact"));
  assert.deepEqual([density.value, hasUnsentChoices()], ["compact", true]);
  await exchangeWith(account);
  assert.deepEqual(account, { density: "compact", format: "plain" });
});

test("a choice that the account has refused is taken back", async () => {
  enter();
  await exchangeWith({ format: "plain" });
  senders.set(["a@x.test"], true);
  await exchangeChoices("1", (_, known) => Promise.resolve(known));
  assert.deepEqual([format.value, senders.members, hasUnsentChoices()], ["plain", [], false]);
});

test("a copy that another tab has erased, or given to another user, changes no account", async () => {
  for (const user of ["1", "2"]) {
    const account = { format: "plain" };
    enter();
    await exchangeWith(account);
    Object.assign(account, { "images/a@x.test": "on" });
    await exchangeWith(account, () => enter().setItem("mail.user", user));
    assert.deepEqual(Object.keys(localStorage), ["mail.user"]);
  }
  const account = {};
  senders.set(["b@x.test"], true);
  await exchangeWith(account);
  assert.deepEqual(account, {});
});

test("consent that the server has ended does not come back from a browser's copy", async () => {
  const account = {};
  enter();
  await exchangeWith({ "images/spy@x.test": "on" });
  format.set("plain");
  await exchangeWith(account);
  assert.deepEqual([account, senders.members, hasUnsentChoices()], [{ format: "plain" }, [], false]);
});
