// How the bytes of a text read in each encoding that mail has been written in.

/** With the language that each is known by, if it has one. The common ones are first. */
const ENCODINGS = `UTF-8 Windows-1252 Windows-1251:ru KOI8-R:ru Shift_JIS:ja EUC-JP:ja ISO-2022-JP:ja GB18030:zh-Hans
  Big5:zh-Hant EUC-KR:ko Windows-1250 ISO-8859-2 ISO-8859-15 KOI8-U:uk IBM866:ru ISO-8859-5:ru Windows-1253:el
  ISO-8859-7:el Windows-1254:tr Windows-1255:he Windows-1256:ar Windows-1257:lt Windows-1258:vi Windows-874:th
  Macintosh UTF-16LE`;
const SAMPLED_BYTES_MAX = 256 << 10;
const SAMPLE_CHARACTERS = 60;

export interface Reading {
  encoding: string;
  language?: string;
  sample: string;
}

/** The words that are not ASCII, or else the beginning. */
function sampleOf(text: string): string {
  const words = text.replace(/<[^<>]*>/g, " ").split(/[ \t\r\n]+/);
  const telling = words.filter((word) => /[^ -~]/.test(word));
  return (telling.length > 0 ? telling : words).join(" ").trim().slice(0, SAMPLE_CHARACTERS);
}

/** Those without impossible characters are first. Of those that read alike, the first stands for all. None for ASCII. */
export function readingsOf(texts: Uint8Array[]): Reading[] {
  const bytes = texts.find((one) => one.some((byte) => byte > 127 || byte === 27 || byte === 0));
  if (!bytes) return [];
  const byText = new Map<string, Reading>();
  for (const [encoding = "", language] of ENCODINGS.split(/\s+/).map((one) => one.split(":"))) {
    const text = new TextDecoder(encoding).decode(bytes.subarray(0, SAMPLED_BYTES_MAX), { stream: true });
    if (!byText.has(text)) byText.set(text, { encoding, language, sample: sampleOf(text) });
  }
  const isBroken = (text: string) => Number(/[\ufffd\p{Co}]|[^\P{Cc}\s]/u.test(text));
  return [...byText].sort(([a], [b]) => isBroken(a) - isBroken(b)).map(([, reading]) => reading);
}
