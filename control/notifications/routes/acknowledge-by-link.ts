import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import {
  linkedAlertSchema,
  type AcknowledgedByLink,
  type AcknowledgeByLinkRequest,
  type AcknowledgeLinkPreview,
} from '../../../contracts/api/acknowledge-link.ts';
import { isInAudience } from '../../../core/notifications/routing.ts';
import { successResult } from '../../../core/result.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import type { Actor } from '../../actor.ts';
import { findAlert } from '../../alerting/alerts/find-alert.ts';
import { listActiveAlerts, acknowledgeAlert } from '../../alerting/alerts/operate-alerts.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import type { ZoneScope } from '../../zone-scope.ts';
import { bindToAddress, isBoundTo } from '../address-binding.ts';
import type { ChannelStores } from '../channels/stored-channel.ts';
import { signLinkToken, verifyLinkToken } from '../link-token.ts';
import { resolveChannelLink } from './channel-link.ts';
import { loadRoutes } from './stored-route.ts';

const PURPOSE = 'acknowledge-alert';
/** Cannot occur in the id of an alert, a route or an account. */
const SEPARATOR = '~';

export function createAcknowledgeToken(
  keyRing: KeyRing,
  alert: string,
  route: string,
  account: string,
  email: string | null,
): string {
  return signLinkToken(keyRing, PURPOSE, [alert, route, account, ...bindToAddress(keyRing, email)].join(SEPARATOR));
}

interface ResolvedLink {
  readonly alertId: string;
  /** The account's username, or the channel's name. */
  readonly handle: string;
  readonly actor: Actor;
  /** False for an account that has no password and has never signed in. */
  readonly canSignIn: boolean;
  /** Undefined if the alert has ended. */
  readonly active: Transition | undefined;
}

interface LinkAccount extends Pick<Actor, 'role' | 'zones'> {
  readonly handle: string;
  readonly email_hash: Buffer | null;
  readonly email_changed_at: Date | null;
  readonly can_sign_in: boolean;
}

const INVALID_LINK = errorOutcome('not-found', 'this link is no longer valid: sign in to acknowledge the alert');

const actorOf = (handle: string, zones: ZoneScope, from: string | null): Actor => ({
  name: `operator:${handle}`,
  via: 'api',
  from,
  role: 'operator',
  zones,
});

const findActiveAlert = async (stores: Stores, actor: Actor, alertId: string): Promise<Transition | undefined> =>
  (await listActiveAlerts(stores, { ...actor, zones: null })).find(({ alert_id: id }) => id === alertId);

async function resolveLink(
  stores: ChannelStores & Stores,
  token: string,
  from: string | null,
): Promise<Outcome<ResolvedLink>> {
  const personalId = verifyLinkToken(stores.keyRing, PURPOSE, token);
  if (personalId !== undefined) return await resolvePersonalLink(stores, personalId, from);
  const link = await resolveChannelLink(stores, token);
  if (link === undefined) return INVALID_LINK;
  const { alertId, name, zones } = link;
  const actor = actorOf(name, zones, from);
  const active = await findActiveAlert(stores, actor, alertId);
  if (active !== undefined && !isInZones(active, zones)) return INVALID_LINK;
  return successResult({ alertId, handle: name, actor, canSignIn: true, active });
}

/**
 * A link works only while the account is enabled and has the same address, and the route is enabled, allows such links
 * and still names the account.
 */
