import { DAY_MS } from '../../time/units.ts';

/** Writes miniSEED 2 data records (SEED 2.4, chapter 8): 512 bytes, big-endian, uncompressed 32-bit integers. */

export const RECORD_BYTES = 512;
/** After the fixed header and blockettes 1000, 1001 and 100. */
const DATA_OFFSET = 80;
export const SAMPLES_PER_RECORD = (RECORD_BYTES - DATA_OFFSET) / 4;
/** Larger values are clipped, and their record is flagged. */
export const MAX_COUNT = 2 ** 31 - 1;

const INT32_ENCODING = 3;
const BIG_ENDIAN = 1;
const CLIPPING_FLAG = 0b10;
const MAX_INT16 = 32_767;
const MAX_SEQUENCE = 999_999;

export interface ChannelCodes {
  readonly network: string;
  readonly station: string;
  readonly location: string;
  readonly channel: string;
}

/** Collects the records of one channel. */
export class RecordWriter {
  /** The header fields that all records share. */
  readonly #template = new Uint8Array(DATA_OFFSET);
  readonly #capacity: number;
  #bytes: Uint8Array;
  #view: DataView;
  #length = 0;
  #sequence = 0;
  #rateHz = NaN;

  /** @param capacity records that are collected before `isFull` */
  constructor({ network, station, location, channel }: ChannelCodes, capacity: number) {
    const codes = `${station.padEnd(5)}${location.padEnd(2)}${channel.padEnd(3)}${network.padEnd(2)}`;
    if (!/^[A-Z0-9 ]{12}$/.test(codes)) {
      throw new RangeError(`${network}.${station}.${location}.${channel} is not a valid miniSEED 2 channel name`);
    }
    writeAscii(this.#template, 6, `D ${codes}`);
    const view = new DataView(this.#template.buffer);
    view.setUint8(39, 3);
    view.setUint16(44, DATA_OFFSET);
    // Each blockette starts with its type and the offset of the next.
    view.setUint16(46, 48);
    view.setUint16(48, 1000);
    view.setUint16(50, 56);
    this.#template.set([INT32_ENCODING, BIG_ENDIAN, Math.log2(RECORD_BYTES)], 52);
    view.setUint16(56, 1001);
    view.setUint16(58, 64);
    view.setUint16(64, 100);
    this.#capacity = capacity;
    this.#bytes = new Uint8Array(capacity * RECORD_BYTES);
    this.#view = new DataView(this.#bytes.buffer);
  }

  get isFull(): boolean {
    return this.#length === this.#capacity * RECORD_BYTES;
  }

  /** @param rateHz a 32-bit float, as blockette 100 stores it */
  write(startUs: number, rateHz: number, counts: Int32Array): void {
    if (rateHz !== this.#rateHz) this.#setRate(rateHz);
    const [view, at] = [this.#view, this.#length];
    this.#bytes.set(this.#template, at);
    this.#sequence = (this.#sequence % MAX_SEQUENCE) + 1;
    writeAscii(this.#bytes, at, String(this.#sequence).padStart(6, '0'));

    // The header counts in 0.1 ms; blockette 1001 adds -50 to 49 µs.
    const wholeUs = Math.round(startUs);
    const ticks = Math.floor((wholeUs + 50) / 100);
    const seconds = Math.floor(ticks / 10_000);
    const date = new Date(seconds * 1000);
    const year = date.getUTCFullYear();
    view.setUint16(at + 20, year);
    view.setUint16(at + 22, 1 + Math.floor((seconds * 1000 - Date.UTC(year, 0)) / DAY_MS));
    view.setUint8(at + 24, date.getUTCHours());
    view.setUint8(at + 25, date.getUTCMinutes());
    view.setUint8(at + 26, date.getUTCSeconds());
    view.setUint16(at + 28, ticks - seconds * 10_000);
    view.setInt8(at + 61, wholeUs - ticks * 100);

    view.setUint16(at + 30, counts.length);
    for (let index = 0; index < counts.length; index += 1) {
      const count = counts[index] ?? 0;
      if (Math.abs(count) === MAX_COUNT) view.setUint8(at + 38, CLIPPING_FLAG);
      view.setInt32(at + DATA_OFFSET + 4 * index, count);
    }
    this.#length += RECORD_BYTES;
  }

  /** Hands over the records written since the last call. */
  take(): Uint8Array {
    const records = this.#bytes.subarray(0, this.#length);
    this.#bytes = new Uint8Array(this.#capacity * RECORD_BYTES);
    this.#view = new DataView(this.#bytes.buffer);
    this.#length = 0;
    return records;
  }

  #setRate(rateHz: number): void {
    const view = new DataView(this.#template.buffer);
    const [numerator, denominator] = nearestFraction(rateHz);
    // A negative multiplier divides. Readers that know blockette 100 ignore both fields.
    view.setInt16(32, numerator);
    view.setInt16(34, denominator === 1 ? 1 : -denominator);
    view.setFloat32(68, rateHz);
    this.#rateHz = rateHz;
  }
}

function writeAscii(bytes: Uint8Array, at: number, text: string): void {
  for (let index = 0; index < text.length; index += 1) bytes[at + index] = text.charCodeAt(index);
}

/** The last convergent of the continued fraction whose terms fit 16 bits. */
function nearestFraction(value: number): readonly [numerator: number, denominator: number] {
  let [numerator, denominator, lastNumerator, lastDenominator] = [1, 0, 0, 1];
  for (let rest = value; ; rest = 1 / (rest % 1)) {
    const whole = Math.floor(rest);
    const next = [whole * numerator + lastNumerator, whole * denominator + lastDenominator] as const;
    if (!(Math.max(...next) <= MAX_INT16)) return denominator === 0 ? [MAX_INT16, 1] : [numerator, denominator];
    [lastNumerator, lastDenominator] = [numerator, denominator];
    [numerator, denominator] = next;
  }
}
