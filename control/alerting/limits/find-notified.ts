/** Dry-runs a limit's alert about one device through the notifier's route matching and recipient resolution. */
import type { Pool } from 'pg';
import type { Notified, NotifiedChannel } from '../../../contracts/api/metric-alerting.ts';
import { leastSeriousStatus, type CapStatus } from '../../../core/alerts/alert.ts';
import { WEEK_MIN } from '../../../core/detection/rules/active-hours.ts';
import type { ScopedDevice } from '../../../core/detection/rules/exceptions.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import type { RoutingWithAddresses } from '../../../core/health/delivery.ts';
import { openMinutes } from '../../../core/health/week-minutes.ts';
import {
  overlapsZones,
  passesRouteFilters,
  routedKindOf,
  type RoutedAlert,
} from '../../../core/notifications/route-match.ts';
import {
  accountIdOfRecipient,
  findFallbackChains,
  type ChannelRecipient,
  type FallbackChain,
} from '../../../core/notifications/routing.ts';
import { hasRole, type Actor } from '../../actor.ts';
import { loadRoutingRows, toNotificationRoutingState } from '../../system/health/read-routing.ts';

export async function findNotified(database: Pool, actor: Actor, rule: Rule, target: ScopedDevice): Promise<Notified> {
  const rows = await loadRoutingRows(database);
  const routing = toNotificationRoutingState(rows);
  const alert = await alertOf(database, rule, target);
  const describe = (hops: readonly ChannelRecipient[]): NotifiedChannel[] =>
    rows.channels.flatMap(({ id, name, kind, zones, failing_since: failingSince }) => {
      const own = hops.filter(({ channel }) => channel.id === id);
      if (own.length === 0) return [];
      // A channel is often named after its address or topic.
      const maySeeName = hasRole(actor, 'operator') && (zones === null || overlapsZones(actor.zones, zones));
      return {
        name: maySeeName ? name : null,
        kind: kind === 'email' || kind === 'push' ? kind : 'webhook',
        people: own.filter(({ recipient }) => accountIdOfRecipient(recipient) !== undefined).length,
        failing: failingSince !== null,
      };
    });
  const channels = routing.routes
    .filter(({ disabled, route, reach }) => !disabled && passesRouteFilters(route, reach, alert))
    .flatMap((entry) => {
      const { route } = entry;
      const { schedule, summary_at: summaryAt } = route;
      const first = { to: route.to, channels: route.channels, after_s: undefined };
      const steps = [first, ...(summaryAt === undefined ? route.escalation : [])];
      return steps.flatMap(({ to, channels: ids = route.channels, after_s: afterS }) => {
        const chains = findFallbackChains(routing, entry, { to, channels: ids }, alert);
        const used = describe(chains.flatMap((chain) => chooseHop(routing, chain) ?? []));
        return used.map((channel) => ({ ...channel, schedule, summary_at: summaryAt, after_s: afterS }));
      });
    });
  return { channels, uncovered_minutes: countUncoveredMinutes(channels) };
}

async function alertOf(database: Pool, rule: Rule, { device, zones, tags }: ScopedDevice): Promise<RoutedAlert> {
  const { rows } = await database.query<{ status: CapStatus }>('SELECT status FROM devices WHERE id = $1', [device]);
  const status = leastSeriousStatus(rule.status, rows[0]?.status ?? rule.status);
  return { rule: rule.id, rule_kind: routedKindOf(rule.kind, rule), severity: rule.severity, status, zones, tags };
}

/** The first channel that has the recipient's address, preferably one that works. */
function chooseHop(routing: RoutingWithAddresses, chain: FallbackChain): ChannelRecipient | undefined {
  const addressed = chain.filter((hop) => {
    const account = accountIdOfRecipient(hop.recipient);
    return account === undefined || routing.hasAddress(hop, account);
  });
  return addressed.find(({ channel }) => !channel.isFailing) ?? addressed[0];
}

function countUncoveredMinutes(channels: readonly NotifiedChannel[]): number {
  const nowMs = Date.now();
  const covered = channels
    .filter((channel) => !channel.failing && channel.summary_at === undefined && channel.after_s === undefined)
    .reduce((minutes, { schedule }) => minutes | openMinutes(schedule, nowMs), 0n);
  return WEEK_MIN - covered.toString(2).replaceAll('0', '').length;
}
