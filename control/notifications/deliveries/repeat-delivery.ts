import type { Delivery } from '../../../contracts/api/notifications.ts';
import { accept } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { rejectWith, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { findDelivery } from './list-deliveries.ts';
import { spansOtherZones } from '../../alerting/alerts/spans-other-zones.ts';
import { findStoredAlert } from '../../alerting/alerts/stored-alert.ts';
import { zonesOfRoute } from '../routes/route-scope.ts';
import { loadRoutes } from '../routes/stored-route.ts';
import { coversZones } from '../../zone-scope.ts';

/** Resends a delivered, failed or skipped notification. The id is unchanged, so receivers can deduplicate it. */
export async function resendDelivery(stores: DatabaseStore, actor: Actor, id: string): Promise<Outcome<null>> {
  const found = await findDelivery(stores, actor, id);
  if (!found.ok) return found;
  if (await reachesOtherZones(stores, actor, found.value)) {
    return rejectWith('forbidden', 'this message also reaches other zones: ask an operator who has all of them');
  }
  return await changeWithAudit(stores.database, actor, 'operator', async (client) => {
    const { rowCount } = await client.query(
      `UPDATE deliveries SET state = 'waiting', reason = NULL, wanted_at = now(), due_at = now(), queued_at = NULL, done_at = NULL, repeated_at = now()
       WHERE id = $1 AND state <> 'waiting'`,
      [id],
    );
    if (rowCount === 0) return rejectWith('delivery-waits', 'the message is already queued');
    return accept({
      result: null,
      audit: [
        {
          action: 'delivery.repeat',
          subject: `delivery:${id}`,
          before: { state: found.value.state },
          after: { state: 'waiting' },
        },
      ],
    });
  });
}

/** True if a shared route sent a multi-zone alert to a channel's fixed destination, such as a regional siren. */
async function reachesOtherZones({ database }: DatabaseStore, actor: Actor, delivery: Delivery): Promise<boolean> {
  if (actor.zones === null || delivery.alert === null || delivery.recipient !== null) return false;
  const [route] = await loadRoutes(database, { id: delivery.route ?? '' });
  if (route !== undefined && coversZones(actor.zones, zonesOfRoute(route))) return false;
  const alert = await findStoredAlert(database, actor, delivery.alert.id);
  return alert === undefined || (await spansOtherZones(database, actor, alert));
}
