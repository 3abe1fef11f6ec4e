import { isValidChunk } from '../../core/telemetry/chunk/chunk.ts';
import { countReadings, type PackChunk, type PackColumns } from '../../core/telemetry/chunk/pack-columns.ts';
import { MAX_READINGS_PER_PACK, parseMetricName } from '../../core/telemetry/reading.ts';

import { applyTimeOffset, TIME_OFFSET_FIELD } from './time-offset.ts';
import { streamFieldValue } from './stream-fields.ts';

/**
 * Field of a log entry that holds the pack as JSON; see time-offset.ts for the optional second field. The bytes of chunks
 * are base64. Ingest writes `chunks` only while they are enabled.
 */
export const ADMITTED_PACK_FIELD = 'pack';

/** A verified message as it is stored in the log. */
export interface AdmittedPack extends PackColumns {
  readonly device: string;
  /** Thumbprint of the signing key. */
  readonly key: string;
  readonly nonce: number;
  readonly created_us: number;
  readonly received_us: number;
  /** For each of `metrics`, the secondary unit that it was sent in. Omitted if there is none, and by release 0.7.0. */
  readonly stated?: readonly (string | null)[] | undefined;
  /** A gateway repeats the device's states, so the message does not show that the device is alive. Release 0.7.0 ignores it. */
  readonly restated?: true | undefined;
}

interface ChunkJson {
  readonly metrics: readonly number[];
  readonly samples: number;
  readonly first_us: number;
  readonly last_us: number;
  readonly data: string;
  readonly jitter?: string | undefined;
}

type PackJson = Omit<AdmittedPack, 'chunks'> & { readonly chunks?: readonly ChunkJson[] | undefined };

export function serialiseAdmittedPack(pack: AdmittedPack): string {
  const chunks = pack.chunks?.map(({ metrics, samples, firstUs, lastUs, data, jitter }): ChunkJson => ({
    metrics,
    samples,
    first_us: firstUs,
    last_us: lastUs,
    data: toBase64(data),
    jitter: jitter && toBase64(jitter),
  }));
  return JSON.stringify({ ...pack, chunks } satisfies PackJson);
}

const toBase64 = ({ buffer, byteOffset, byteLength }: Uint8Array): string =>
  Buffer.from(buffer, byteOffset, byteLength).toString('base64');

/**
 * Parses a log entry and applies its time shift. Every reader of the log must use this function, so that all agree on
 * the timestamps. Returns undefined if this version cannot read the entry.
 * @param fields alternating field names and values
 */
export function parsePackLogEntry(fields: readonly string[]): AdmittedPack | undefined {
  const pack = parseAdmittedPack(streamFieldValue(fields, ADMITTED_PACK_FIELD) ?? '');
  const ownTimes = streamFieldValue(fields, TIME_OFFSET_FIELD);
  if (pack === undefined || ownTimes === undefined) return pack;
  return applyTimeOffset(pack, ownTimes);
}

/** Parses a pack without its log entry, as in a dead letter. Returns undefined if this version cannot read it. */
export function parseAdmittedPack(json: string): AdmittedPack | undefined {
  let input: unknown;
  try {
    input = JSON.parse(json);
  } catch {
    return undefined;
  }
  if (!isPackJson(input)) return undefined;
  if (input.chunks === undefined) return input as AdmittedPack;
  const pack = { ...input, chunks: input.chunks.map(decodeChunk) };
  const isValid = pack.chunks.every((chunk) => isValidChunk(chunk, chunk.metrics.length));
  return isValid && countReadings(pack) <= MAX_READINGS_PER_PACK ? pack : undefined;
}

function decodeChunk({ metrics, samples, first_us: firstUs, last_us: lastUs, data, jitter }: ChunkJson): PackChunk {
  const jitterBytes = jitter === undefined ? undefined : Buffer.from(jitter, 'base64');
  return { metrics, samples, firstUs, lastUs, data: Buffer.from(data, 'base64'), jitter: jitterBytes };
}

/** Validated by hand: storage and detection each parse every entry, and a zod schema takes four times as long. */
function isPackJson(input: unknown): input is PackJson {
  if (typeof input !== 'object' || input === null) return false;
  const pack: { readonly [Member in keyof AdmittedPack]?: unknown } = input;
  const { metrics, units, metric, time_us: timeUs, value, sum, chunks } = pack;
  return (
    typeof pack.device === 'string' &&
    typeof pack.key === 'string' &&
    Number.isSafeInteger(pack.nonce) &&
    Number.isSafeInteger(pack.created_us) &&
    Number.isSafeInteger(pack.received_us) &&
    isColumn(metrics, isMetricName) &&
    isColumn(units, isTextOrNull) &&
    (pack.stated === undefined || isColumn(pack.stated, isTextOrNull)) &&
    isColumn(metric, Number.isSafeInteger) &&
    isColumn(timeUs, Number.isSafeInteger) &&
    isColumn(value, isValue) &&
    (sum === undefined || (isColumn(sum, isNumberOrNull) && sum.length === metric.length)) &&
    units.length === metrics.length &&
    timeUs.length === metric.length &&
    value.length === metric.length &&
    metric.every((index) => Number(index) >= 0 && Number(index) < metrics.length) &&
    (chunks === undefined || isColumn(chunks, (chunk) => isChunkJson(chunk, metrics.length)))
  );
}

function isChunkJson(input: unknown, metricCount: number): boolean {
  if (typeof input !== 'object' || input === null) return false;
  const { metrics, data, jitter }: { readonly [Field in keyof ChunkJson]?: unknown } = input;
  return (
    isColumn(metrics, (index) => Number.isInteger(index) && Number(index) >= 0 && Number(index) < metricCount) &&
    new Set(metrics).size === metrics.length &&
    typeof data === 'string' &&
    (jitter === undefined || typeof jitter === 'string')
  );
}

function isColumn(input: unknown, isItem: (item: unknown) => boolean): input is readonly unknown[] {
  if (!Array.isArray(input) || input.length > MAX_READINGS_PER_PACK) return false;
  for (const item of input) if (!isItem(item)) return false;
  return true;
}

const isMetricName = (item: unknown): boolean => typeof item === 'string' && parseMetricName(item) !== undefined;
const isTextOrNull = (item: unknown): boolean => item === null || typeof item === 'string';
const isNumberOrNull = (item: unknown): boolean => item === null || Number.isFinite(item);
const isValue = (item: unknown): boolean =>
  isNumberOrNull(item) || typeof item === 'string' || typeof item === 'boolean';
