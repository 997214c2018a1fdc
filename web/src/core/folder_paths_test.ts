import assert from "node:assert/strict";
import { test } from "node:test";
import { isAtOrBelow, resolvePath } from "./folder_paths";

const FOLDERS = [
  { name: "INBOX", roleNames: ["inbox", "Posteingang"] },
  { name: "Archive", roleNames: ["archive", "Archiv"] },
  { name: "INBOX/Deleted Items", roleNames: ["trash", "Papierkorb"] },
  ...["Archive/Taxes", "Work", "work", "Odd /Name"].map((name) => ({ name, roleNames: [] })),
];

test("a typed path means the folder that the user sees by that name", () => {
  for (const [typed, path] of Object.entries({
    Archiv: "Archive",
    "archiv/taxes/2026": "Archive/Taxes/2026",
    Papierkorb: "INBOX/Deleted Items",
    trash: "INBOX/Deleted Items",
    "Posteingang/Papierkorb": "INBOX/Deleted Items",
    "Work/Archiv": "Work/Archiv",
    work: "work",
    "Odd /Name": "Odd /Name",
  }))
    assert.equal(resolvePath(typed, FOLDERS), path, typed);
});

test("a folder that really has a translated name keeps it", () => {
  assert.equal(resolvePath("Archiv/2026", [...FOLDERS, { name: "Archiv", roleNames: [] }]), "Archiv/2026");
});

test("empty levels are left out", () => {
  assert.equal(resolvePath("/A// B /", FOLDERS), "A/B");
  assert.equal(resolvePath(" / ", FOLDERS), "");
});

test("a folder is not below one whose name only begins like its own", () => {
  const paths = ["INBOX/A", "inbox/A/", "INBOX/A/B", "INBOX/AB", "INBOX/a"];
  assert.deepEqual(
    paths.filter((path) => isAtOrBelow(path, "INBOX/A")),
    ["INBOX/A", "inbox/A/", "INBOX/A/B"],
  );
});
