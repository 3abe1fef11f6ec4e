import type { PoolClient } from 'pg';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { errorOutcome, type Outcome, type OperationError } from '../../outcome.ts';
import { successResult } from '../../../core/result.ts';

/** An unvalidated rule definition, possibly written by another release. */
export type RuleDefinition = Readonly<Record<string, unknown>>;

export interface StoredRule {
  readonly id: string;
  readonly version: number;
  readonly kind: string;
  readonly enabled: boolean;
  readonly definition: RuleDefinition;
}

/**
 * SQL condition: the row `r` of `current_rules` is unscoped, or names one of the actor's zones or devices.
 * @param parameter placeholder of the actor's zones, such as `$1`
 */
export function ruleVisibleSql(parameter: string): string {
  const scope = `r.stored_definition->'scope'`;
  return `(${parameter}::text[] IS NULL OR (cardinality(${parameter}::text[]) > 0 AND (
    (${scope}->'zones' IS NULL AND ${scope}->'devices' IS NULL) OR ${scope}->'zones' ?| ${parameter}::text[]
    OR EXISTS (SELECT 1 FROM devices own_device WHERE own_device.id IN (SELECT jsonb_array_elements_text(${scope}->'devices'))
                 AND ${deviceVisibleSql(parameter, 'own_device')}))))`;
}

/**
 * Loads a rule that the actor may change.
 * @param expectedVersion undefined skips the version check
 */
export async function findEditableRule(
  client: Pick<PoolClient, 'query'>,
  actor: Actor,
  id: string,
  expectedVersion?: number,
): Promise<Outcome<StoredRule>> {
  const { rows } = await client.query<StoredRule>(
    `SELECT id, version, kind, enabled, definition FROM current_rules r WHERE id = $1 AND ${ruleVisibleSql('$2')}`,
    [id, actor.zones],
  );
  const [rule] = rows;
  if (rule === undefined) return errorOutcome('not-found', `no rule has the id ${id}`);
  const error =
    checkRuleVersion(id, rule.version, expectedVersion) ??
    (await checkRuleWithinZones(client, actor, id, rule.definition));
  return error === undefined ? successResult(rule) : { ok: false, error };
}

export function checkRuleVersion(
  id: string,
  version: number,
  expectedVersion: number | undefined,
): OperationError | undefined {
  if (expectedVersion === undefined || expectedVersion === version) return undefined;
  if (expectedVersion === 0)
    return errorOutcome('rule-exists', `the rule ${id} already exists: choose another id`).error;
  const detail = `the rule ${id} was changed by someone else: expected version ${expectedVersion}, found ${version}`;
  return errorOutcome('version-mismatch', detail).error;
}

/** SQL condition: the rule `r` watches only the actor's zones, or only devices in them. @param zones parameter, such as `$1` */
export const ruleWithinZonesSql = (zones: string): string => `(${zones}::text[] IS NULL OR (
  (r.definition->>'zone' IS NULL OR r.definition->>'zone' = ANY(${zones}))
  AND ((SELECT bool_and(zone = ANY(${zones})) FROM jsonb_array_elements_text(r.definition->'scope'->'zones') zone)
    OR (SELECT bool_and(${deviceVisibleSql(zones)}) FROM jsonb_array_elements_text(r.definition->'scope'->'devices') device
        LEFT JOIN devices d ON d.id = device))) IS TRUE)`;

/** Rejects a rule from a zone-limited actor unless it covers only that actor's zones or devices. */
export async function checkRuleWithinZones(
  client: Pick<PoolClient, 'query'>,
  { zones: own }: Actor,
  id: string,
  definition: RuleDefinition,
): Promise<OperationError | undefined> {
  if (own === null) return undefined;
  const { rowCount } = await client.query(
    `SELECT FROM (SELECT $2::jsonb AS definition) r WHERE ${ruleWithinZonesSql('$1')}`,
    [own, JSON.stringify(definition)],
  );
  return rowCount === 1 ? undefined : ruleOutsideZonesError({ id, kind: definition['kind'] });
}

export function ruleOutsideZonesError({ id, kind }: { readonly id: string; readonly kind: unknown }): OperationError {
  const detail =
    kind === 'quorum'
      ? `quorum rules need access to all zones: ask a global admin to create or change the rule ${id}`
      : `the rule ${id} is not limited to your zones: its scope must name only your zones, or devices in them`;
  return errorOutcome('forbidden', detail).error;
}
