import { z } from 'zod';
import type { PageOf } from '../../../contracts/api/common.ts';
import type { RuleResource } from '../../../contracts/api/zones-and-rules.ts';
import { successResult } from '../../../core/result.ts';
import { queryPrepared } from '../../../platform/postgres/prepared-query.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { idCursorSchema, pageOfRows, decodePageCursor, type PageQuery } from '../../cursor.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { RULES_WITH_EXTENSIONS_SQL } from './rule-extensions.ts';
import { ruleWithinZonesSql, ruleVisibleSql, type RuleDefinition } from './stored-rule.ts';

interface RuleRow {
  readonly id: string;
  readonly version: number;
  readonly kind: string;
  readonly enabled: boolean;
  readonly is_within: boolean;
  readonly created_at: Date;
  readonly definition: Readonly<Record<string, unknown>>;
}

/** SQL expression for the mutes of the rule `r`, without devices that are hidden from the actor ($1). */
const VISIBLE_MUTES = `CASE WHEN jsonb_typeof(r.stored_definition->'mutes') = 'array' THEN (
  SELECT coalesce(jsonb_agg(mute || jsonb_build_object('devices', muted.devices) ORDER BY place), '[]')
  FROM jsonb_array_elements(r.stored_definition->'mutes') WITH ORDINALITY AS mutes (mute, place) CROSS JOIN LATERAL (
    SELECT jsonb_agg(device) AS devices FROM jsonb_array_elements_text(mute->'devices') device LEFT JOIN devices d ON d.id = device
    WHERE ${deviceVisibleSql('$1')} OR (d.id IS NULL AND ${ruleWithinZonesSql('$1')})) muted
  WHERE mute->'devices' IS NULL OR muted.devices IS NOT NULL) END`;

/**
 * Selects the rules visible to the actor ($1): unscoped rules, and rules that name one of the actor's zones or devices.
 * Other zones and devices are removed from the scope.
 */
const selectVisible = (rules: string): string => `
  SELECT r.id, r.version, r.kind, r.enabled, r.created_at, ${ruleWithinZonesSql('$1')} AS is_within,
    CASE WHEN $1::text[] IS NULL THEN r.definition ELSE
      r.definition || jsonb_strip_nulls(jsonb_build_object('mutes', ${VISIBLE_MUTES}, 'scope', r.stored_definition->'scope'
        || jsonb_strip_nulls(jsonb_build_object('zones', named.zones, 'devices', named.devices)))) END AS definition
  FROM (${rules}) r CROSS JOIN LATERAL (
    SELECT
      (SELECT jsonb_agg(zone) FROM jsonb_array_elements_text(r.stored_definition->'scope'->'zones') zone WHERE zone = ANY($1)) AS zones,
      (SELECT jsonb_agg(d.id) FROM jsonb_array_elements_text(r.stored_definition->'scope'->'devices') device
       JOIN devices d ON d.id = device WHERE ${deviceVisibleSql('$1')}) AS devices) named
  WHERE $1::text[] IS NULL
    OR (cardinality($1::text[]) > 0 AND (r.stored_definition->'scope'->'zones' IS NULL OR named.zones IS NOT NULL)
      AND (r.stored_definition->'scope'->'devices' IS NULL OR named.devices IS NOT NULL)
      AND (r.stored_definition->>'zone' IS NULL OR r.stored_definition->>'zone' = ANY($1)))`;

const VISIBLE_RULES = selectVisible('TABLE current_rules');

/** Lists one page of the rules visible to the actor, ordered by id. */
export async function listVisibleRules(
  { database }: DatabaseStore,
  actor: Actor,
  { limit, after }: PageQuery,
): Promise<Outcome<PageOf<RuleResource>>> {
  const cursor = decodePageCursor(idCursorSchema, after);
  if (!cursor.ok) return cursor;
  const { rows } = await queryPrepared<RuleRow>(
    database,
    `SELECT * FROM (${VISIBLE_RULES}) seen WHERE $2::text IS NULL OR id > $2 ORDER BY id LIMIT $3`,
    [actor.zones, cursor.value?.[0] ?? null, limit + 1],
  );
  return successResult(pageOfRows(rows, limit, { map: toResource, sortKey: ({ id }) => [id] }));
}

export async function findVisibleRule(
  { database }: DatabaseStore,
  actor: Actor,
  id: string,
): Promise<Outcome<RuleResource>> {
  const { rows } = await database.query<RuleRow>(`SELECT * FROM (${VISIBLE_RULES}) seen WHERE id = $2`, [
    actor.zones,
    id,
  ]);
  const [rule] = rows;
  return rule === undefined ? errorOutcome('not-found', `there is no rule ${id}`) : successResult(toResource(rule));
}

/** Lists one page of a rule's versions, newest first. */
export async function listRuleVersions(
  { database }: DatabaseStore,
  actor: Actor,
  id: string,
  { limit, after }: PageQuery,
): Promise<Outcome<PageOf<RuleResource>>> {
  const cursor = decodePageCursor(versionCursorSchema, after);
  if (!cursor.ok) return cursor;
  const { rows } = await database.query<RuleRow>(
    `SELECT * FROM (${selectVisible(`SELECT * FROM ${RULES_WITH_EXTENSIONS_SQL} WHERE id = $2`)}) seen WHERE $3::int IS NULL OR version < $3
     ORDER BY version DESC LIMIT $4`,
    [actor.zones, id, cursor.value?.[0] ?? null, limit + 1],
  );
  if (rows.length === 0 && after === undefined) return errorOutcome('not-found', `there is no rule ${id}`);
  return successResult(pageOfRows(rows, limit, { map: toResource, sortKey: ({ version }) => [version] }));
}

const versionCursorSchema = z.tuple([z.int()]);

/** The cast is safe: rules are stored after validation, with their defaults filled in. */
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

/** A rule as the CLI prints it, so the field names are public. */
export interface ListedRule {
  readonly rule: string;
  readonly version: number;
  readonly kind: string;
  readonly enabled: boolean;
  readonly applied_at: string;
  readonly definition: RuleDefinition;
}

export async function listRules({ database }: DatabaseStore, actor: Actor): Promise<readonly ListedRule[]> {
  const { rows } = await database.query<ListedRule>(
    `SELECT id AS rule, version, kind, enabled, definition,
            to_char(created_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"') AS applied_at
     FROM current_rules r WHERE ${ruleVisibleSql('$1')} ORDER BY id`,
    [actor.zones],
  );
  return rows;
}
