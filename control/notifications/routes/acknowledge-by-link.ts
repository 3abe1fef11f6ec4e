import type { AcknowledgedByLink, AcknowledgeByLinkRequest } from '../../../contracts/api/acknowledge-link.ts';
import { isInAudience } from '../../../core/notifications/routing.ts';
import { successResult } from '../../../core/result.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import type { Actor } from '../../actor.ts';
import { listActiveAlerts, acknowledgeAlert } from '../../alerting/alerts/operate-alerts.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import type { ChannelStores } from '../channels/stored-channel.ts';
import { signLinkToken, verifyLinkToken } from '../link-token.ts';
import { loadRoutes } from './stored-route.ts';

const PURPOSE = 'acknowledge-alert';
/** Cannot occur in the id of an alert, a route or an account. */
const SEPARATOR = '~';

export function createAcknowledgeToken(keyRing: KeyRing, alert: string, route: string, account: string): string {
  return signLinkToken(keyRing, PURPOSE, [alert, route, account].join(SEPARATOR));
}

/**
 * Acknowledges one alert as the recipient of an email, without a session and whatever their role. The link works only
 * while the account is enabled, and the route is enabled, allows such links and still names the account.
 *
 * @param from the client's IP address
 */
export async function acknowledgeByLink(
  stores: ChannelStores & Stores,
  { token, note }: AcknowledgeByLinkRequest,
  from: string | null,
): Promise<Outcome<AcknowledgedByLink>> {
  const invalid = errorOutcome('not-found', 'this link is no longer valid: sign in to acknowledge the alert');
  const [alertId = '', routeId, accountId] = verifyLinkToken(stores.keyRing, PURPOSE, token)?.split(SEPARATOR) ?? [];
  if (routeId === undefined) return invalid;
  const [stored] = await loadRoutes(stores.database, { id: routeId });
  const { rows } = await stores.database.query<Pick<Actor, 'role' | 'zones'> & { handle: string }>(
    'SELECT handle, role, zones FROM accounts WHERE id = $1 AND NOT disabled',
    [accountId],
  );
  const [account] = rows;
  if (account === undefined || stored?.route.acknowledge_by_link !== true || stored.disabled) return invalid;
  if (![stored.route, ...stored.route.escalation].some(({ to }) => isInAudience(to, account))) return invalid;
  const actor: Actor = { name: `operator:${account.handle}`, via: 'api', from, role: 'operator', zones: account.zones };
  // A second recipient must not silently replace the first one's acknowledgement.
  const active = (await listActiveAlerts(stores, actor)).find(({ alert_id: id }) => id === alertId);
  if (active?.acknowledged_by !== undefined && (active.acknowledged_until_us ?? Infinity) > Date.now() * 1000) {
    return successResult({ headline: active.headline, acknowledged_by: active.acknowledged_by, already: true });
  }
  const done = await acknowledgeAlert(stores, actor, alertId, { note });
  return done.ok
    ? successResult({ headline: done.value.headline, acknowledged_by: account.handle, already: false })
    : done;
}
