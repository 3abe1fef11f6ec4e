import { checkRetries } from '../../../testbed/load/queued-load.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { mapValues, percentile, round } from '../../../testbed/report/statistics.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { reportFields } from '../report-fields.ts';
import type { Bottleneck, SustainedLoadResult } from '../waveforms/sustained-load.ts';
import type { MeteredLoad } from './load-meter.ts';

export const PROFILE = { rateHz: 31, noiseMs2: 0.005, stepsPerMs2: 1e5, magnitude: 5.5, quakeS: 20, quakeEveryS: 2 };
export const READINGS_PER_PACK = 3 * PROFILE.rateHz;

export interface OverloadResult {
  readonly stretch: MeteredLoad;
  readonly behind: Bottleneck | undefined;
  /** Alert latencies, from the acknowledgement of the causing pack. */
  readonly latenciesMs: readonly number[];
  /** Readings that were acknowledged but not stored. */
  readonly lost: number;
  /** Rejected packs by HTTP status. */
  readonly rejected: ReadonlyMap<number, number>;
}

const CLASSES = {
  correctness: { overload_lost: {}, overload_alerts: { atLeast: 1 } },
  regression: { 'cpu_us_per_reading.ingest': {}, 'cpu_us_per_reading.worker': {} },
  information: { ratio_to_obvious: { atLeast: 5, goal: 6.68 }, overload_detect_lag_s: { atMost: 3, goal: 1 } },
};

export interface EndToEndResults {
  readonly held: SustainedLoadResult;
  readonly overload: OverloadResult;
  /** Readings per second stored by the naive baseline. */
  readonly obviousPerS: number;
}

export function buildEndToEndReport({ held, overload, obviousPerS }: EndToEndResults): Report {
  const { stretch, latenciesMs, lost, rejected } = overload;
  const heldPerS = held.messagesPerS * READINGS_PER_PACK;
  const fields = {
    readings_per_s: Math.round(heldPerS),
    cpu_us_per_reading: mapValues(held.usPerMessage, (each) => round(each / READINGS_PER_PACK, 1)),
    cores_elsewhere: round(Math.max(held.coresElsewhere, stretch.coresElsewhere), 2),
    detect_lag_s: round(held.detectLagS, 2),
    store_lag_s: round(held.storeLagS, 2),
    first_limit: held.limitedBy ?? overload.behind ?? null,
    overload_readings_per_s: Math.round(stretch.messagesPerS * READINGS_PER_PACK),
    overload_detect_lag_s: round(stretch.detectLagS, 2),
    overload_store_lag_s: round(stretch.storeLagS, 2),
    overload_alerts: latenciesMs.length,
    overload_alert_p99_ms: latenciesMs.length === 0 ? null : Math.round(percentile(latenciesMs, 99)),
    overload_lost: lost,
    obvious_readings_per_s: Math.round(obviousPerS),
    ratio_to_obvious: round(heldPerS / obviousPerS, 1),
  };
  const problems = [
    ...unless(held.behind === undefined, `nothing was found that ${held.behind} keeps up with`),
    ...unless(obviousPerS > 0, 'the naive baseline stored nothing'),
    ...unless(lost === 0, `${lost} acknowledged readings are not stored, or others are`),
    ...checkRetries(rejected),
  ];
  return reportFields({ fields, problems }, CLASSES);
}
