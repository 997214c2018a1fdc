// What the webmail writes above a quotation, in each language, must be recognised when it is read.
import assert from "node:assert/strict";
import { test } from "node:test";
import de from "../../../texts/mail/write.de.json";
import en from "../../../texts/mail/write.en.json";
import es from "../../../texts/mail/write.es.json";
import fr from "../../../texts/mail/write.fr.json";
import ja from "../../../texts/mail/write.ja.json";
import { fillIn } from "../../core/placeholders";
import { hasNewText } from "./new_text";
import { parseText } from "./plain_text";

const firstBlock = (text: string) => parseText(text, "text/plain", true)[0];

test("an attribution is folded with its quotation, also if it is wrapped", () => {
  for (const [locale, texts] of Object.entries({ de, en, es, fr, ja })) {
    const time = new Date("2030-05-01T15:05").toLocaleString(locale, { dateStyle: "medium", timeStyle: "short" });
    for (const name of ["Ann Lee <ann@a.test>", "Ann Lee\n<ann@a.test>"]) {
      const quoted = `${fillIn(texts["write.wrote"], { time, name }, locale)}\n> Tea?`;
      assert.equal(firstBlock(`Yes.\n${quoted}`), "Yes.", quoted);
      assert.ok(!hasNewText(quoted, ["Tea?"]), quoted);
    }
  }
});

test("an answer that begins with a date is not taken for an attribution", () => {
  assert.equal(firstBlock("Gern.\nAm 3. Mai passt es.\nAnn schrieb:\n> Tee?"), "Gern.\nAm 3. Mai passt es.");
});
