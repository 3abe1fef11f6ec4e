import { parseQuorumCheckpoint } from '../../../contracts/redis/quorum-checkpoint.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { parseDeviceRejections } from '../../../contracts/redis/rejection.ts';
import { isQuarantined } from '../../../core/detection/quorum/quarantine.ts';
import type { MaintenanceByDevice } from '../../../core/detection/rules/maintenance.ts';
import type { DeviceStates } from '../../../core/health/device-states.ts';
import type { Finding, FleetDevice } from '../../../core/health/finding.ts';
import { hasDisablingFault, type SensorProblem } from '../../../core/sensor-health/sensor-problems.ts';
import type { ReadingSkipReason } from '../../../core/sensor-health/skipped-readings.ts';
import { CLOCK_SKEW_WARNING_MS } from '../../../core/telemetry/clock-offset.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { readMaintenance } from '../../../platform/redis/read-maintenance.ts';
import { PresenceReader, type FleetPresence } from '../../fleet/devices/presence.ts';
import { readSensorProblems, readBooleanMetricNames } from '../../fleet/devices/sensor-health.ts';

const MAX_NAMED = 5;
const MAX_REJECTED = 1000;

/**
 * @param storedOffsetsMs clock offsets from PostgreSQL, which include small offsets but update more slowly than sensor
 * health
 */
export async function readDeviceStates(
  redis: Redis,
  storedOffsetsMs: ReadonlyMap<string, number>,
  possibleSwitches: readonly string[],
): Promise<DeviceStates> {
  const [fleet, problems, associate, switches, maintenance, loops, rejected] = await Promise.all([
    new PresenceReader(redis).read(),
    readSensorProblems(redis),
    redis.hgetall(redisKeys.associate),
    readBooleanMetricNames(redis, possibleSwitches),
    readMaintenance(redis),
    redis.zrangebyscore(redisKeys.rebootLoops, Date.now(), '+inf'),
    readContentRejections(redis),
  ]);
  const { states: quorums } = parseQuorumCheckpoint(associate);
  const stored = { fleet, problems, quorums, switches, maintenance, storedOffsetsMs };
  return { ...toDeviceStates(stored, Date.now()), rebootLoops: new Set(loops), rejected };
}

/** These codes need a valid signature. */
async function readContentRejections(redis: Redis) {
  const ids = await redis.zrevrange(redisKeys.rejectedDevices, 0, MAX_REJECTED - 1);
  const logs = ids.length === 0 ? [] : await redis.hmget(redisKeys.rejections, ...ids);
  return new Map(
    ids.map((id, index) => [
      id,
      parseDeviceRejections(logs[index] ?? null).filter(
        ({ code }) => code === 'schema-invalid' || code === 'malformed-body',
      ),
    ]),
  );
}

interface StoredDeviceStates extends Pick<DeviceStates, 'switches'> {
  readonly fleet: FleetPresence;
  readonly problems: ReadonlyMap<string, readonly SensorProblem[]>;
  readonly quorums: ReturnType<typeof parseQuorumCheckpoint>['states'];
  readonly maintenance: MaintenanceByDevice;
  readonly storedOffsetsMs: ReadonlyMap<string, number>;
}

export function toDeviceStates(stored: StoredDeviceStates, nowMs: number): DeviceStates {
  const { fleet, problems, quorums, switches, maintenance, storedOffsetsMs } = stored;
  const [online, late] = [new Set(fleet.online), new Set(fleet.late)];
  const nowUs = nowMs * 1000;
  const skipped = new Map<string, Map<string, ReadingSkipReason>>();
  const overdue = new Map<string, { metric: string; isPeriodic: boolean }[]>();
  const lowBatteries = new Set<string>();
  for (const [device, own] of problems) {
    for (const problem of own) {
      if (problem.kind === 'battery') lowBatteries.add(device);
      if (problem.kind === 'overdue') {
        const { metric = '', periodic: isPeriodic = false } = problem;
        overdue.set(device, [...(overdue.get(device) ?? []), { metric, isPeriodic }]);
      }
      if (problem.kind !== 'skipped') continue;
      const ofRule = skipped.get(problem.rule) ?? new Map<string, ReadingSkipReason>();
      skipped.set(problem.rule, ofRule.set(device, problem.reason));
    }
  }
  return {
    connection: (device) => {
      if (online.has(device)) return 'online';
      return late.has(device) ? 'late' : 'offline';
    },
    isTooNewToMiss: (device) => fleet.isTooNewToMiss(device),
    lastSeenMs: (device) => {
      const contact = fleet.find(device);
      return contact && contact.atUs / 1000;
    },
    newestReadingMs: (device) => {
      const newestUs = fleet.find(device)?.newestUs;
      return newestUs && newestUs / 1000;
    },
    reportIntervalS: (device) => {
      const intervalUs = fleet.reportIntervalUs(device);
      return intervalUs && intervalUs / 1e6;
    },
    readingsPerReport: (device) => {
      const { readings = 0, packs = 0 } = fleet.find(device) ?? {};
      return readings / Math.max(1, packs);
    },
    clockOffsetMs: (device) => {
      const clock = problems.get(device)?.find((problem) => problem.kind === 'clock');
      return clock?.kind === 'clock' ? clock.value * 1000 : storedOffsetsMs.get(device);
    },
    isClockCorrected: (device) =>
      problems.get(device)?.some((problem) => problem.kind === 'clock' && problem.corrected === true) ?? false,
    isFaulty: (device) => hasDisablingFault(problems.get(device)),
    isInMaintenance: (device) => nowUs < (maintenance.get(device)?.untilUs ?? 0),
    isQuarantined: (rule, device) =>
      isQuarantined(rule.quarantine, quorums.get(rule.id)?.falseTriggers ?? {}, device, nowUs),
    skipped,
    overdue,
    switches,
    lowBatteries,
  };
}

/** Reports devices with a large clock offset, regardless of the rules' tolerance. */
export async function findClockSkewProblems(
  redis: Redis,
  devices: readonly FleetDevice[],
  offsetsMs: ReadonlyMap<string, number>,
  states: DeviceStates,
): Promise<readonly Finding[]> {
  const wrong = devices
    .filter(({ id }) => Math.abs(offsetsMs.get(id) ?? 0) > CLOCK_SKEW_WARNING_MS && !states.isInMaintenance(id))
    .map(({ id, name = id }) => ({ id, name, behindMs: offsetsMs.get(id) ?? 0 }))
    .sort((a, b) => Math.abs(b.behindMs) - Math.abs(a.behindMs));
  if (wrong.length === 0) return [];
  const named = wrong.slice(0, MAX_NAMED);
  const rejections = await redis.hmget(redisKeys.rejections, ...named.map(({ id }) => id));
  const rejectedSinceMs = named.flatMap(({ id }, index) => {
    const [newest] = parseDeviceRejections(rejections[index] ?? null);
    return newest?.code === 'timestamp-skew' && newest.at_ms > (states.lastSeenMs(id) ?? 0) ? [newest.since_ms] : [];
  });
  const isRejected = rejectedSinceMs.length > 0;
  const sinceMs = isRejected ? Math.min(...rejectedSinceMs) : undefined;
  return [
    { code: 'clocks-off', level: 'warning', sinceMs, facts: { devices: named, total: wrong.length, isRejected } },
  ];
}
