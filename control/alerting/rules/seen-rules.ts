import { z } from 'zod';
import type { PageOf } from '../../../contracts/api/common.ts';
import type { RuleResource } from '../../../contracts/api/zones-and-rules.ts';
import { accept } from '../../../core/result.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { idCursorSchema, pageOfRows, decodePageCursor, type PageQuery } from '../../cursor.ts';
import { rejectWith, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { isRuleWithin } from './stored-rule.ts';
import { WHOLE_RULES } from './whole-rules.ts';

interface RuleRow {
  readonly id: string;
  readonly version: number;
  readonly kind: string;
  readonly enabled: boolean;
  readonly is_within: boolean;
  readonly created_at: Date;
  readonly definition: Readonly<Record<string, unknown>>;
}

/** The mutes of the rule `r`, without devices that the actor ($1) may not see. */
const SEEN_MUTES = `CASE WHEN jsonb_typeof(r.definition->'mutes') = 'array' THEN (
  SELECT coalesce(jsonb_agg(mute || jsonb_build_object('devices', muted.devices) ORDER BY place), '[]')
  FROM jsonb_array_elements(r.definition->'mutes') WITH ORDINALITY AS mutes (mute, place) CROSS JOIN LATERAL (
    SELECT jsonb_agg(device) AS devices FROM jsonb_array_elements_text(mute->'devices') device LEFT JOIN devices d ON d.id = device
    WHERE ${deviceVisibleSql('$1')} OR (d.id IS NULL AND ${isRuleWithin('$1')})) muted
  WHERE mute->'devices' IS NULL OR muted.devices IS NOT NULL) END`;

/**
 * The newest version of each rule that an actor ($1) may see: those that name no zone and no device, and those that name one of
 * theirs. What else is named is taken out of the scope.
 */
const seenAmong = (rules: string): string => `
  SELECT r.id, r.version, r.kind, r.enabled, r.created_at, ${isRuleWithin('$1')} AS is_within,
    CASE WHEN $1::text[] IS NULL THEN r.definition ELSE
      r.definition || jsonb_strip_nulls(jsonb_build_object('mutes', ${SEEN_MUTES}, 'scope', r.definition->'scope'
        || jsonb_strip_nulls(jsonb_build_object('zones', named.zones, 'devices', named.devices)))) END AS definition
  FROM (${rules}) r CROSS JOIN LATERAL (
    SELECT
      (SELECT jsonb_agg(zone) FROM jsonb_array_elements_text(r.definition->'scope'->'zones') zone WHERE zone = ANY($1)) AS zones,
      (SELECT jsonb_agg(d.id) FROM jsonb_array_elements_text(r.definition->'scope'->'devices') device
       JOIN devices d ON d.id = device WHERE ${deviceVisibleSql('$1')}) AS devices) named
  WHERE $1::text[] IS NULL
    OR (cardinality($1) > 0 AND (r.definition->'scope'->'zones' IS NULL OR named.zones IS NOT NULL)
      AND (r.definition->'scope'->'devices' IS NULL OR named.devices IS NOT NULL)
      AND (r.definition->>'zone' IS NULL OR r.definition->>'zone' = ANY($1)))`;

const SEEN = seenAmong(`SELECT DISTINCT ON (id) * FROM ${WHOLE_RULES} ORDER BY id, version DESC`);

/** In the order of their ids. */
export async function listSeenRules(
  { database }: DatabaseStore,
  actor: Actor,
  { limit, after }: PageQuery,
): Promise<Outcome<PageOf<RuleResource>>> {
  const place = decodePageCursor(idCursorSchema, after);
  if (!place.ok) return place;
  const { rows } = await database.query<RuleRow>(
    `SELECT * FROM (${SEEN}) seen WHERE $2::text IS NULL OR id > $2 ORDER BY id LIMIT $3`,
    [actor.zones, place.value?.[0] ?? null, limit + 1],
  );
  return accept(pageOfRows(rows, limit, { map: toResource, sortKey: ({ id }) => [id] }));
}

export async function findSeenRule(
  { database }: DatabaseStore,
  actor: Actor,
  id: string,
): Promise<Outcome<RuleResource>> {
  const { rows } = await database.query<RuleRow>(`SELECT * FROM (${SEEN}) seen WHERE id = $2`, [actor.zones, id]);
  const [rule] = rows;
  return rule === undefined ? rejectWith('not-found', `there is no rule ${id}`) : accept(toResource(rule));
}

/** The newest first. */
export async function listSeenVersions(
  { database }: DatabaseStore,
  actor: Actor,
  id: string,
  { limit, after }: PageQuery,
): Promise<Outcome<PageOf<RuleResource>>> {
  const place = decodePageCursor(versionPlaceSchema, after);
  if (!place.ok) return place;
  const { rows } = await database.query<RuleRow>(
    `SELECT * FROM (${seenAmong(`SELECT * FROM ${WHOLE_RULES} WHERE id = $2`)}) seen WHERE $3::int IS NULL OR version < $3
     ORDER BY version DESC LIMIT $4`,
    [actor.zones, id, place.value?.[0] ?? null, limit + 1],
  );
  if (rows.length === 0 && after === undefined) return rejectWith('not-found', `there is no rule ${id}`);
  return accept(pageOfRows(rows, limit, { map: toResource, sortKey: ({ version }) => [version] }));
}

const versionPlaceSchema = z.tuple([z.int()]);

/** Rules are stored as they were checked, with all that they leave out. */
function toResource({
  id,
  version,
  kind,
  enabled,
  created_at: changedAt,
  definition,
  is_within: isWithin,
}: RuleRow): RuleResource {
  const { headline, severity, status } = definition as Pick<RuleResource, 'headline' | 'severity' | 'status'>;
  return {
    id,
    version,
    kind,
    headline,
    enabled,
    severity,
    status,
    changed_at: changedAt.toISOString(),
    definition,
    ...(!isWithin && { read_only: true }),
  };
}
