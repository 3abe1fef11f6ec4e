import type { PoolClient } from 'pg';
import type { IgnoreSensors } from '../../../contracts/operations/gateways.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import type { AuditEvent } from '../../security/audit/audit-entry.ts';
import type { Stores } from '../../stores.ts';
import { loadGatewayDetails } from './list-gateways.ts';
import {
  findGatewayToChange,
  gatewayAuditSubject,
  rejectRevokedGateway,
  type StoredAdoption,
} from './stored-gateway.ts';

/** A radio hears ever new ids, such as those of passing cars. Beyond this number, the earliest are forgotten. */
const MAX_IGNORED_SENSORS = 5000;

/** SQL condition: the gateway `o` is the gateway `g`, or a revoked one that `g` may replace. Their ignored sensors count for `g`. */
export const SHARES_IGNORED_SQL = '(o.id = g.id OR o.revoked_at IS NOT NULL AND o.created_at < g.created_at)';

/** Also lists its origin, because a sensor that has kept an id of release 0.7.0 gets another once it is not adopted. */
export async function ignoreReplacedSensor(
  client: PoolClient,
  { gateway, sensor, origin }: StoredAdoption,
): Promise<void> {
  await client.query('UPDATE gateways SET ignored_sensors = ignored_sensors || $2::text[] WHERE id = $1', [
    gateway,
    origin === null ? [sensor] : [sensor, origin],
  ]);
}

/** Sets new sensors aside, so that they no longer count as waiting, or undoes that. Returns how many that changed. */
export async function ignoreSensors(
  stores: Stores,
  actor: Actor,
  gateway: string,
  { sensors, ignored }: IgnoreSensors,
): Promise<Outcome<{ readonly changed: number }>> {
  const details = await loadGatewayDetails(stores, actor, gateway);
  if (!details.ok) return details;
  const heard = new Map(details.value.sensors.map(({ sensor, origin }) => [sensor, origin]));
  const adopted = new Set(details.value.adopted.map(({ sensor }) => sensor));
  return await changeWithAudit(stores.database, actor, 'operator', async (client) => {
    const stored = await findGatewayToChange(client, actor, gateway);
    if (!stored.ok) return stored;
    if (stored.value.revoked) return rejectRevokedGateway(gateway);
    const wrong = ignored ? sensors.find((sensor) => !heard.has(sensor) || adopted.has(sensor)) : undefined;
    if (wrong !== undefined)
      return fieldErrorOutcome('sensors', `must name new sensors, but ${wrong} is adopted or not heard by ${gateway}`);
    const { rows } = await client.query<{ id: string; names: string[] }>(
      `SELECT o.id, o.ignored_sensors AS names FROM gateways g JOIN gateways o ON ${SHARES_IGNORED_SQL} WHERE g.id = $1`,
      [gateway],
    );
    const namesOf = (sensor: string): string[] => [sensor, heard.get(sensor) ?? sensor];
    const listed = new Set(rows.flatMap(({ names }) => names));
    const changed = [...new Set(sensors)].filter(
      (sensor) => namesOf(sensor).some((name) => listed.has(name)) !== ignored,
    );
    const removed = new Set(ignored ? [] : changed.flatMap(namesOf));
    for (const { id, names } of rows) {
      const list = [...names.filter((name) => !removed.has(name)), ...(ignored && id === gateway ? changed : [])];
      await client.query('UPDATE gateways SET ignored_sensors = $2 WHERE id = $1', [
        id,
        list.slice(-MAX_IGNORED_SENSORS),
      ]);
    }
    const event: AuditEvent = {
      action: 'gateway.change',
      subject: gatewayAuditSubject(gateway),
      before: { ignored_sensors: ignored ? [] : changed },
      after: { ignored_sensors: ignored ? changed : [] },
    };
    return successResult({ result: { changed: changed.length }, audit: changed.length === 0 ? [] : [event] });
  });
}
