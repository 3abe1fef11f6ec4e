/** Runs alerts through the notifier's real routing and planner, in virtual time. Nobody acknowledges them. */
import type { DeviceRecord } from '../../../contracts/redis/registry.ts';
import { coversZones } from '../../../control/zone-scope.ts';
import type { Evidence } from '../../../core/alerts/alert.ts';
import type { ReplayTransition } from '../../../core/detection/engine/detection-replay.ts';
import { ZoneOutline } from '../../../core/geo/zone-outline.ts';
import { applySendResult, markDeliveryInFlight, type Delivery } from '../../../core/notifications/delivery.ts';
import type { NotificationLog } from '../../../core/notifications/notification-log.ts';
import { reconcileNotifications } from '../../../core/notifications/reconcile.ts';
import { accountIdOfRecipient, type RoutingConfig } from '../../../core/notifications/routing.ts';
import { applyAlertChange, type AlertChange, type TrackedAlert } from '../../../core/notifications/tracked-alert.ts';
import { MIN_WARNING_INTENSITY } from '../../../core/seismology/intensity.ts';
import { maxIntensityInArea } from '../../../core/seismology/shaking.ts';
import { UncommittedChanges } from '../../../services/notifier/dispatch/changes.ts';
import {
  ROUTE_DELIVERIES_PARTITION,
  RoutingConfigProvider,
  type RoutingSources,
} from '../../../services/notifier/dispatch/routing-config-provider.ts';
import { toAlertTransition } from '../../../services/worker/detect/shard-detector.ts';
import { NOW_MS, ZONES, type Installation } from './installation.ts';
import { toFleetDevice } from './simulated-fleet.ts';

/** Long enough for the daily summary, and too short for a mute to end or a schedule to open. */
const END_MS = NOW_MS + 5.5 * 3_600_000;
const OUTLINES = [...ZONES].map(([zone, area]) => [zone, new ZoneOutline(area)] as const);

export interface NotifiedAlert {
  readonly alert: TrackedAlert;
  readonly delivered: readonly Delivery[];
}

export function notify(installation: Installation, transitions: readonly ReplayTransition[]): NotifiedAlert[] {
  const routing = toRouting(installation);
  const alerts = new Map<string, TrackedAlert>();
  for (const each of transitions) {
    const { kind } = each.transition;
    if ((kind !== 'raised' && kind !== 'updated') || (each.of === 'device' && each.rule.emits === 'trigger')) continue;
    const change = toChange(installation, each);
    const id = `${change.rule}|${change.subject}`;
    const before = alerts.get(id);
    alerts.set(
      id,
      applyAlertChange(before, {
        ...change,
        alert_id: id,
        version: (before?.latest.version ?? 0) + 1,
        decided_us: each.nowUs,
      }),
    );
  }
  return [...alerts.values()].map((alert) => ({ alert, delivered: deliver(installation, routing, alert) }));
}

function toChange(
  { devices }: Installation,
  each: ReplayTransition,
): Omit<AlertChange, 'alert_id' | 'version' | 'decided_us'> {
  if (each.of === 'device') {
    const device = toFleetDevice(devices.find(({ id }) => id === each.device)!);
    return toAlertTransition(each.rule, device as unknown as DeviceRecord, each.transition);
  }
  const { rule, transition } = each;
  const identity = { rule: rule.id, rule_kind: rule.kind, headline: rule.headline, actor: 'detection' };
  return { ...transition, ...identity, at_us: transition.atUs, evidence: withWarnedZones(transition.evidence) };
}

function withWarnedZones(evidence: Evidence): Evidence {
  const { shaking } = evidence;
  if (shaking === undefined) return evidence;
  const zones = OUTLINES.map(([zone, outline]) => ({
    zone,
    intensity: maxIntensityInArea(shaking.warned, (centre) => outline.distanceM(centre)),
  }));
  return {
    ...evidence,
    shaking: { ...shaking, warned_zones: zones.filter(({ intensity }) => intensity >= MIN_WARNING_INTENSITY) },
  };
}

function toRouting({ rules, devices, routes, channels, accounts, stoppedMails }: Installation): RoutingConfig {
  const byId = <T extends { id: string }>(items: readonly T[]) => new Map(items.map((item) => [item.id, item]));
  const stored = channels.map(({ state, ...channel }) => ({
    ...channel,
    version: 1,
    disabled: state === 'disabled',
    failure: null,
    failing_since: state === 'failing' ? new Date(NOW_MS) : null,
  }));
  const directory = {
    revision: '1',
    routes: byId(routes),
    channels: byId(stored),
    accounts: byId(accounts),
    stoppedMails: new Set(stoppedMails.map(({ route, account }) => `${route}|${account}`)),
    deviceTags: new Map(devices.map(({ id, tags }) => [id, tags])),
  };
  const registry = {
    mutes: new Map(rules.map(({ id, mutes }) => [id, mutes])),
    places: [],
    peekZoneShape: () => undefined,
  };
  const provider = new RoutingConfigProvider(
    { directory, registry } as unknown as RoutingSources,
    new UncommittedChanges(),
  );
  provider.update(NOW_MS);
  return provider.of(ROUTE_DELIVERIES_PARTITION);
}

function deliver(installation: Installation, routing: RoutingConfig, alert: TrackedAlert): readonly Delivery[] {
  let log: NotificationLog = { deliveries: [], progress: {} };
  const input = {
    alerts: [alert],
    routing,
    storms: new Map(),
    resumedMs: 0,
    idOf: (name: readonly unknown[]) => name.join(),
  };
  for (let nowMs = alert.latest.decidedMs; nowMs < END_MS;) {
    const planned = reconcileNotifications({
      handovers: { predecessorsOf: () => [], successorOf: () => undefined, laterDeliveriesOf: () => [] },
      groups: { groupOf: () => undefined, messagesOf: () => [] },
      ...input,
      log,
      nowMs,
    });
    const deliveries = planned.log.deliveries.map((each) => {
      const send = planned.sends.find(({ delivery }) => delivery.id === each.id);
      if (send === undefined) return each;
      const failure = { ok: false, failure: 'undeliverable', concerns: 'recipient', isFinal: true } as const;
      return applySendResult(
        markDeliveryInFlight(each, send.version, nowMs),
        arrives(installation, each) ? { ok: true } : failure,
        1,
        nowMs,
      );
    });
    log = { ...planned.log, deliveries };
    nowMs = planned.sends.length > 0 ? nowMs + 1 : planned.wakeMs;
  }
  return log.deliveries.filter(({ state }) => state === 'delivered');
}

/** Stands in for the senders and their receivers. */
function arrives({ channels, accounts }: Installation, delivery: Delivery): boolean {
  const channel = channels.find(({ id }) => id === delivery.channel);
  const account = accounts.find(({ id }) => id === accountIdOfRecipient(delivery.recipient));
  if (channel?.state !== 'working') return false;
  if (account === undefined) return true;
  return (
    coversZones(channel.zones, account.zones) &&
    (channel.configuration.kind === 'email' ? account.hasEmail : account.hasPush)
  );
}
