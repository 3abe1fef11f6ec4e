import { parsePackLogEntry } from '../../../contracts/redis/admitted-pack.ts';
import { toNumericReadings } from '../../../contracts/redis/pack-readings.ts';
import { LATE_READING_THRESHOLD_US } from '../../../core/telemetry/reading.ts';
import { Latencies } from '../../../testbed/report/statistics.ts';
import { findBursts, isBehindBurst, type Arrival, type Burst } from './bursts.ts';
import { CHANNELS, COUNTS_PER_M_S2, RATE_HZ, type Delivery, type PlannedStation } from './plan-feed.ts';

export type LogEntry = readonly [id: string, fields: string[]];

/** How long the gateway waits for an overtaken record. A pause can hold one back for longer. */
const REORDER_WAIT_MS = 2000;

/**
 * Compares the log that the rules read with what was sent. A sample's delay runs from the server's write of its last
 * axis until Redis appends it to that log.
 */
export function auditFeed(stations: readonly PlannedStation[], log: readonly LogEntry[]) {
  const packs = log.map(([id, fields]) => ({ atMs: parseInt(id), pack: parsePackLogEntry(fields) }));
  const arrivals: Arrival[] = [];
  const totals = { samples_in_time: 0, lost: 0, doubled: 0 };
  const metrics = Object.keys(CHANNELS);
  for (const { device, startMs, axes } of stations) {
    // The gateway sends samples in order, so a record that arrives ahead of its predecessor is timed from the predecessor.
    for (const { deliveries } of axes) {
      for (const [place, each] of deliveries.entries()) {
        const before = deliveries[place - 1];
        const behindMs = (before?.sentMs ?? 0) - (each.sentMs ?? Infinity);
        if (before === undefined || behindMs <= 0) continue;
        if (behindMs > REORDER_WAIT_MS) before.isInTime = false;
        else Object.assign(each, { sentMs: before.sentMs, isHeldBack: before.isHeldBack });
      }
    }
    const sources = axes.map(({ deliveries }) =>
      deliveries.flatMap((each) => Array<Delivery>(each.samples).fill(each)),
    );
    const copies = axes.map(({ counts }) => new Uint8Array(counts.length));
    for (const { atMs, pack } of packs) {
      if (pack?.device !== device) continue;
      let arrival: Arrival | undefined;
      for (const { metric, timeUs, value } of toNumericReadings(pack)) {
        const [axis, at] = [metrics.indexOf(metric), Math.round(((timeUs / 1000 - startMs) * RATE_HZ) / 1000)];
        const own = copies[axis];
        if (own === undefined || Math.round(value * COUNTS_PER_M_S2) !== axes[axis]?.counts[at]) continue;
        own[at] = (own[at] ?? 0) + 1;
        if (axis > 0 || sources[0]?.[at]?.isInTime !== true) continue;
        const three = sources.map((each) => each[at]);
        const sentMs = Math.max(...three.map((each) => each?.sentMs ?? 0));
        const isHeldBack = three.some((each) => each?.sentMs === sentMs && each.isHeldBack);
        if (arrival?.sentMs !== sentMs || arrival.isHeldBack !== isHeldBack) {
          const isLate = atMs * 1000 - timeUs > LATE_READING_THRESHOLD_US;
          arrival = { samples: 0, sentMs, loggedMs: atMs, isHeldBack, isLate };
          arrivals.push(arrival);
        }
        arrival.samples += 1;
      }
    }
    for (const [axis, own] of copies.entries()) {
      for (const [at, count] of own.entries()) {
        if (count > 1) totals.doubled += 1;
        if (sources[axis]?.[at]?.isInTime !== true) continue;
        totals.samples_in_time += 1;
        if (count === 0) totals.lost += 1;
      }
    }
  }
  const bursts = findBursts(arrivals);
  return { bursts, fields: { ...totals, ...summariseDelays(arrivals, bursts) } };
}

function summariseDelays(arrivals: readonly Arrival[], bursts: readonly Burst[]) {
  const live = new Latencies();
  const heldBack = new Latencies();
  for (const arrival of arrivals) {
    const delays = arrival.isHeldBack || isBehindBurst(arrival, bursts) ? heldBack : live;
    for (let sample = 0; sample < arrival.samples; sample += 1) delays.record(arrival.loggedMs - arrival.sentMs);
  }
  return {
    added_delay_p50_ms: Math.round(live.percentileMs(50)),
    added_delay_p99_ms: Math.round(live.percentileMs(99)),
    held_back_percent: Math.round((100 * heldBack.count) / (live.count + heldBack.count)),
    held_back_delay_p99_ms: Math.round(heldBack.percentileMs(99)),
  };
}
