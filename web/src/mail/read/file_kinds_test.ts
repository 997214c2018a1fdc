import assert from "node:assert/strict";
import { test } from "node:test";
import type { BodyPart } from "../jmap/types";
import { formatFileSize, namesInArchive, viewOf } from "./file_kinds";

test("sizes are round", () => {
  Object.defineProperty(globalThis, "navigator", { value: { languages: ["en"], language: "en" } });
  const sizes = [0, 9, 40_038, 1_023_900, 2_600_000, 26_000_000].map((one) => formatFileSize(one).replace(/\s/, " "));
  assert.deepEqual(sizes, ["0 KB", "1 KB", "39 KB", "1 MB", "2.5 MB", "25 MB"]);
});

test("the viewer shows pictures, PDF files and texts, by their type or their name, and nothing that can run", () => {
  const unknown = "application/octet-stream";
  for (const [name, type, view] of [
    ["Offer.PDF", unknown, "pdf"],
    [null, "application/pdf", "pdf"],
    ["a.jpg", unknown, "picture"],
    ["prices.csv", "application/vnd.ms-excel", "text"],
    [null, "message/delivery-status", "text"],
    ["a.svg", "image/svg+xml", undefined],
    ["a.html", "text/html", undefined],
    ["a.docx", unknown, undefined],
  ])
    assert.equal(viewOf({ name, type, size: 10 } as BodyPart), view, name ?? type ?? "");
});

test("the names in an archive differ, and stay in its folder", () => {
  const names = namesInArchive(["a.txt", "A.txt", "a (2).txt", "../../b", "C:\\c", ".."]);
  assert.deepEqual(names, ["a.txt", "A (2).txt", "a (2) (2).txt", ".._.._b", "C__c", "._"]);
});

test("each system can write the names in an archive", () => {
  const names = namesInArchive(["NUL.txt", "console.txt", "a.exe.", "\u00e9", "e\u0301", `${"請".repeat(100)}.pdf`]);
  assert.deepEqual(names, ["_NUL.txt", "console.txt", "a.exe_", "\u00e9", "\u00e9 (2)", `${"請".repeat(76)}.pdf`]);
});
