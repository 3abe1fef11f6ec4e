import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import {
  linkedAlertSchema,
  type AcknowledgedByLink,
  type AcknowledgeByLinkRequest,
  type AcknowledgeLinkPreview,
} from '../../../contracts/api/acknowledge-link.ts';
import type { OutageResponse } from '../../../contracts/api/outages.ts';
import { FIRST_GROUPED_CROSSING } from '../../../core/alerts/recurrence.ts';
import { isInAudience, recipientLocationZones } from '../../../core/notifications/routing.ts';
import { successResult } from '../../../core/result.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import type { Actor } from '../../actor.ts';
import { currentAcknowledgementOf, findAnswerable, isInZones } from '../../alerting/alerts/alert-records.ts';
import { answerAlert } from '../../alerting/alerts/answer-alert.ts';
import { findAlert } from '../../alerting/alerts/find-alert.ts';
import { acknowledgeAlert } from '../../alerting/alerts/operate-alerts.ts';
import { authorNameOf } from '../../alerting/alerts/stored-alert.ts';
import { acknowledgeOutage } from '../../alerting/outages/acknowledge-outage.ts';
import { findOutage } from '../../alerting/outages/list-outages.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import { intersectZones, type ZoneScope } from '../../zone-scope.ts';
import { bindToAddress, isBoundTo } from '../address-binding.ts';
import type { ChannelStores } from '../channels/stored-channel.ts';
import { signLinkToken, verifyLinkToken } from '../link-token.ts';
import { resolveChannelLink } from './channel-link.ts';
import { findLinkedTargets } from './find-linked.ts';
import { parseLinkTarget, type LinkTarget } from './link-target.ts';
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

interface LinkHolder {
  /** As the token has it. */
  readonly target: string;
  readonly routeId: string;
  /** Named after the account's username, or the channel. */
  readonly actor: Actor;
  /** The zones of the route's admin. */
  readonly reach: ZoneScope;
  /** The zones that the route selects. */
  readonly routeZones: ZoneScope;
  /** False for an account that has no password and has never signed in. */
  readonly canSignIn: boolean;
  /** When the account got its address, if the link names none. */
  readonly addressChangedAt?: Date | null;
}

/** What a link can still acknowledge, or has acknowledged: nothing that has ended. */
interface ResolvedLink extends Pick<LinkHolder, 'actor' | 'reach' | 'routeZones' | 'canSignIn'> {
  readonly target: LinkTarget;
  readonly alerts: readonly Transition[];
  readonly outages: readonly OutageResponse[];
}

interface LinkAccount extends Pick<Actor, 'role' | 'zones'> {
  readonly handle: string;
  readonly email_hash: Buffer | null;
  readonly email_changed_at: Date | null;
  readonly can_sign_in: boolean;
}

const INVALID_LINK = errorOutcome('not-found', 'this link is no longer valid: sign in to acknowledge the alert');
const ALERT_OVER = errorOutcome('alert-over', 'this alert has already ended');

const actorOf = (handle: string, zones: ZoneScope, from: string | null): Actor => ({
  name: `operator:${handle}`,
  via: 'api',
  from,
  role: 'operator',
  zones,
});

async function resolveLink(
  stores: ChannelStores & Stores,
  token: string,
  from: string | null,
): Promise<Outcome<ResolvedLink>> {
  const personalId = verifyLinkToken(stores.keyRing, PURPOSE, token);
  if (personalId !== undefined) return await resolvePersonalLink(stores, personalId, from);
  const link = await resolveChannelLink(stores, token);
  if (link === undefined) return INVALID_LINK;
  return await resolveTarget(stores, {
    ...link,
    actor: actorOf(link.name, link.zones, from),
    reach: null,
    canSignIn: true,
  });
}

/**
 * A link works only while the account is enabled and has the same address, and the route is enabled, allows such links
 * and still names the account.
 */
async function resolvePersonalLink(stores: Stores, id: string, from: string | null): Promise<Outcome<ResolvedLink>> {
  const [target = '', routeId, accountId, binding] = id.split(SEPARATOR);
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
  const addressChangedAt = binding === undefined ? account.email_changed_at : null;
  const holder = { target, routeId, actor, canSignIn: account.can_sign_in, addressChangedAt };
  return await resolveTarget(stores, { ...holder, reach: stored.reach, routeZones: stored.route.zones ?? null });
}

async function resolveTarget(stores: Stores, holder: LinkHolder): Promise<Outcome<ResolvedLink>> {
  const { actor, reach } = holder;
  const target = parseLinkTarget(holder.target);
  const linked = await findLinkedTargets(stores, target, holder.routeId);
  if (linked.length === 0) return INVALID_LINK;
  const idsOf = (wanted: LinkTarget['kind']) => linked.flatMap(({ kind, id }) => (kind === wanted ? [id] : []));
  const open = await findAnswerable(stores, idsOf('alert'));
  // A zone admin's route also delivers earthquakes that only warn the zone, which that admin may not acknowledge.
  const alerts = open.filter((alert) => isInZones(alert, reach) && isInZones(alert, actor.zones));
  const found = await Promise.all(idsOf('outage').map((id) => findOutage(stores, withinReach(holder), id)));
  const isHidden = alerts.length < open.length || found.some(({ ok }) => !ok);
  if (isHidden && target.kind !== 'summary') return INVALID_LINK;
  const outages = found.flatMap((outage) => (outage.ok && outage.value.state !== 'ended' ? [outage.value] : []));
  const link = { ...holder, target, alerts, outages };
  return (await hasNewAddress(stores, holder, idsOf('alert'), link)) ? INVALID_LINK : successResult(link);
}

