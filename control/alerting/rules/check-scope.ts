import type { PoolClient } from 'pg';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { rejectWith, type OperationError } from '../../outcome.ts';
import { refuseBeyondZones } from './stored-rule.ts';

export const DEVICES_POINTER = '/scope/devices';

/**
 * Refuses a scope that names anything a zone-limited actor cannot see: such a rule could match nothing and be hidden from its
 * author. Unknown and foreign ids get the same error, so that it does not reveal which exist.
 */
export async function checkScope(
  database: Pick<PoolClient, 'query'>,
  { zones: held }: Actor,
  rule: Rule,
): Promise<OperationError | undefined> {
  if (held === null || rule.kind === 'quorum') return undefined;
  const { devices = [], zones = [] } = rule.scope;
  if (zones.some((zone) => !held.includes(zone))) return refuseBeyondZones(rule);
  const { rows } = await database.query<{ id: string }>(
    `SELECT DISTINCT id FROM unnest($1::text[]) AS given (id)
     WHERE NOT EXISTS (SELECT FROM devices d WHERE d.id = given.id AND ${deviceVisibleSql('$2')}) ORDER BY id`,
    [devices, held],
  );
  if (rows.length === 0) return undefined;
  const detail = `no such device in your zones: ${rows.map(({ id }) => id).join(', ')}`;
  return rejectWith('schema-invalid', `rule ${rule.id}: ${detail}`, [{ pointer: DEVICES_POINTER, detail }]).error;
}
