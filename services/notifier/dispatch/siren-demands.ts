import { isSirenChannel } from '../../../contracts/operations/siren-channels.ts';
import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import type { StoredRoute } from '../../../control/notifications/routes/stored-route.ts';
import { intersectZones } from '../../../control/zone-scope.ts';
import { isFalseAlarmCause } from '../../../core/alerts/false-alarm.ts';
import { carriesWarning, earthquakeOfTracked, inZones } from '../../../core/notifications/alert-warning.ts';
import { recipientLocationZones } from '../../../core/notifications/routing.ts';
import { startsSiren, type SirenAlert } from '../../../core/notifications/siren-state.ts';
import type { TrackedAlert } from '../../../core/notifications/tracked-alert.ts';
import { assess } from '../../../core/place-warning/assess.ts';
import { decide, isOngoing, NOT_TOLD } from '../../../core/place-warning/decide.ts';
import type { RoutingDirectory } from '../directory/directory.ts';
import type { NotifierRegistryCache } from '../directory/registry-cache.ts';
import type { NotificationLogCache } from './notification-log-cache.ts';
import { ROUTE_DELIVERIES_PARTITION } from './routing-config-provider.ts';
import { intensityOf, selectRecipientZones } from '../send/earthquake-details.ts';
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
  const routeOf = async (channel: StoredChannel, route: StoredRoute) => {
    const alerts = route.disabled ? [] : [...(started.get(`${channel.id}|${route.id}`) ?? [])];
    const sounding = await Promise.all(alerts.map((alert) => toSirenAlert(registry, alert, channel, route, nowMs)));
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
 * Alerts by `<channel>|<route>`: the active ones, and ended earthquakes, whose waves keep travelling. An alert that was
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
      if (alert.end === null || (carriesWarning(alert) && !isFalseAlarmCause(causes.get(alert.id)?.text ?? null)))
        live.set(own.id, alert);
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

/** Undefined once the warning at the siren has ended. */
async function toSirenAlert(
  registry: NotifierRegistryCache,
  alert: TrackedAlert,
  channel: StoredChannel,
  { route, reach }: StoredRoute,
  nowMs: number,
): Promise<SirenAlert | undefined> {
  const { id, latest } = alert;
  const { status, severity, evidence } = latest;
  if (!carriesWarning(alert)) return { id, status, severity, isEarthquake: false, isDrill: false };
  const own = recipientLocationZones(intersectZones(reach, channel.zones), route.zones ?? reach);
  const zones = selectRecipientZones(latest, own, Infinity);
  const shapes = await registry.readZoneShapes(zones);
  const exposure = assess(earthquakeOfTracked(alert), inZones(zones.map((zone) => shapes.get(zone)?.outline)));
  const warning = decide(exposure, NOT_TOLD, 'routed', nowMs);
  if (!isOngoing(warning)) return undefined;
  return {
    id,
    status,
    severity,
    isEarthquake: true,
    isDrill: warning.purpose === 'drill',
    magnitude: evidence.shaking?.magnitude,
    intensity: intensityOf(exposure),
    arrivalMs: warning.deadlineMs,
    endsMs: warning.endsMs,
    warning,
  };
}