/** An outage's link covers only the devices that its message was about: other sites may have phones of their own. */
const withinReach = ({ actor, reach, routeZones }: Pick<LinkHolder, 'actor' | 'reach' | 'routeZones'>): Actor => ({
  ...actor,
  zones: recipientLocationZones(intersectZones(actor.zones, reach), routeZones),
});

/** Links of 0.3.0 name no address. They are known to have gone to the current one only if it is older than the alert. */
async function hasNewAddress(
  { database }: Stores,
  { addressChangedAt }: LinkHolder,
  alertIds: readonly string[],
  { alerts, outages }: ResolvedLink,
): Promise<boolean> {
  const startsMs = [
    ...alerts.map((each) => each.decided_us / 1000),
    ...outages.map((each) => Date.parse(each.began_at)),
  ];
  if (!addressChangedAt || startsMs.length === 0) return false;
  const { rows } = await database.query<{ raised_at: Date | null }>(
    'SELECT min(raised_at) AS raised_at FROM alerts WHERE id = ANY($1)',
    [alertIds],
  );
  return addressChangedAt.getTime() > (rows[0]?.raised_at?.getTime() ?? Math.min(...startsMs));
}

/** Leaves out what is acknowledged: a second recipient must not silently replace the first one's acknowledgement. */
const unacknowledgedOf = (link: ResolvedLink): ResolvedLink => ({
  ...link,
  alerts: link.alerts.filter((alert) => currentAcknowledgementOf(alert) === undefined),
  outages: link.outages.filter(({ acknowledged }) => acknowledged === null),
});

/** Describes what the link would acknowledge, or else who has acknowledged it. Undefined if all of it has ended. */
function describeLink(link: ResolvedLink): Omit<AcknowledgeLinkPreview, 'device'> | undefined {
  const open = unacknowledgedOf(link);
  const isOpen = open.alerts.length + open.outages.length > 0;
  const { alerts, outages } = isOpen ? open : link;
  const [alert] = alerts;
  if (alert === undefined && outages.length === 0) return undefined;
  const devices = outages.reduce((sum, { counts }) => sum + counts.offline + counts.not_due, 0);
  const isRecurrence = link.target.kind === 'alert' && (alert?.crossing ?? 1) >= FIRST_GROUPED_CROSSING;
  return {
    headline: alert?.headline ?? 'Devices are silent',
    acknowledged_by: (alert ? currentAcknowledgementOf(alert)?.by : outages[0]?.acknowledged?.by) ?? null,
    ...(link.target.kind !== 'alert' && { group: { alerts: alerts.length, outages: outages.length, devices } }),
    ...(isRecurrence && { crossings: alert?.crossing }),
  };
}

/** Shows the alert of a link, also after it has ended, or the newest crossing of its recurrence. Changes nothing. */
export async function showLinkedAlert(
  stores: ChannelStores & Stores,
  token: string,
): Promise<Outcome<AcknowledgeLinkPreview>> {
  const link = await resolveLink(stores, token, null);
  if (!link.ok) return link;
  const { target, actor, alerts, canSignIn } = link.value;
  const described = describeLink(link.value);
  if (target.kind !== 'alert')
    return described ? successResult({ ...described, device: null, can_sign_in: canSignIn }) : ALERT_OVER;
  const found = await findAlert(stores, actor, alerts[0]?.alert_id ?? target.id);
  if (!found.ok) return INVALID_LINK;
  const { headline, device, acknowledged } = found.value;
  return successResult({
    acknowledged_by: acknowledged?.by ?? null,
    ...described,
    headline,
    device: device?.name ?? null,
    alert: linkedAlertSchema.parse(found.value),
    can_sign_in: canSignIn,
  });
}

/** Names what a link would acknowledge. Changes nothing. */
export async function previewAcknowledgeLink(
  stores: ChannelStores & Stores,
  token: string,
): Promise<Outcome<AcknowledgeLinkPreview>> {
  const link = await resolveLink(stores, token, null);
  if (!link.ok) return link;
  const described = describeLink(link.value);
  if (described === undefined) return ALERT_OVER;
  const [alert] = link.value.alerts;
  const { rows } = await stores.database.query<{ name: string }>(
    'SELECT coalesce(name, id) AS name FROM devices WHERE id = $1',
    [described.group || alert?.rule_kind === 'quorum' ? null : alert?.subject],
  );
  return successResult({ ...described, device: rows[0]?.name ?? null });
}

/**
 * Acknowledges what a message was about as its recipient, without a session and whatever their role.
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
  const before = describeLink(link.value);
  if (before === undefined) return ALERT_OVER;
  if (before.acknowledged_by !== null)
    return successResult({ ...before, acknowledged_by: before.acknowledged_by, already: true });
  const done = describeLink(await acknowledgeAll(stores, unacknowledgedOf(link.value), note));
  return done
    ? successResult({ ...done, acknowledged_by: authorNameOf(link.value.actor), already: false })
    : ALERT_OVER;
}

/** Returns the link without what has ended meanwhile. */
async function acknowledgeAll(stores: Stores, link: ResolvedLink, note: string | undefined): Promise<ResolvedLink> {
  const { actor } = link;
  // `acknowledgeAlert` reads every record, so it only takes the few alerts that have changed since they were read.
  const acknowledge = async (alert: Transition): Promise<boolean> =>
    (await answerAlert(stores, actor, alert, { kind: 'updated', note })) !== undefined ||
    (await acknowledgeAlert(stores, actor, alert.alert_id, { note })).ok;
  const alerts = await Promise.all(link.alerts.map(acknowledge));
  const outages: OutageResponse[] = [];
  for (const outage of link.outages)
    if ((await acknowledgeOutage(stores, withinReach(link), outage.id, { note })).ok) outages.push(outage);
  return { ...link, alerts: link.alerts.filter((_, index) => alerts[index]), outages };
}