async function resolvePersonalLink(stores: Stores, id: string, from: string | null): Promise<Outcome<ResolvedLink>> {
  const [alertId = '', routeId, accountId, binding] = id.split(SEPARATOR);
  if (routeId === undefined) return INVALID_LINK;
  const [stored] = await loadRoutes(stores.database, { id: routeId });
  const { rows } = await stores.database.query<LinkAccount>(
    `SELECT handle, role, zones, email_hash, email_changed_at, password_hash IS NOT NULL OR last_seen_at IS NOT NULL AS can_sign_in
     FROM accounts WHERE id = $1 AND NOT disabled`,
    [accountId],
  );
  const [account] = rows;
  if (account === undefined || stored?.route.acknowledge_by_link !== true || stored.disabled) return INVALID_LINK;
  if (binding !== undefined && !isBoundTo(binding, account.email_hash)) return INVALID_LINK;
  if (![stored.route, ...stored.route.escalation].some(({ to }) => isInAudience(to, account))) return INVALID_LINK;
  const actor = actorOf(account.handle, account.zones, from);
  const alert = await findActiveAlert(stores, actor, alertId);
  // A zone admin's route also delivers earthquakes that only warn the zone, which that admin may not acknowledge.
  if (alert !== undefined && !(isInZones(alert, stored.reach) && isInZones(alert, account.zones))) return INVALID_LINK;
  if (alert !== undefined && binding === undefined && (await hasNewAddress(stores, account, alert)))
    return INVALID_LINK;
  return successResult({ alertId, handle: account.handle, actor, canSignIn: account.can_sign_in, active: alert });
}

/** Links of 0.3.0 name no address. They are known to have gone to the current one only if it is older than the alert. */
async function hasNewAddress({ database }: Stores, account: LinkAccount, alert: Transition): Promise<boolean> {
  if (account.email_changed_at === null) return false;
  const { rows } = await database.query<{ raised_at: Date }>('SELECT raised_at FROM alerts WHERE id = $1', [
    alert.alert_id,
  ]);
  return account.email_changed_at.getTime() > (rows[0]?.raised_at.getTime() ?? alert.decided_us / 1000);
}

const isInZones = (alert: Transition, zones: ZoneScope): boolean =>
  zones === null || alert.zones.some((zone) => zones.includes(zone));

const currentAcknowledger = (alert: Transition): string | undefined =>
  (alert.acknowledged_until_us ?? Infinity) > Date.now() * 1000 ? alert.acknowledged_by : undefined;

/** Shows the alert of a link, also after it has ended. Changes nothing. */
export async function showLinkedAlert(
  stores: ChannelStores & Stores,
  token: string,
): Promise<Outcome<AcknowledgeLinkPreview>> {
  const link = await resolveLink(stores, token, null);
  if (!link.ok) return link;
  const found = await findAlert(stores, link.value.actor, link.value.alertId);
  if (!found.ok) return INVALID_LINK;
  const { headline, device, acknowledged } = found.value;
  return successResult({
    headline,
    device: device?.name ?? null,
    acknowledged_by: acknowledged?.by ?? null,
    alert: linkedAlertSchema.parse(found.value),
    can_sign_in: link.value.canSignIn,
  });
}

/** Names the alert that a link would acknowledge. Changes nothing. */
export async function previewAcknowledgeLink(
  stores: ChannelStores & Stores,
  token: string,
): Promise<Outcome<AcknowledgeLinkPreview>> {
  const link = await resolveLink(stores, token, null);
  if (!link.ok) return link;
  const { active } = link.value;
  if (active === undefined) return errorOutcome('alert-over', 'this alert has already ended');
  const { rows } = await stores.database.query<{ name: string }>(
    'SELECT coalesce(name, id) AS name FROM devices WHERE id = $1',
    [active.rule_kind === 'quorum' ? null : active.subject],
  );
  return successResult({
    headline: active.headline,
    device: rows[0]?.name ?? null,
    acknowledged_by: currentAcknowledger(active) ?? null,
  });
}

/**
 * Acknowledges one alert as the recipient of a message, without a session and whatever their role.
 *
 * @param from the client's IP address
 */
export async function acknowledgeByLink(
  stores: ChannelStores & Stores,
  { token, note }: AcknowledgeByLinkRequest,
  from: string | null,
): Promise<Outcome<AcknowledgedByLink>> {
  const link = await resolveLink(stores, token, from);
  if (!link.ok) return link;
  const { alertId, handle, actor, active } = link.value;
  // A second recipient must not silently replace the first one's acknowledgement.
  const earlier = active && currentAcknowledger(active);
  if (active !== undefined && earlier !== undefined) {
    return successResult({ headline: active.headline, acknowledged_by: earlier, already: true });
  }
  const done = await acknowledgeAlert(stores, actor, alertId, { note });
  return done.ok ? successResult({ headline: done.value.headline, acknowledged_by: handle, already: false }) : done;
}
