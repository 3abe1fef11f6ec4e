import type { PoolClient } from 'pg';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { rejectWith, type Outcome, type OperationError } from '../../outcome.ts';
import { accept } from '../../../core/result.ts';
import { WHOLE_RULES } from './whole-rules.ts';

/** As it is stored, perhaps by another version of the platform. */
export type RuleDefinition = Readonly<Record<string, unknown>>;

/** The newest version of a rule. */
export interface StoredRule {
  readonly id: string;
  readonly version: number;
  readonly kind: string;
  readonly enabled: boolean;
  readonly definition: RuleDefinition;
}

/**
 * SQL that holds for rules that an actor may see: those that name own zones or devices, and those that look at all.
 *
 * @param parameter with the actor's zones, such as `$1`
 * @param rule alias of the table rules
 */
export function isRuleSeenBy(parameter: string, rule = 'r'): string {
  const scope = `${rule}.definition->'scope'`;
  return `(${parameter}::text[] IS NULL OR (cardinality(${parameter}::text[]) > 0 AND (
    (${scope}->'zones' IS NULL AND ${scope}->'devices' IS NULL) OR ${scope}->'zones' ?| ${parameter}::text[]
    OR EXISTS (SELECT 1 FROM devices own_device WHERE own_device.id IN (SELECT jsonb_array_elements_text(${scope}->'devices'))
                 AND ${deviceVisibleSql(parameter, 'own_device')}))))`;
}

/** One that the actor may change. @param seen the version that the actor has seen; undefined: whatever it is */
export async function findRule(
  client: PoolClient,
  actor: Actor,
  id: string,
  seen?: number,
): Promise<Outcome<StoredRule>> {
  const { rows } = await client.query<StoredRule>(
    `SELECT id, version, kind, enabled, definition
     FROM (SELECT * FROM ${WHOLE_RULES} WHERE id = $1 ORDER BY version DESC LIMIT 1) r WHERE ${isRuleSeenBy('$2')}`,
    [id, actor.zones],
  );
  const [rule] = rows;
  if (rule === undefined) return rejectWith('not-found', `no rule has the id ${id}`);
  const refusal = refuseVersion(id, rule.version, seen) ?? (await refuseForeign(client, actor, id, rule.definition));
  return refusal === undefined ? accept(rule) : { ok: false, error: refusal };
}

export function refuseVersion(id: string, version: number, seen: number | undefined): OperationError | undefined {
  if (seen === undefined || seen === version) return undefined;
  if (seen === 0) return rejectWith('rule-exists', `the rule ${id} already exists: choose another id`).error;
  const detail = `the rule ${id} was changed by somebody else: version ${seen} was seen, and it is ${version}`;
  return rejectWith('version-mismatch', detail).error;
}

/** SQL condition: the rule `r` watches only the actor's zones, or only devices in them. @param zones parameter, such as `$1` */
export const isRuleWithin = (zones: string): string => `(${zones}::text[] IS NULL OR (
  (r.definition->>'zone' IS NULL OR r.definition->>'zone' = ANY(${zones}))
  AND ((SELECT bool_and(zone = ANY(${zones})) FROM jsonb_array_elements_text(r.definition->'scope'->'zones') zone)
    OR (SELECT bool_and(${deviceVisibleSql(zones)}) FROM jsonb_array_elements_text(r.definition->'scope'->'devices') device
        LEFT JOIN devices d ON d.id = device))) IS TRUE)`;

/** Whoever has some zones writes rules for them, or for devices in them, alone. */
export async function refuseForeign(
  client: PoolClient,
  { zones: own }: Actor,
  id: string,
  definition: RuleDefinition,
): Promise<OperationError | undefined> {
  if (own === null) return undefined;
  const { rowCount } = await client.query(
    `SELECT FROM (SELECT $2::jsonb AS definition) r WHERE ${isRuleWithin('$1')}`,
    [own, JSON.stringify(definition)],
  );
  return rowCount === 1 ? undefined : refuseBeyondZones({ id, kind: definition['kind'] });
}

export function refuseBeyondZones({ id, kind }: { readonly id: string; readonly kind: unknown }): OperationError {
  const detail =
    kind === 'quorum'
      ? `quorum rules need access to all zones: ask a global admin to create or change the rule ${id}`
      : `the rule ${id} is not limited to your zones: its scope must name only your zones, or devices in them`;
  return rejectWith('forbidden', detail).error;
}
