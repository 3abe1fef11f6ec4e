import type { QuorumState } from '../quorum-state.ts';
import { triggerFromMotionReport } from '../trigger-messages.ts';
import type { ShakingStation, StationMotion, Trigger, TriggerMessage } from '../trigger.ts';
import { MAX_TRIGGER_DELAY_S } from '../window.ts';
import { measurementOf, type DetectedEarthquake } from './detected-earthquake.ts';

interface ReceivedReport extends ShakingStation {
  /** Unix microseconds by the server's clock. */
  readonly receivedUs: number;
}

/** A station without a motion report for this long is considered at rest. */
const MOVING_TTL_US = 30e6;
/** The other votes of an earthquake can arrive this much later. */
const STRONGEST_TTL_US = MAX_TRIGGER_DELAY_S * 1e6;
/** A station has not come to rest while its motion exceeds this multiple of its noise before the earthquake. */
const CODA_OVER_NOISE = 10;

const intensityOf = ({ intensity, strong }: ShakingStation): number => Math.max(intensity, strong?.intensity ?? 0);

/** The recent motion reports of one quorum's stations, by device. */
export class MotionReports {
  /** The newest report of each moving station. */
  readonly moving: Map<string, ReceivedReport>;
  /** Each station's most intense report of the last minute. */
  readonly strongest: Map<string, ReceivedReport>;

  constructor(copied?: MotionReports) {
    this.moving = new Map(copied?.moving);
    this.strongest = new Map(copied?.strongest);
  }

  add(report: ReceivedReport): void {
    const { device } = report.trigger;
    this.moving.set(device, report);
    const before = this.strongest.get(device);
    const isReplaced =
      before === undefined ||
      report.fault !== undefined ||
      intensityOf(report) >= intensityOf(before) ||
      report.untilUs - before.untilUs > STRONGEST_TTL_US;
    if (isReplaced) this.strongest.set(device, report);
  }

  dropAfter(nowUs: number): void {
    for (const reports of [this.moving, this.strongest]) {
      for (const [device, { receivedUs }] of reports) if (receivedUs > nowUs) reports.delete(device);
    }
  }

  expire(nowUs: number): void {
    for (const [reports, ttlUs] of [
      [this.moving, MOVING_TTL_US],
      [this.strongest, STRONGEST_TTL_US],
    ] as const) {
      for (const [device, { receivedUs }] of reports) if (nowUs - receivedUs > ttlUs) reports.delete(device);
    }
  }
}

/** Returns the message without its motion if that is too old to act on. */
export function recordMotion(
  reports: MotionReports,
  { events }: QuorumState,
  message: TriggerMessage,
  nowUs: number,
): TriggerMessage {
  const { motion } = message;
  if (motion === undefined) return message;
  // A trigger is in a coda if its station was still moving from an earlier arrival.
  const { whole, onsetUs, untilUs } = motion;
  const isInCoda = (whole.isSharp && whole.onsetUs < onsetUs) || isStillShaking(events, message.trigger.device, motion);
  const marked = (trigger: Trigger): Trigger => (isInCoda ? { isInCoda, ...trigger } : trigger);
  // Motion counts for as long as triggers do, or delayed triggers would raise an earthquake without an estimate.
  const isLive = nowUs - untilUs <= MAX_TRIGGER_DELAY_S * 1e6;
  if (isLive)
    reports.add({ trigger: marked(triggerFromMotionReport(message.trigger, motion)), receivedUs: nowUs, ...motion });
  return { kind: message.kind, trigger: marked(message.trigger), motion: isLive ? motion : undefined };
}

/**
 * Whether an active earthquake was still shaking the station when this burst began. After a gap in its data, as in a
 * restart of the platform, the station's monitor starts afresh and takes the coda for noise.
 */
function isStillShaking(events: readonly DetectedEarthquake[], device: string, { whole }: StationMotion): boolean {
  return events.some((event) => {
    const known = measurementOf(event, device);
    if (known?.onset?.isSharp !== true || known.onset.timeUs >= whole.onsetUs) return false;
    return whole.background.acceleration > CODA_OVER_NOISE * known.background.acceleration;
  });
}
