import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { inflateSync } from 'node:zlib';

const FILES = ['latin-500', 'latin-600', 'latin-ext-500', 'latin-ext-600'];
const WOFF = 0x774f4646;
const HEADER = 44;
const ENTRY = 20;

/** Loads the bundled Inter fonts (SIL Open Font License) for the SVG renderer, as servers may have no fonts. */
export function loadFonts(): readonly Buffer[] {
  const require = createRequire(import.meta.url);
  return FILES.map((file) =>
    woffToSfnt(readFileSync(require.resolve(`@fontsource/inter/files/inter-${file}-normal.woff`))),
  );
}

/** Converts a WOFF 1.0 font to the plain sfnt (TrueType) format. */
function woffToSfnt(woff: Buffer): Buffer {
  if (woff.readUInt32BE(0) !== WOFF) throw new Error('not a WOFF file');
  const count = woff.readUInt16BE(12);
  const head = Buffer.alloc(12 + 16 * count);
  woff.copy(head, 0, 4, 8);
  head.writeUInt16BE(count, 4);
  const power = 2 ** Math.floor(Math.log2(count));
  head.writeUInt16BE(power * 16, 6);
  head.writeUInt16BE(Math.log2(power), 8);
  head.writeUInt16BE((count - power) * 16, 10);
  const tables: Buffer[] = [];
  let offset = head.length;
  for (let index = 0; index < count; index += 1) {
    const entry = HEADER + index * ENTRY;
    const [start, packed, length] = [4, 8, 12].map((at) => woff.readUInt32BE(entry + at)) as [number, number, number];
    const content = woff.subarray(start, start + packed);
    const table = packed < length ? inflateSync(content) : content;
    const recordOffset = 12 + 16 * index;
    woff.copy(head, recordOffset, entry, entry + 4);
    woff.copy(head, recordOffset + 4, entry + 16, entry + 20);
    head.writeUInt32BE(offset, recordOffset + 8);
    head.writeUInt32BE(length, recordOffset + 12);
    const padded = Buffer.alloc(Math.ceil(length / 4) * 4);
    table.copy(padded);
    tables.push(padded);
    offset += padded.length;
  }
  return Buffer.concat([head, ...tables]);
}
