import type { IgnoreSensors } from '../../../contracts/operations/gateways.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import type { AuditEvent } from '../../security/audit/audit-entry.ts';
import type { Stores } from '../../stores.ts';
import { loadGatewayDetails } from './list-gateways.ts';
import { findGatewayToChange, gatewayAuditSubject, rejectRevokedGateway } from './stored-gateway.ts';

/** A radio hears ever new ids, such as those of passing cars. Beyond this number, the earliest are forgotten. */
const MAX_IGNORED_SENSORS = 5000;

/** Sets new sensors aside, so that they no longer count as waiting, or undoes that. Returns how many that changed. */
export async function ignoreSensors(
  stores: Stores,
  actor: Actor,
  gateway: string,
  { sensors, ignored }: IgnoreSensors,
): Promise<Outcome<{ readonly changed: number }>> {
  const details = await loadGatewayDetails(stores, actor, gateway);
  if (!details.ok) return details;
  const heard = new Set(details.value.sensors.map(({ sensor }) => sensor));
  const adopted = new Set(details.value.adopted.map(({ sensor }) => sensor));
  return await changeWithAudit(stores.database, actor, 'operator', async (client) => {
    const stored = await findGatewayToChange(client, actor, gateway);
    if (!stored.ok) return stored;
    if (stored.value.revoked) return rejectRevokedGateway(gateway);
    const wrong = ignored ? sensors.find((sensor) => !heard.has(sensor) || adopted.has(sensor)) : undefined;
    if (wrong !== undefined)
      return fieldErrorOutcome('sensors', `must name new sensors, but ${wrong} is adopted or not heard by ${gateway}`);
    const { rows } = await client.query<{ sensor: string }>(
      'SELECT unnest(ignored_sensors) AS sensor FROM gateways WHERE id = $1',
      [gateway],
    );
    const list = new Set(rows.map(({ sensor }) => sensor));
    const changed = [...new Set(sensors)].filter((sensor) => list.has(sensor) !== ignored);
    for (const sensor of changed) {
      if (ignored) list.add(sensor);
      else list.delete(sensor);
    }
    await client.query('UPDATE gateways SET ignored_sensors = $2 WHERE id = $1', [
      gateway,
      [...list].slice(-MAX_IGNORED_SENSORS),
    ]);
    const event: AuditEvent = {
      action: 'gateway.change',
      subject: gatewayAuditSubject(gateway),
      before: { ignored_sensors: ignored ? [] : changed },
      after: { ignored_sensors: ignored ? changed : [] },
    };
    return successResult({ result: { changed: changed.length }, audit: changed.length === 0 ? [] : [event] });
  });
}
