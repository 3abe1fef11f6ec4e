/** After a stall, the server writes all that it held back at once, and new records queue behind that burst. */
import { atMost } from '../../../testbed/report/thresholds.ts';
import { referenceSignatures, type Calibration } from '../../bench/calibration.ts';

/** On the reference machine, like the rate below. */
export const MAX_LIVE_DELAY_MS = 250;
/** Four times the rate of 200 stations, while the feed goes on: a stall may delay new records for a quarter of its length. */
const MIN_DRAINED_SAMPLES_PER_MS = 80;
/** Ingest sheds a part of a burst if the rules lag. This is its longest `Retry-After`, which the gateway must obey. */
const SHED_WAIT_MS = 5000;
/** The gateway keeps a sample that is 50 s old until it is 62 s old, so that it cannot vote. */
const LATE_HOLD_MS = 12_000;

/** Consecutive samples of a station that travelled together. A sample has three axes. */
export interface Arrival {
  samples: number;
  readonly sentMs: number;
  readonly loggedMs: number;
  readonly isHeldBack: boolean;
  /** Too old to vote when it was logged. */
  readonly isLate: boolean;
}

export interface Burst {
  readonly sentMs: number;
  samples: number;
  /** Until the last sample that can vote is logged. New records do not wait for the others. */
  drainMs: number;
  lateDrainMs: number;
  /** How long earlier bursts were still draining. That time counts against their limits. */
  queuedMs: number;
}

export function findBursts(arrivals: readonly Arrival[]): Burst[] {
  const bursts = new Map<number, Burst>();
  for (const { samples, sentMs, loggedMs, isHeldBack, isLate } of arrivals) {
    if (!isHeldBack) continue;
    const burst = bursts.get(sentMs) ?? { sentMs, samples: 0, drainMs: 0, lateDrainMs: 0, queuedMs: 0 };
    bursts.set(sentMs, burst);
    burst.samples += samples;
    const field = isLate ? 'lateDrainMs' : 'drainMs';
    burst[field] = Math.max(burst[field], loggedMs - sentMs);
  }
  const ordered = [...bursts.values()].sort((a, b) => a.sentMs - b.sentMs);
  let drainedMs = -Infinity;
  for (const burst of ordered) {
    burst.queuedMs = Math.max(0, drainedMs - burst.sentMs);
    drainedMs = Math.max(drainedMs, burst.sentMs + burst.drainMs);
  }
  return ordered;
}

export function isBehindBurst({ sentMs }: Arrival, bursts: readonly Burst[]): boolean {
  return bursts.some((burst) => sentMs >= burst.sentMs && sentMs < burst.sentMs + burst.drainMs);
}

export function drainLimitMs({ samples, queuedMs }: Burst, calibration: Calibration): number {
  const referenceMs = MAX_LIVE_DELAY_MS + samples / MIN_DRAINED_SAMPLES_PER_MS;
  return queuedMs + Math.round(calibration.toMs(referenceSignatures(referenceMs))) + SHED_WAIT_MS;
}

export function checkDrain(burst: Burst, calibration: Calibration): string[] {
  const limitMs = drainLimitMs(burst, calibration);
  const name = `a burst of ${burst.samples} samples`;
  return [
    ...atMost(`the time in ms to drain ${name}`, burst.drainMs, limitMs),
    ...atMost(`the time in ms to drain the late part of ${name}`, burst.lateDrainMs, limitMs + LATE_HOLD_MS),
  ];
}
