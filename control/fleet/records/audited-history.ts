/** What only the audit log remembers: earlier tags and sites, and deleted rules. All are read backwards from their last state. */
import type { Pool } from 'pg';
import { z } from 'zod';
import { deviceAuditSubject, type AuditedFields, type AuditEvent } from '../../security/audit/audit-entry.ts';
import { deviceAtSiteSql } from '../zones/device-in-zone.ts';
import { IS_ABOUT_PRESENT_DEVICE_SQL } from '../erasure/erased-devices.ts';

/** Times are Unix milliseconds. */
export interface RuleVersion {
  readonly definition: unknown;
  readonly fromMs: number;
  readonly toMs: number;
}

/** A value that a field of a device had until a time. */
export interface Earlier<T> {
  readonly value: T;
  readonly untilMs: number;
}

interface EntryRow {
  readonly at: Date;
  readonly entry: string;
}

const DEVICE_CHANGES_SINCE = `
  SELECT at, entry FROM audit_entries
  WHERE subject = ANY($1) AND at > $2 AND action = 'device.change' AND entry LIKE $3 AND ${IS_ABOUT_PRESENT_DEVICE_SQL}
  ORDER BY seq`;

/** Unlike LIKE, the range of subjects uses their index in every collation. */
const DELETED_RULE_CHANGES_SINCE = `
  SELECT at, entry FROM audit_entries
  WHERE at > $1 AND action IN ('rule.add', 'rule.change', 'rule.delete') AND subject = ANY(ARRAY(
    SELECT subject FROM audit_entries WHERE subject > 'rule' AND subject < 'rulf' AND action = 'rule.delete' AND at > $1))
  ORDER BY seq DESC`;

/** Has no row unless entries have expired. */
const OLDEST_RETAINED = `
  SELECT at FROM audit_entries WHERE seq = (SELECT anchor_seq + 1 FROM audit_head WHERE anchor_seq > 0)`;

const parseEntry = (entry: string) => JSON.parse(entry) as AuditEvent;

async function loadEarlierValues<T>(
  database: Pick<Pool, 'query'>,
  devices: readonly string[],
  sinceMs: number,
  { field, schema }: { readonly field: string; readonly schema: z.ZodType<T> },
) {
  const { rows } = await database.query<EntryRow>(DEVICE_CHANGES_SINCE, [
    devices.map(deviceAuditSubject),
    new Date(sinceMs).toISOString(),
    `%"${field}":%`,
  ]);
  const bySubject = new Map<string, Earlier<T>[]>();
  for (const { at, entry } of rows) {
    const { subject, before } = parseEntry(entry);
    const parsed = schema.safeParse(before?.[field]);
    if (!parsed.success) continue;
    const earlier = bySubject.get(subject) ?? [];
    earlier.push({ value: parsed.data, untilMs: at.getTime() });
    bySubject.set(subject, earlier);
  }
  return (device: string): readonly Earlier<T>[] => bySubject.get(deviceAuditSubject(device)) ?? [];
}

/** Returns a function that lists the tags that a device has given up since a time, oldest first. */
export const loadEarlierTags = (database: Pool, devices: readonly string[], sinceMs: number) =>
  loadEarlierValues(database, devices, sinceMs, { field: 'tags', schema: z.array(z.string()) });

/**
 * Returns a function that lists a device's site ids since a time, oldest first; null for a time without a site. The last
 * one is today's, and lasts until Infinity.
 */
export async function loadSiteHistory(database: Pick<Pool, 'query'>, devices: readonly string[], sinceMs: number) {
  const earlierOf = await loadEarlierValues(database, devices, sinceMs, {
    field: 'site_id',
    schema: z.string().nullable(),
  });
  const { rows } = await database.query<{ device: string; site: string }>(
    `SELECT d.id AS device, z.id AS site FROM devices d JOIN zones z ON ${deviceAtSiteSql()} WHERE d.id = ANY($1)`,
    [devices],
  );
  const current = new Map(rows.map(({ device, site }) => [device, site]));
  return (device: string): readonly Earlier<string | null>[] => [
    ...earlierOf(device),
    { value: current.get(device) ?? null, untilMs: Infinity },
  ];
}

/** The versions that deleted rules have had since a time. */
export async function loadDeletedRuleVersions(database: Pool, sinceMs: number): Promise<RuleVersion[]> {
  const { rows } = await database.query<EntryRow>(DELETED_RULE_CHANGES_SINCE, [new Date(sinceMs).toISOString()]);
  if (rows.length === 0) return [];
  const versions: RuleVersion[] = [];
  const awaitingStart = new Map<string, { readonly definition: AuditedFields; readonly toMs: number }>();
  for (const { at, entry } of rows) {
    const { action, subject, before, after } = parseEntry(entry);
    const atMs = at.getTime();
    const later = awaitingStart.get(subject);
    awaitingStart.delete(subject);
    if (action === 'rule.delete') {
      // A rule is disabled before it is deleted.
      awaitingStart.set(subject, { definition: { ...before, enabled: false }, toMs: atMs });
    } else if (later !== undefined) {
      versions.push({ ...later, fromMs: atMs });
      if (action === 'rule.add') continue;
      const unchanged = Object.entries(later.definition).filter(([name]) => !Object.hasOwn(after ?? {}, name));
      awaitingStart.set(subject, { definition: { ...Object.fromEntries(unchanged), ...before }, toMs: atMs });
    }
  }
  const { rows: oldest } = await database.query<Pick<EntryRow, 'at'>>(OLDEST_RETAINED);
  const fromMs = Math.max(sinceMs, oldest[0]?.at.getTime() ?? sinceMs);
  return [...versions, ...[...awaitingStart.values()].map((version) => ({ ...version, fromMs }))];
}
