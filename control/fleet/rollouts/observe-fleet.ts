import { hasAlertEnded } from '../../../contracts/alerts/alert-record.ts';
import type { StatusRecord } from '../../../contracts/redis/status-record.ts';
import { isEarthquake } from '../../../core/alerts/is-earthquake.ts';
import { canVote } from '../../../core/health/quorum-rule.ts';
import type { ObservedDevice } from '../../../core/rollouts/follow-attempt.ts';
import type { LiveQuorum } from '../../../core/rollouts/plan-batch.ts';
import { scanAlertRecords } from '../../../platform/redis/alert-log/scan-alert-records.ts';
import { readIssuedVersions, readStatuses } from '../../../platform/redis/device-management.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { readDeviceStates } from '../../system/health/read-device-states.ts';
import type { RegistryReader } from '../../system/health/read-registry.ts';

/** A baseline starts afresh only after a gap longer than `long_s`, and a device that is away for this long has failed. */
const MAX_BASELINE_S = 300;
/** Allows for filters to settle, and for last-seen times to be a second old. */
const SETTLE_S = 2;

export interface ObservedFleet {
  readonly nowMs: number;
  /** Exercises count too: a drill should find the network as it normally is. */
  readonly isEarthquakeActive: boolean;
  readonly quorums: readonly LiveQuorum[];
  readonly statuses: ReadonlyMap<string, StatusRecord>;
  /** The configuration versions that Redis has, by device. */
  readonly published: ReadonlyMap<string, number>;
  readonly deviceOf: (id: string) => ObservedDevice;
}

/** Reads the live state from Redis. A station votes by the same criteria as in the health check. */
export async function observeFleet(redis: Redis, registry: RegistryReader): Promise<ObservedFleet> {
  const [analyser, states, statuses, published, alerts] = await Promise.all([
    registry.read(),
    readDeviceStates(redis, new Map(), []),
    readStatuses(redis),
    readIssuedVersions(redis),
    scanAlertRecords(redis),
  ]);
  const nowMs = Date.now();
  const bootMsOf = (record: StatusRecord | undefined): number =>
    record === undefined ? 0 : record.received_ms - record.status.uptime_s * 1000;
  const warmUpsMs = new Map<string, number>();
  const quorums = analyser.alerting.flatMap((rule) => {
    if (rule.kind !== 'quorum') return [];
    const { stations } = analyser.networkOf(rule);
    const voting = new Set<string>();
    for (const station of stations) {
      const baselinesS = station.triggers.map((trigger) => (trigger.kind === 'deviation' ? trigger.long_s : 0));
      const warmUpMs = (Math.min(MAX_BASELINE_S, Math.max(...baselinesS)) + SETTLE_S) * 1000;
      warmUpsMs.set(station.device, Math.max(warmUpMs, warmUpsMs.get(station.device) ?? 0));
      const isWarm = nowMs >= bootMsOf(statuses.get(station.device)) + warmUpMs;
      if (isWarm && canVote(rule, station, states, nowMs)) voting.add(station.device);
    }
    return [{ rule, stations, voting }];
  });
  const ruleOf = (id: string) => analyser.registry.rules.find((rule) => rule.id === id);
  const isEarthquakeActive = alerts.some(
    (record) => !hasAlertEnded(record) && isEarthquake(record.transition, ruleOf(record.transition.rule)),
  );
  const deviceOf = (id: string): ObservedDevice => {
    const record = statuses.get(id);
    return {
      status: record && { ...record.status, bootMs: bootMsOf(record) },
      lastSeenMs: states.lastSeenMs(id),
      reportIntervalMs: (states.reportIntervalS(id) ?? 0) * 1000,
      isOnline: states.connection(id) === 'online',
      isFaulty: states.isFaulty(id),
      warmUpMs: warmUpsMs.get(id) ?? 0,
    };
  };
  return { nowMs, isEarthquakeActive, quorums, statuses, published, deviceOf };
}
