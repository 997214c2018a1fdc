import assert from "node:assert/strict";
import { test } from "node:test";
import { mentionOfAttachment } from "./reminder";

test("an attachment is recognised in six languages", () => {
  for (const [text, word] of [
    ["I have attached the file.", "attached"],
    ["See the ATTACHMENTS", "ATTACHMENTS"],
    ["Please find enclosed our offer", "enclosed"],
    ["Die Rechnung ist im Anhang.", "Anhang"],
    ["Anbei der Vertrag", "Anbei"],
    ["Siehe die angehängte Datei", "angehängte"],
    ["Veuillez trouver ci-joint le devis", "ci-joint"],
    ["Le plan est en pièce\u00a0jointe.", "pièce jointe"],
    ["Te adjunto la factura", "adjunto"],
    ["Ya lo adjunté.", "adjunté"],
    ["資料を添付します。", "添付"],
    ["请查收附件。", "附件"],
    ["Thanks\n> Send it\nIt is attached.", "attached"],
    ["\n\n-- \nBob\n\nPat wrote:\n> Send it\nIt is attached.", "attached"],
  ])
    assert.equal(mentionOfAttachment(text ?? ""), word, text);
});

test("other people's words, signatures, addresses and longer words mention none", () => {
  for (const text of [
    "Thanks!\n\nPat wrote:\n> I have attached the file.",
    "Thanks!\n\n-- \nBob\nThis mail and its attachments are confidential.",
    "See below.\n\n---------- Forwarded message ----------\nFrom: Pat\n\nThe file is attached.",
    "It is at https://files.test/attachment/1, or ask attach@partner.test",
    "The attaché is unattached, in a joint venture.",
    "In diesem Zusammenhang ist die Anlage samt Anhänger defekt.",
  ])
    assert.equal(mentionOfAttachment(text), undefined, text);
});
