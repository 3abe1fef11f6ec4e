import { latestUs } from '../time/clock-step.ts';
import { IngestDowntime } from './downtime.ts';
import { showsInterval, UNSEEN_HEARTBEAT_US } from './expected-interval.ts';
import { isOnline } from './is-online.ts';
import { isStaleReading } from './reading.ts';
import { staleAfterS } from './stale.ts';

/** When a device was last seen, and how much it has sent. Times are Unix microseconds. */
export interface LastSeen {
  /** Arrival of the latest pack, by the server's clock. */
  readonly atUs: number;
  /** Latest reading time in that pack, by the device's clock. */
  readonly newestUs: number;
  /** Its learned reporting interval: see core/sensor-health/report-interval.ts. */
  readonly periodUs: number | undefined;
  /** It has not shown its interval yet. Release 0.7.0 does not store this. */
  readonly isLearning?: boolean | undefined;
  /** Total since the device was first seen. */
  readonly packs: number;
  readonly readings: number;
}

export interface ReceivedPack {
  readonly receivedUs: number;
  readonly newestUs: number;
  readonly readings: number;
  readonly periodUs: number | undefined;
  readonly isLearning?: boolean | undefined;
}

export function updateLastSeen(
  before: LastSeen | undefined,
  { receivedUs, newestUs, readings, periodUs, isLearning }: ReceivedPack,
): LastSeen {
  return {
    atUs: latestUs(before?.atUs ?? 0, receivedUs),
    newestUs,
    periodUs: periodUs ?? before?.periodUs,
    ...((isLearning ?? before?.isLearning) === true && { isLearning: true }),
    packs: (before?.packs ?? 0) + 1,
    readings: (before?.readings ?? 0) + readings,
  };
}

/** `late` means that the device is sending, but its readings are over a minute old. `silent` means offline. */
export type ConnectionStatus = 'online' | 'late' | 'silent';

export interface ExpectedReporting {
  /** The reporting interval that an operator has set; it replaces the learned one. */
  readonly intervalUs?: number | undefined;
  readonly downtime?: IngestDowntime | undefined;
}

export function connectionStatusOf(
  lastSeen: LastSeen | undefined,
  nowUs: number,
  expected: ExpectedReporting = {},
): ConnectionStatus {
  if (lastSeen === undefined) return 'silent';
  const { atUs, newestUs } = lastSeen;
  const { intervalUs: periodUs = lastSeen.periodUs, downtime = IngestDowntime.NONE } = expected;
  if (!isOnline({ atUs, periodUs }, nowUs - downtime.between(atUs, nowUs))) return 'silent';
  return isStaleReading(newestUs, atUs) ? 'late' : 'online';
}

/** Whether a device is too new for its silence to mean an outage. The offline switch waits as long for it. */
export function isTooNewToMiss(lastSeen: LastSeen | undefined, nowUs: number, expected: ExpectedReporting): boolean {
  if (lastSeen === undefined || expected.intervalUs !== undefined) return false;
  const isNew = lastSeen.isLearning ?? !showsInterval(lastSeen.packs - 1);
  return isNew && nowUs - lastSeen.atUs < staleAfterS(UNSEEN_HEARTBEAT_US) * 1e6;
}
