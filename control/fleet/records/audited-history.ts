/** What only the audit log remembers: earlier tags and deleted rules. Both are read backwards from their last state. */
import type { Pool } from 'pg';
import { z } from 'zod';
import { deviceAuditSubject, type AuditedFields, type AuditEvent } from '../../security/audit/audit-entry.ts';

/** Times are Unix milliseconds. */
export interface RuleVersion {
  readonly definition: unknown;
  readonly fromMs: number;
  readonly toMs: number;
}

export interface EarlierTags {
  readonly tags: readonly string[];
  readonly untilMs: number;
}

interface EntryRow {
  readonly at: Date;
  readonly entry: string;
}

const TAG_CHANGES_SINCE = `
  SELECT at, entry FROM audit_entries
  WHERE subject = ANY($1) AND at > $2 AND action = 'device.change' AND entry LIKE '%"tags":%' ORDER BY seq`;

/** Unlike LIKE, the range of subjects uses their index in every collation. */
const DELETED_RULE_CHANGES_SINCE = `
  SELECT at, entry FROM audit_entries
  WHERE at > $1 AND action IN ('rule.add', 'rule.change', 'rule.delete') AND subject = ANY(ARRAY(
    SELECT subject FROM audit_entries WHERE subject > 'rule' AND subject < 'rulf' AND action = 'rule.delete' AND at > $1))
  ORDER BY seq DESC`;

/** Has no row unless entries have expired. */
const OLDEST_RETAINED = `
  SELECT at FROM audit_entries WHERE seq = (SELECT anchor_seq + 1 FROM audit_head WHERE anchor_seq > 0)`;

const tagsSchema = z.array(z.string());

const parseEntry = (entry: string) => JSON.parse(entry) as AuditEvent;

/** Returns a function that lists the tags that a device has given up since a time, oldest first. */
export async function loadEarlierTags(database: Pool, devices: readonly string[], sinceMs: number) {
  const { rows } = await database.query<EntryRow>(TAG_CHANGES_SINCE, [
    devices.map(deviceAuditSubject),
    new Date(sinceMs).toISOString(),
  ]);
  const bySubject = new Map<string, EarlierTags[]>();
  for (const { at, entry } of rows) {
    const { subject, before } = parseEntry(entry);
    const tags = tagsSchema.safeParse(before?.['tags']).data;
    if (tags === undefined) continue;
    const earlier = bySubject.get(subject) ?? [];
    earlier.push({ tags, untilMs: at.getTime() });
    bySubject.set(subject, earlier);
  }
  return (device: string): readonly EarlierTags[] => bySubject.get(deviceAuditSubject(device)) ?? [];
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
