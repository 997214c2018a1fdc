// A ZIP archive without compression (PKWARE APPNOTE 4.3), put together in the browser.

export type Bytes = Uint8Array<ArrayBuffer>;

// More would need ZIP64, and more memory than a browser tab can count on.
const FILES_MAX = 60_000;
const BYTES_MAX = 2 ** 30;

const NAME_IS_UTF8 = 1 << 11;
// Info-ZIP's unzip takes the names of an archive from DOS for code page 437, in spite of that flag.
const MADE_BY_UNIX = (3 << 8) | 20;
const FILE_MODE = 0o100644;

const CRC_TABLE = Uint32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? 0xedb88320 ^ (crc >>> 1) : crc >>> 1;
  return crc;
});

function crc32(bytes: Bytes): number {
  let crc = ~0;
  for (const byte of bytes) crc = (CRC_TABLE[(crc ^ byte) & 0xff] ?? 0) ^ (crc >>> 8);
  return ~crc >>> 0;
}

/** Little-endian fields of two bytes each. */
const fields = (...values: number[]): Bytes => Uint8Array.from(values.flatMap((value) => [value & 0xff, value >>> 8]));
/** The two such fields of a number of four bytes. */
const wide = (value: number) => [value & 0xffff, value >>> 16];

export class Zip {
  private readonly files: Blob[] = [];
  private readonly directory: Bytes[] = [];
  private size = 0;

  get isFull(): boolean {
    return this.files.length >= FILES_MAX || this.size >= BYTES_MAX;
  }

  add(path: string, content: Bytes): void {
    const name = new TextEncoder().encode(path);
    const now = new Date();
    const time = (now.getHours() << 11) | (now.getMinutes() << 5);
    const date = ((now.getFullYear() - 1980) << 9) | ((now.getMonth() + 1) << 5) | now.getDate();
    const length = wide(content.length);
    const facts = [20, NAME_IS_UTF8, 0, time, date, ...wide(crc32(content)), ...length, ...length, name.length, 0];
    const file = new Blob([fields(...wide(0x04034b50), ...facts), name, content]);
    this.files.push(file);
    this.directory.push(fields(...wide(0x02014b50), MADE_BY_UNIX, ...facts, 0, 0, 0, 0, FILE_MODE, ...wide(this.size)));
    this.directory.push(name);
    this.size += file.size;
  }

  finish(): Blob {
    const directory = new Blob(this.directory);
    const count = this.files.length;
    const end = fields(...wide(0x06054b50), 0, 0, count, count, ...wide(directory.size), ...wide(this.size), 0);
    return new Blob([...this.files, directory, end], { type: "application/zip" });
  }
}
