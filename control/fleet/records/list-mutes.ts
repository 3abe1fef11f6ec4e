import type { Pool } from 'pg';
import { z } from 'zod';
import type { ReportDevice } from '../../../contracts/api/records.ts';
import { muteWindowSchema } from '../../../core/detection/rules/active-hours.ts';
import { ignoringUnknownFields } from '../../../core/unknown-fields.ts';
import { loadIdFreedTimes } from '../erasure/erased-devices.ts';

interface VersionRow {
  readonly id: string;
  readonly headline: string | null;
  readonly mutes: unknown;
  readonly created_at: Date;
  readonly replaced_at: Date | null;
}

const MUTED_VERSIONS = `
  SELECT * FROM (
    SELECT id, definition->>'headline' AS headline, definition->'mutes' AS mutes, created_at,
      lead(created_at) OVER (PARTITION BY id ORDER BY version) AS replaced_at
    FROM rules WHERE id = ANY($1)) versions
  WHERE mutes <> '[]' ORDER BY created_at`;

/** The periods in which rules were muted for a device. A mute counts only while its rule version was the current one. */
export async function listMutes(
  database: Pool,
  device: string,
  ruleIds: readonly string[],
  period: { readonly fromMs: number; readonly toMs: number },
): Promise<ReportDevice['mutes']> {
  const { rows } = await database.query<VersionRow>(MUTED_VERSIONS, [ruleIds]);
  const freedMs = (await loadIdFreedTimes(database, [device]))(device);
  const parts = rows.flatMap((row) =>
    (z.array(ignoringUnknownFields(muteWindowSchema)).safeParse(row.mutes).data ?? [])
      .filter(({ devices }) => devices === undefined || devices.includes(device))
      .map(({ from, until }) => ({
        rule: row.id,
        headline: row.headline ?? row.id,
        fromMs: Math.max(row.created_at.getTime(), freedMs, from === undefined ? 0 : Date.parse(from)),
        toMs: Math.min(row.replaced_at?.getTime() ?? Infinity, Date.parse(until)),
      })),
  );
  const merged: typeof parts = [];
  for (const part of parts.filter(({ fromMs, toMs }) => fromMs < toMs).sort((a, b) => a.fromMs - b.fromMs)) {
    const before = merged.findLast(({ rule }) => rule === part.rule);
    if (before !== undefined && part.fromMs <= before.toMs) before.toMs = Math.max(before.toMs, part.toMs);
    else merged.push(part);
  }
  return merged
    .filter(({ fromMs, toMs }) => fromMs < period.toMs && toMs > period.fromMs)
    .map(({ fromMs, toMs, ...rule }) => ({
      ...rule,
      from: new Date(fromMs).toISOString(),
      to: new Date(toMs).toISOString(),
    }));
}
