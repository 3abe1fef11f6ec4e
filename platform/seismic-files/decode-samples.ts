import { decompress } from 'seisplotjs-seedcodec';
import { failureResult, successResult, type Result } from '../../core/result.ts';
import type { RecordHeader } from './record-header.ts';

const ENCODINGS = new Map([
  [1, 'int16'],
  [3, 'int32'],
  [4, 'float32'],
  [5, 'float64'],
  [10, 'Steim-1'],
  [11, 'Steim-2'],
]);
const STEIM_FRAME_BYTES = 64;
/** Offset of the reverse integration constant, a copy of the last sample, in the first Steim frame. */
const LAST_SAMPLE_OFFSET = 8;

export function explainUnsupportedEncoding(encoding: number): string | undefined {
  if (ENCODINGS.has(encoding)) return undefined;
  const supported = [...ENCODINGS.values()].join(', ');
  return `has the unsupported encoding ${encoding}. Convert the file, for example with ObsPy, to one of ${supported}`;
}

/**
 * Decodes the samples of a record, in counts.
 * @returns an error that continues the sentence "the record …"
 */
export function decodeSamples(header: RecordHeader, record: Uint8Array): Result<readonly number[], string> {
  const { encoding, samples, dataOffset, isLittleEndian } = header;
  const name = ENCODINGS.get(encoding) ?? `encoding ${encoding}`;
  const isSteim = name.startsWith('Steim');
  const available = header.length - dataOffset;
  // The library rejects bytes after the last whole frame.
  const length = isSteim ? available - (available % STEIM_FRAME_BYTES) : available;
  const data = new DataView(record.buffer, record.byteOffset + dataOffset, length);
  let values: number[];
  try {
    values = decompress(encoding, data, samples, isLittleEndian);
  } catch {
    return failureResult(`is damaged: its ${name} data does not hold the ${samples} samples that its header states`);
  }
  if (!isSteim) return successResult(values);
  // The library neither wraps its sums to 32 bits, as encoders do their differences, nor checks the last sample.
  for (let at = 0; at < values.length; at += 1) values[at] = (values[at] ?? 0) | 0;
  return values.at(-1) === data.getInt32(LAST_SAMPLE_OFFSET, isLittleEndian)
    ? successResult(values)
    : failureResult(`is damaged: its ${name} data fails the integrity check of the last sample`);
}
