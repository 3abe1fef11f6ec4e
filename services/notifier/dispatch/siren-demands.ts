import { isSirenChannel } from '../../../contracts/operations/siren-channels.ts';
import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import type { StoredRoute } from '../../../control/notifications/routes/stored-route.ts';
import { intersectZones } from '../../../control/zone-scope.ts';
import { isFalseAlarmCause } from '../../../core/alerts/false-alarm.ts';
import { policyOf } from '../../../core/notifications/choose-policy.ts';
import { recipientLocationZones } from '../../../core/notifications/routing.ts';
import { startsSiren, type SirenAlert } from '../../../core/notifications/siren-state.ts';
import type { TrackedAlert } from '../../../core/notifications/tracked-alert.ts';
import type { RoutingDirectory } from '../directory/directory.ts';
import type { NotifierRegistryCache } from '../directory/registry-cache.ts';
import type { NotificationLogCache } from './notification-log-cache.ts';
import { ROUTE_DELIVERIES_PARTITION } from './routing-config-provider.ts';
import type { SirenDemand } from '../sirens/siren-output.ts';

interface Sources {
  readonly directory: RoutingDirectory;
  readonly registry: NotifierRegistryCache;
}

/**
 * Derives the sirens' alerts from the notification log, so that every coordinator arrives at the same state. The log is
 * read synchronously; only zone shapes are awaited.
 */
export async function findSirenDemands(
  { directory, registry }: Sources,
  logs: NotificationLogCache,
  nowMs: number,
): Promise<readonly SirenDemand[]> {
  const channels = [...directory.channels.values()].filter(
    ({ disabled, configuration }) => !disabled && isSirenChannel(configuration),
  );
  if (channels.length === 0) return [];
  const started = findStartedAlerts(directory, logs, new Set(channels.map(({ id }) => id)), nowMs);
  const active = [...logs.series].flatMap(({ alerts }) => alerts.filter(({ end }) => end === null));
  const routeOf = async (channel: StoredChannel, route: StoredRoute) => {
    const alerts = route.disabled ? [] : [...(started.get(`${channel.id}|${route.id}`) ?? [])];
    const sounding = await Promise.all(
      alerts.map((alert) => toSirenAlert(registry, alert, channel, route, nowMs, active)),
    );
    return { id: route.id, name: route.route.name, alerts: sounding.flatMap((alert) => alert ?? []) };
  };
  return await Promise.all(
    channels.map(async (channel) => {
      const routes = [...directory.routes.values()].filter(({ route }) =>
        [route, ...route.escalation].some((step) => step.channels?.includes(channel.id)),
      );
      return { channel, routes: await Promise.all(routes.map((route) => routeOf(channel, route))) };
    }),
  );
}

/**
 * Alerts by `<channel>|<route>`: the active ones, and ended ones that have an aftermath. An alert that was
 * handed over has started the siren for its successor.
 */
function findStartedAlerts(
  { causes }: RoutingDirectory,
  logs: NotificationLogCache,
  channels: ReadonlySet<string>,
  nowMs: number,
): ReadonlyMap<string, ReadonlySet<TrackedAlert>> {
  const started = new Map<string, Set<TrackedAlert>>();
  for (const { alerts, partitions } of logs.series) {
    const live = new Map<string, TrackedAlert>();
    for (const own of alerts) {
      const alert = logs.handovers.successorOf(own) ?? own;
      // An alert that has ended cannot be cancelled, so only its cause can stop a siren.
      const lingers = (): boolean =>
        policyOf(alert).aftermathEndsMs(alert) !== undefined && !isFalseAlarmCause(causes.get(alert.id)?.text ?? null);
      if (alert.end === null || lingers()) live.set(own.id, alert);
    }
    if (live.size === 0) continue;
    for (const delivery of partitions.get(ROUTE_DELIVERIES_PARTITION)?.deliveries.values() ?? []) {
      const alert = live.get(delivery.alert);
      if (alert === undefined || !channels.has(delivery.channel) || !startsSiren(delivery, nowMs)) continue;
      const key = `${delivery.channel}|${delivery.route}`;
      started.set(key, (started.get(key) ?? new Set()).add(alert));
    }
  }
  return started;
}

/** Undefined once the alert no longer sounds at this siren. */
async function toSirenAlert(
  registry: NotifierRegistryCache,
  alert: TrackedAlert,
  channel: StoredChannel,
  { route, reach }: StoredRoute,
  nowMs: number,
  active: readonly TrackedAlert[],
): Promise<SirenAlert | undefined> {
  const policy = policyOf(alert);
  const own = recipientLocationZones(intersectZones(reach, channel.zones), route.zones ?? reach);
  const zones = policy.selectSirenZones(alert, own);
  const shapes = await registry.readZoneShapes(zones);
  const outlines = zones.map((zone) => shapes.get(zone)?.outline);
  return policy.toSirenAlert(alert, outlines, nowMs, active);
}
