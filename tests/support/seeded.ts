/** Ids, numbers and bytes that are the same in each run. Concurrent processes can draw the same ones. */
import { hash32, uniformAt } from '../../firmware-sim/random.ts';

/** Property tests use it too, so that a failure is caused by a change. */
export const SEED = Number(process.env['TELLTALE_TEST_SEED'] ?? 1);
const UUID_BYTES = 16;
const VERSION_BYTE = 6;
const VARIANT_BYTE = 8;

const sequenceOf = (name: string) => ({ key: hash32(SEED, ...Buffer.from(name)), drawn: 0 });

let sequence = sequenceOf('');

/** Restarts the sequence from TELLTALE_TEST_SEED and the name. */
export function reseed(name: string): void {
  sequence = sequenceOf(name);
}

/** Runs `work` on the sequence of that name, and then continues the current one where it was. */
export async function withOwnSequence(name: string, work: () => Promise<void>): Promise<void> {
  const interrupted = sequence;
  reseed(name);
  try {
    await work();
  } finally {
    sequence = interrupted;
  }
}

/** A number in [0, 1). */
export function seededRandom(): number {
  sequence.drawn += 1;
  return uniformAt(sequence.key, sequence.drawn);
}

export function seededBytes(length: number): Buffer<ArrayBuffer> {
  return Buffer.from(Uint8Array.from({ length }, () => Math.floor(256 * seededRandom())));
}

/** A version 4 UUID. */
export function seededUuid(): string {
  const bytes = seededBytes(UUID_BYTES);
  bytes[VERSION_BYTE] = 0x40 | (bytes.readUInt8(VERSION_BYTE) & 0x0f);
  bytes[VARIANT_BYTE] = 0x80 | (bytes.readUInt8(VARIANT_BYTE) & 0x3f);
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}
