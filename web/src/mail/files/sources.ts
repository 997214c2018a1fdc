// Finds the messages in the files that a user has chosen, which may be packed by zip (PKWARE APPNOTE 4.3) or gzip.
import type { Bytes } from "../../core/zip";
import { binaryOf, fromBinary, toBinary } from "./binary";
import { type Entry, Splitter } from "./mbox";

export type FileProblem = "no_mail" | "unreadable" | "zip_unsupported";

/** `bytes` tells how much of the chosen files has been read since the last one. */
export type Found = { name: string; bytes: number } & ({ entry: Entry } | { problem: FileProblem });

interface Source {
  name: string;
  /** As it is in the chosen file. */
  content: Blob;
  isGzip?: boolean;
  problem?: FileProblem;
}

const GZIP_HEADER = "\x1f\x8b\x08\0\0\0\0\0\0\0";
const ZIP_END_BYTES_MAX = 22 + 0xffff;
/** What macOS and Windows add to a folder. */
const SYSTEM_FILE = /\/$|(^|\/)(__MACOSX\/|\.DS_Store$|Thumbs\.db$|desktop\.ini$)/;
const PIECE_BYTES = 1 << 16;
/** Deflated data grows up to a thousandfold, and the page stands still until a piece is split. */
const PACKED_PIECE_BYTES = 1 << 13;

export async function* findMessages(files: File[], bytesMax: number, signal: AbortSignal): AsyncGenerator<Found> {
  for (const file of files) {
    const unreadable: Source = { name: file.name, content: file, problem: "unreadable" };
    for (const source of await sourcesIn(file).catch(() => [unreadable])) yield* messagesIn(source, bytesMax, signal);
  }
}

async function sourcesIn(file: File): Promise<Source[]> {
  const start = await binaryOf(file.slice(0, 4));
  if (["PK\x03\x04", "PK\x05\x06"].includes(start)) return membersOf(file);
  return [{ name: file.name, content: file, isGzip: start.startsWith(GZIP_HEADER.slice(0, 2)) }];
}

const viewOf = async (file: Blob, from: number, size: number) =>
  new DataView(await file.slice(from, from + size).arrayBuffer());

/** Throws if the archive is damaged. */
async function membersOf(zip: File): Promise<Source[]> {
  const tail = await binaryOf(zip.slice(-ZIP_END_BYTES_MAX));
  const endAt = tail.lastIndexOf("PK\x05\x06");
  const whole = { name: zip.name, content: zip };
  if (endAt < 0) return [{ ...whole, problem: "unreadable" }];
  const end = new DataView(fromBinary(tail.slice(endAt)).buffer);
  const [size, offset] = [end.getUint32(12, true), end.getUint32(16, true)];
  if (offset === 0xffffffff) return [{ ...whole, problem: "zip_unsupported" }];
  const directory = await viewOf(zip, offset, size);
  const short = (at: number) => directory.getUint16(at, true);
  const long = (at: number) => directory.getUint32(at, true);
  const members: Source[] = [];
  for (let at = 0; at < size; at += 46 + short(at + 28) + short(at + 30) + short(at + 32)) {
    const part = (from: number, length: number) => new Uint8Array(directory.buffer, at + from, length);
    const name = new TextDecoder().decode(part(46, short(at + 28)));
    if (SYSTEM_FILE.test(name)) continue;
    const [isEncrypted, method, packedSize, headerAt] = [
      short(at + 8) & 1,
      short(at + 10),
      long(at + 20),
      long(at + 42),
    ];
    if (isEncrypted || ![0, 8].includes(method) || [packedSize, headerAt].includes(0xffffffff)) {
      members.push({ name, content: new Blob(), problem: "zip_unsupported" });
      continue;
    }
    const header = await viewOf(zip, headerAt, 30);
    const from = headerAt + 30 + header.getUint16(26, true) + header.getUint16(28, true);
    const data = zip.slice(from, from + packedSize);
    // In the form of gzip, the browser also checks the CRC and the size.
    const content = method === 8 ? new Blob([fromBinary(GZIP_HEADER), data, part(16, 4), part(24, 4)]) : data;
    members.push({ name, content, isGzip: method === 8 });
  }
  return members.length > 0 ? members : [{ ...whole, problem: "no_mail" }];
}

async function* messagesIn(source: Source, bytesMax: number, signal: AbortSignal): AsyncGenerator<Found> {
  const { name, content } = source;
  let [readBytes, toldBytes, count] = [0, 0, 0];
  const place = () => {
    const bytes = readBytes - toldBytes;
    toldBytes = readBytes;
    return { name, bytes };
  };
  let { problem } = source;
  try {
    const splitter = new Splitter(bytesMax);
    for await (const piece of problem ? [] : piecesOf(source, (bytes) => (readBytes = bytes))) {
      // A small file may unpack to gigabytes without a single message.
      signal.throwIfAborted();
      for (const entry of splitter.add(piece)) yield (count++, { ...place(), entry });
    }
    for (const entry of splitter.finish()) yield (count++, { ...place(), entry });
  } catch {
    signal.throwIfAborted();
    problem = "unreadable";
  }
  readBytes = content.size;
  if (problem || count === 0) yield { ...place(), problem: problem ?? "no_mail" };
}

/** Unpacked, without a byte order mark, and with UTF-16 as UTF-8. */
async function* piecesOf({ content, isGzip }: Source, onRead: (bytes: number) => void): AsyncGenerator<string> {
  const pieceBytes = isGzip ? PACKED_PIECE_BYTES : PIECE_BYTES;
  let at = 0;
  const packed = new ReadableStream<Bytes>({
    pull: async (controller) => {
      if (at >= content.size) return controller.close();
      controller.enqueue(new Uint8Array(await content.slice(at, (at += pieceBytes)).arrayBuffer()));
      onRead(Math.min(at, content.size));
    },
  });
  const reader = (isGzip ? packed.pipeThrough<Bytes>(new DecompressionStream("gzip")) : packed).getReader();
  let utf16: TextDecoder | undefined;
  for (let isFirst = true, read; !(read = await reader.read()).done; isFirst = false) {
    const text = toBinary(read.value);
    if (isFirst && /^(\xff\xfe|\xfe\xff)/.test(text)) utf16 = new TextDecoder(text < "\xff" ? "utf-16be" : "utf-16le");
    if (utf16) yield toBinary(new TextEncoder().encode(utf16.decode(read.value, { stream: true })));
    else yield isFirst ? text.replace(/^\xef\xbb\xbf/, "") : text;
  }
}
