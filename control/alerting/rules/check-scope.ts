import type { PoolClient } from 'pg';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { errorOutcome, type OperationError } from '../../outcome.ts';
import { ruleOutsideZonesError } from './stored-rule.ts';
import { findSite } from '../../fleet/zones/find-site.ts';

const SCOPE_DEVICES_JSON_POINTER = '/scope/devices';

/**
 * Rejects a scope that names anything hidden from a zone-limited actor: such a rule could match nothing and be hidden
 * from its author. Unknown and foreign ids get the same error, so that it does not reveal which exist.
 * Also rejects a geofence around a site, which has no area.
 */
export async function checkRuleScope(
  database: Pick<PoolClient, 'query'>,
  { zones: actorZones }: Actor,
  rule: Rule,
): Promise<OperationError | undefined> {
  if (rule.kind === 'geofence' && (await findSite(database, { zones: actorZones }, rule.zone)).ok) {
    const detail = `${rule.zone} is a site, which has no area: choose a zone with an area`;
    return errorOutcome('schema-invalid', `rule ${rule.id}: ${detail}`, [{ pointer: '/zone', detail }]).error;
  }
  if (actorZones === null || rule.kind === 'quorum') return undefined;
  const { devices = [], zones = [] } = rule.scope;
  if (zones.some((zone) => !actorZones.includes(zone))) return ruleOutsideZonesError(rule);
  const { rows } = await database.query<{ id: string }>(
    `SELECT DISTINCT id FROM unnest($1::text[]) AS given (id)
     WHERE NOT EXISTS (SELECT FROM devices d WHERE d.id = given.id AND ${deviceVisibleSql('$2')}) ORDER BY id`,
    [devices, actorZones],
  );
  if (rows.length === 0) return undefined;
  const detail = `no such device in your zones: ${rows.map(({ id }) => id).join(', ')}`;
  return errorOutcome('schema-invalid', `rule ${rule.id}: ${detail}`, [{ pointer: SCOPE_DEVICES_JSON_POINTER, detail }])
    .error;
}
