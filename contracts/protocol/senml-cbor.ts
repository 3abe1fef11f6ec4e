import { encode, type DecodeOptions } from 'cborg';
import { z } from 'zod';
import { MAX_READINGS_PER_PACK } from '../../core/telemetry/reading.ts';
import { decodeTypedArray, SAMPLE_BYTES_BY_TAG } from '../../core/telemetry/senml/cbor-scanner.ts';
import { parseCbor } from './cbor.ts';

/** Integer labels of SenML in CBOR (RFC 8428 section 6, table 4). */
const LABELS: ReadonlyMap<number, string> = new Map([
  [-1, 'bver'],
  [-2, 'bn'],
  [-3, 'bt'],
  [-4, 'bu'],
  [-5, 'bv'],
  [-6, 'bs'],
  [0, 'n'],
  [1, 'u'],
  [2, 'v'],
  [3, 'vs'],
  [4, 'vb'],
  [5, 's'],
  [6, 't'],
  [7, 'ut'],
  [8, 'vd'],
]);
const INTEGER_LABELS: ReadonlyMap<string, number> = new Map([...LABELS].map(([label, name]) => [name, label]));

const DECIMAL_FRACTION_TAG = 4;
const decimalFractionSchema = z.tuple([z.int().min(-400).max(400), z.int()]);

/**
 * Decodes a decimal fraction (RFC 8949 section 3.4.4) to the nearest double: mantissa 27315, exponent -2 gives 273.15.
 */
const DECIMAL_FRACTION: NonNullable<DecodeOptions['tags']> = {
  [DECIMAL_FRACTION_TAG]: (decodeContent): number => {
    const [exponent, mantissa] = decimalFractionSchema.parse(decodeContent());
    return Number(`${mantissa}e${exponent}`);
  },
};

/** The typed arrays of RFC 8746. */
const TYPED_ARRAY_TAGS = Array.from({ length: 24 }, (_, index) => 64 + index);

/**
 * Decodes a typed array for `vi_`. An oversized one is cut just past the limit, which is enough to reject it. Unsupported
 * ones stay bytes, so that validation can name the field and the supported tags.
 */
function decodeSamples(tag: number, bytes: unknown): number[] | Uint8Array {
  if (!(bytes instanceof Uint8Array)) throw new Error('a typed array must be a byte string');
  const sampleBytes = SAMPLE_BYTES_BY_TAG.get(tag);
  if (sampleBytes === undefined || bytes.length % sampleBytes !== 0) return bytes;
  const count = Math.min(bytes.length / sampleBytes, MAX_READINGS_PER_PACK + 1);
  return [...decodeTypedArray(bytes, sampleBytes, new Float64Array(count))];
}

const TAGS: NonNullable<DecodeOptions['tags']> = {
  ...DECIMAL_FRACTION,
  ...Object.fromEntries(
    TYPED_ARRAY_TAGS.map((tag) => [tag, (content: () => unknown) => decodeSamples(tag, content())]),
  ),
};

/**
 * Decodes a CBOR pack into its JSON equivalent. Returns undefined for invalid or ambiguous CBOR, and for a text label
 * where SenML requires the integer label.
 */
export function parseSenmlCbor(content: Uint8Array): { readonly json: unknown } | undefined {
  const decoded = parseCbor(content, { floats: true, loose: true, tags: TAGS });
  if (decoded === undefined) return undefined;
  if (!Array.isArray(decoded.value)) return { json: plain(decoded.value) };
  const records: unknown[] = [];
  for (const item of decoded.value) {
    const record: unknown = item instanceof Map ? recordOf(item) : plain(item);
    if (record === undefined) return undefined;
    records.push(record);
  }
  return { json: records };
}

/** Unknown integer labels are ignored, like unknown text labels. */
function recordOf(map: ReadonlyMap<unknown, unknown>): Record<string, unknown> | undefined {
  const fields: [string, unknown][] = [];
  for (const [label, value] of map) {
    if (typeof label === 'number') {
      const name = LABELS.get(label);
      if (name !== undefined) fields.push([name, value]);
    } else if (typeof label !== 'string' || INTEGER_LABELS.has(label)) {
      return undefined;
    } else {
      fields.push([label, value]);
    }
  }
  return Object.fromEntries(fields);
}

/** Converts a Map to a plain object and passes other values through, for validation to report. */
function plain(value: unknown): unknown {
  return value instanceof Map ? Object.fromEntries(value) : value;
}

/** Device side: encodes SenML records, given with JSON field names, as CBOR. */
export function encodeSenmlCbor(records: readonly Readonly<Record<string, unknown>>[]): Uint8Array {
  return encode(
    records.map(
      (record) => new Map(Object.entries(record).map(([name, value]) => [INTEGER_LABELS.get(name) ?? name, value])),
    ),
  );
}
