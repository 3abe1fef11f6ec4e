import { z } from 'zod';
import type { Contact } from '../../core/telemetry/contact.ts';

/**
 * What has come in, counted by detection and by ingest in Redis, and brought to the database by one worker. All counts are totals,
 * so that nothing is counted twice when it is read or written again.
 */

/** Every day of every time zone begins with one. */
export const QUARTER_S = 900;

export const quarterOf = (ms: number): number => Math.floor(ms / 1000 / QUARTER_S) * QUARTER_S;

/** A field of a shard's contacts: device to a JSON array. */
const contactSchema = z.tuple([z.number(), z.number(), z.number().nullable(), z.int(), z.int()]);

export function formatContact({ atUs, newestUs, periodUs, packs, readings }: Contact): string {
  const columns: z.infer<typeof contactSchema> = [atUs, newestUs, periodUs ?? null, packs, readings];
  return JSON.stringify(columns);
}

/** One that cannot be read is left out: its device is counted anew. */
export function parseContacts(hash: Readonly<Record<string, string>>): Map<string, Contact> {
  const contacts = new Map<string, Contact>();
  for (const [device, json] of Object.entries(hash)) {
    const columns = parseColumns(contactSchema, json);
    if (columns === undefined) continue;
    const [atUs, newestUs, periodUs, packs, readings] = columns;
    contacts.set(device, { atUs, newestUs, periodUs: periodUs ?? undefined, packs, readings });
  }
  return contacts;
}

export interface Intake {
  /** When the quarter of an hour began, Unix seconds. */
  readonly fromS: number;
  /** Of the devices that it came from, in their order; empty for those that are in none. */
  readonly zones: readonly string[];
  readonly packs: number;
  readonly readings: number;
}

/** A field of a shard's intake: `<Unix seconds>|<zone>,<zone>` to a JSON array. */
export function intakeField(fromS: number, zones: readonly string[]): string {
  return `${fromS}|${zones.length < 2 ? (zones[0] ?? '') : [...zones].sort().join(',')}`;
}

const intakeSchema = z.tuple([z.int(), z.int()]);

export function formatIntake({ packs, readings }: Pick<Intake, 'packs' | 'readings'>): string {
  return `[${packs},${readings}]`;
}

/** By field. */
export function parseIntake(hash: Readonly<Record<string, string>>): Map<string, Intake> {
  const intake = new Map<string, Intake>();
  for (const [field, json] of Object.entries(hash)) {
    const columns = parseColumns(intakeSchema, json);
    if (columns === undefined) continue;
    const [packs, readings] = columns;
    const [from = '', zones = ''] = field.split('|');
    intake.set(field, { fromS: Number(from), zones: zones === '' ? [] : zones.split(','), packs, readings });
  }
  return intake;
}

export interface RefusalCount {
  readonly fromS: number;
  readonly code: string;
  /** Empty for all that were refused by the code, whoever sent them. */
  readonly device: string;
  readonly count: number;
}

/** `<Unix seconds>|<code>|<device>` to a number. */
export const refusalCountField = ({ fromS, code, device }: Omit<RefusalCount, 'count'>): string =>
  `${fromS}|${code}|${device}`;

export function parseRefusalCounts(hash: Readonly<Record<string, string>>): Map<string, RefusalCount> {
  return new Map(
    Object.entries(hash).map(([field, count]) => {
      const [from = '', code = '', device = ''] = field.split('|');
      return [field, { fromS: Number(from), code, device, count: Number(count) }];
    }),
  );
}

function parseColumns<T>(schema: z.ZodType<T>, json: string): T | undefined {
  try {
    return schema.parse(JSON.parse(json));
  } catch {
    return undefined;
  }
}
