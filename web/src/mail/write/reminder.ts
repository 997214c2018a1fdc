// Whether a text speaks of an attachment, in English, German, French, Spanish, Japanese or Chinese.

const WORDS = [
  "attach(ed|ing|ments?)?|enclos(ed|ing|ures?)",
  "(datei|mail)?anh(ang|änge)[sn]?|anhängend|an(ge)?hängt(e[mnrs]?)?|anbei|beigefügt(e[mnrs]?)?|beiliegend(e[mnrs]?)?",
  "(als|in der|in den|siehe) anlagen?",
  "pièces? jointes?|(fichier|document)s? joints?|ci[- ](joint|annexé)e?s?|en (pj|annexe)|je (te |vous )?joins",
  "adjunt(o|a|os|as|amos|é|ad[oa]s?|ando)|anex(o|os|amos|ad[oa]s?)",
];
/** Japanese and Chinese have no spaces between words. */
const SIGNS = "添付|同封|附件|附档|附檔|附上|随附|隨附";
const MENTION = new RegExp(`(?<!\\p{sc=Latin})(${WORDS.join("|")})(?!\\p{sc=Latin})|${SIGNS}`, "iu");

const FORWARDED = /^-{5,} .* -{5,}$[^]*/m;
/** It ends where a quotation begins. */
const SIGNATURE = /^-- $(\n(?!>).*)*/m;
const QUOTED = /^>.*/gm;
const ADDRESS = /:\/\/\S+|[\w.+-]{1,64}@\S+/g;

/** The first such word in a plain text, but not in its signature or in what it quotes or forwards. */
export function mentionOfAttachment(text: string): string | undefined {
  const own = text.replace(FORWARDED, "").replace(SIGNATURE, "").replace(QUOTED, "").replace(ADDRESS, "");
  return MENTION.exec(own.normalize().replace(/\s+/g, " "))?.[0];
}
