import assert from "node:assert/strict";
import { test } from "node:test";
import de from "../../../texts/mail/write.de.json";
import en from "../../../texts/mail/write.en.json";
import es from "../../../texts/mail/write.es.json";
import fr from "../../../texts/mail/write.fr.json";
import ja from "../../../texts/mail/write.ja.json";
import zh from "../../../texts/mail/write.zh.json";
import { fillIn } from "../../core/placeholders";
import { withoutAttribution } from "./preview";

test("the webmail's own attribution goes in each language, above or below the answer", () => {
  for (const [locale, texts] of Object.entries({ de, en, es, fr, ja, zh })) {
    const time = new Date("2030-05-01T15:05").toLocaleString(locale, { dateStyle: "medium", timeStyle: "short" });
    const name = locale === "zh" ? "ann@a.test" : "Ann Lee <ann@a.test>";
    const line = fillIn(texts["write.wrote"], { time, name }, locale);
    for (const answer of ["Yes.", "On 3 May we meet at 10:30.", "Am 3. Mai passt es."])
      for (const preview of [`${line} ${answer}`, `${answer} ${line}`])
        assert.equal(withoutAttribution(preview), answer, preview);
  }
});

test("that of other programs goes too", () => {
  for (const line of [
    "On Wed, May 1, 2030 at 3:05 PM Ann <ann@a.test> wrote:",
    "Am 01.05.30 um 15:05 schrieb Ann Lee:",
    "Le mer. 1 mai 2030 à 15:05, Ann a écrit :",
    "在 2030年5月1日，15:05，Ann 写道：",
  ])
    assert.equal(withoutAttribution(`${line} Yes.`), "Yes.", line);
});

test("a sentence of the sender stays", () => {
  for (const preview of ["On page 3 of the offer you wrote: free delivery.", "Am 3. Mai 2030 schrieb ich Ihnen."])
    assert.equal(withoutAttribution(preview), preview);
});
