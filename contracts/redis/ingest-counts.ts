import { z } from 'zod';
import type { LastSeen } from '../../core/telemetry/last-seen.ts';
import { parseJsonWithSchema } from '../../core/text/parse-json-with.ts';

/**
 * Ingestion statistics. Detection and ingest count them in Redis, and one worker copies them to the database. All
 * counts are running totals, so reading or writing them again never counts twice.
 */

/** Statistics use 15-minute buckets, because midnight in every time zone falls on a bucket boundary. */
export const QUARTER_HOUR_S = 900;

export const quarterHourStartS = (ms: number): number => Math.floor(ms / 1000 / QUARTER_HOUR_S) * QUARTER_HOUR_S;

/** JSON value in a shard's `contacts` hash, keyed by device id. */
const contactSchema = z.tuple([z.number(), z.number(), z.number().nullable(), z.int(), z.int()]).rest(z.unknown());

export function serialiseLastSeen({ atUs, newestUs, periodUs, packs, readings, isLearning }: LastSeen): string {
  const columns: z.infer<typeof contactSchema> = [atUs, newestUs, periodUs ?? null, packs, readings];
  return JSON.stringify(isLearning === true ? [...columns, true] : columns);
}

/** Skips corrupt values, so those devices' counts restart from zero. */
export function parseLastSeenByDevice(hash: Readonly<Record<string, string>>): Map<string, LastSeen> {
  const contacts = new Map<string, LastSeen>();
  for (const [device, json] of Object.entries(hash)) {
    const columns = parseJsonWithSchema(contactSchema, json);
    if (columns === undefined) continue;
    const [atUs, newestUs, periodUs, packs, readings, isLearning] = columns;
    const contact = { atUs, newestUs, periodUs: periodUs ?? undefined, packs, readings };
    contacts.set(device, isLearning === true ? { ...contact, isLearning } : contact);
  }
  return contacts;
}

export interface IngestCounts {
  /** Start of the 15-minute bucket, Unix seconds. */
  readonly fromS: number;
  /** Sorted zones of the sending devices; empty for devices outside all zones. */
  readonly zones: readonly string[];
  readonly packs: number;
  readonly readings: number;
}

/** Field name in a shard's `intake` hash: `<Unix seconds>|<zone>,<zone>`. */
export function ingestCountsField(fromS: number, zones: readonly string[]): string {
  return `${fromS}|${zones.length < 2 ? (zones[0] ?? '') : [...zones].sort().join(',')}`;
}

const intakeSchema = z.tuple([z.int(), z.int()]).rest(z.unknown());

export function serialiseIngestCounts({ packs, readings }: Pick<IngestCounts, 'packs' | 'readings'>): string {
  return `[${packs},${readings}]`;
}

/** Returns the counts keyed by hash field. */
export function parseIngestCounts(hash: Readonly<Record<string, string>>): Map<string, IngestCounts> {
  const intake = new Map<string, IngestCounts>();
  for (const [field, json] of Object.entries(hash)) {
    const columns = parseJsonWithSchema(intakeSchema, json);
    if (columns === undefined) continue;
    const [packs, readings] = columns;
    const [from = '', zones = ''] = field.split('|');
    intake.set(field, { fromS: Number(from), zones: zones === '' ? [] : zones.split(','), packs, readings });
  }
  return intake;
}

export interface RejectionCount {
  readonly fromS: number;
  readonly code: string;
  /** Device id, or empty for the total of all senders. */
  readonly device: string;
  readonly count: number;
}

/** Field name in the hash of rejection counts: `<Unix seconds>|<code>|<device>`. */
export const rejectionCountField = ({ fromS, code, device }: Omit<RejectionCount, 'count'>): string =>
  `${fromS}|${code}|${device}`;

export function parseRejectionCounts(hash: Readonly<Record<string, string>>): Map<string, RejectionCount> {
  return new Map(
    Object.entries(hash).map(([field, count]) => {
      const [from = '', code = '', device = ''] = field.split('|');
      return [field, { fromS: Number(from), code, device, count: Number(count) }];
    }),
  );
}
