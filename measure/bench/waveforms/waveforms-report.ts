import { checkRetries } from '../../../testbed/load/queued-load.ts';
import { NONE } from '../../../testbed/report/figures.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { mapValues, median, round, sum } from '../../../testbed/report/statistics.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { reportFields } from '../report-fields.ts';
import { MAX_SHAKING_LAG_S, type QuakeLoadResult } from './all-shaking.ts';
import type { HistoryQueryTimes } from './history-cost.ts';
import type { RuleCpuCost } from './rule-cpu-cost.ts';
import type { SustainedLoadResult, ResidentBytesByService } from './sustained-load.ts';
import { SAMPLES_PER_MESSAGE } from './waveform-messages.ts';

export interface SampleStorageStatistics {
  readonly acknowledged: number;
  readonly stored: number;
  /** Tables and indexes. */
  readonly bytes: number;
}

/** Retried messages by HTTP status; 0 is a broken connection. */
type Retries = ReadonlyMap<number, number>;

/** One load with chunks on. */
export interface LoadAttempt {
  readonly chunks: SustainedLoadResult;
  readonly chunkStorage: SampleStorageStatistics;
  /** Undefined if the load was not sustained. */
  readonly shaking: QuakeLoadResult | undefined;
  /** Undefined if the load is beyond the capacity. */
  readonly history: HistoryQueryTimes | undefined;
  readonly retried: Retries;
}

/** Its own attempt is the one at the capacity. */
export interface WaveformBenchResults extends LoadAttempt {
  /** These may lag, but must lose and miss nothing either. */
  readonly otherAttempts: readonly LoadAttempt[];
  readonly probeStorage: SampleStorageStatistics;
  readonly rows: SustainedLoadResult;
  readonly rowStorage: SampleStorageStatistics;
  readonly rowsRetried: Retries;
  /** The same load on an earlier release, if one was given. */
  readonly release: SustainedLoadResult | undefined;
  /** Undefined without recordings. */
  readonly recordedBytesPerSample: number | undefined;
  readonly ruleCost: RuleCpuCost;
  readonly durable: boolean;
}

/** The lags are those at the capacity that the same run found. */
const CLASSES = {
  correctness: { lost: NONE, bytes_per_sample: { atMost: 1.8 }, bytes_per_sample_recorded: { atMost: 3.2 } },
  regression: {
    'rule_us_per_message.quiet': {},
    shaking_cost_ratio: { atMost: 3 },
    memory_growth_ratio: { atMost: 1.1 },
    history_read_ratio: { atMost: 1.5 },
  },
  information: {
    ratio_to_rows: { atLeast: 2.5, goal: 4 },
    all_shaking_detect_lag_s: { atMost: MAX_SHAKING_LAG_S, goal: 0.5 },
    other_rule_lag_s: { atMost: MAX_SHAKING_LAG_S, goal: 0.5 },
  },
};

export function buildWaveformsReport(measured: WaveformBenchResults): Report {
  const { chunks, rows, release, otherAttempts, rowsRetried, recordedBytesPerSample } = measured;
  const problems = [
    ...unless(chunks.behind === undefined, `with chunks on, ${chunks.behind} sustained none of the loads`),
    ...unless(rows.behind === undefined, `with chunks off, ${rows.behind} sustained none of the loads`),
    ...unless(release?.behind === undefined, `in the earlier release, ${release?.behind} sustained none of the loads`),
    ...[measured, ...otherAttempts].flatMap(checkAttempt),
    ...otherAttempts.flatMap(checkOtherRule),
    ...checkRetries(rowsRetried),
  ];
  const skipped = recordedBytesPerSample === undefined ? ['bytes_per_sample_recorded'] : [];
  return reportFields({ fields: fieldsOf(measured), problems }, CLASSES, skipped);
}

function checkAttempt({ shaking, retried }: LoadAttempt): string[] {
  const { triggered, sensors } = shaking ?? {};
  return [
    ...unless(triggered === sensors, `${triggered} of ${sensors} shaking sensors triggered`),
    ...checkRetries(retried),
  ];
}

/** Reports missed alerts of an attempt that is not the result. In the result, they make the lag a missing figure. */
function checkOtherRule({ chunks, shaking }: LoadAttempt): readonly string[] {
  const missed = shaking?.otherRuleLagsS.filter(Number.isNaN).length ?? 0;
  return unless(missed === 0, `${missed} alerts of another rule were missed beside ${chunks.sensors} sensors`);
}

function fieldsOf(measured: WaveformBenchResults) {
  const { chunks, chunkStorage, rows, rowStorage, shaking, history, ruleCost, recordedBytesPerSample } = measured;
  const { release, otherAttempts, probeStorage } = measured;
  const storages = [probeStorage, rowStorage, chunkStorage, ...otherAttempts.map((other) => other.chunkStorage)];
  const higherLoads = otherAttempts.map((other) => other.chunks.sensors).filter((load) => load > chunks.sensors);
  const [earlier, last] = chunks.memory.slice(-2);
  // Redis is left out: it keeps stored messages for 30 s, so it grows for half of the run by design.
  const servicesBytes = (memory: ResidentBytesByService | undefined): number =>
    (memory?.ingest ?? NaN) + (memory?.worker ?? NaN);
  return {
    capacity_sensors: chunks.sensors,
    too_many_sensors: higherLoads.length === 0 ? null : Math.min(...higherLoads),
    bytes_per_sample: round(chunkStorage.bytes / chunkStorage.stored, 2),
    bytes_per_sample_recorded: recordedBytesPerSample === undefined ? null : round(recordedBytesPerSample, 2),
    ratio_to_rows: round(chunks.messagesPerS / (release ?? rows).messagesPerS, 2),
    ratio_against: release === undefined ? 'chunks off' : 'earlier release',
    samples_per_s: Math.round(chunks.messagesPerS * SAMPLES_PER_MESSAGE),
    messages_per_s: Math.round(chunks.messagesPerS),
    shaking_cost_ratio: round(ruleCost.ratio, 2),
    all_shaking_detect_lag_s: shaking === undefined ? null : round(shaking.detectLagS, 2),
    other_rule_lag_s: shaking === undefined ? null : round(Math.max(...shaking.otherRuleLagsS), 2),
    other_rule_median_lag_s: shaking === undefined ? null : round(median(shaking.otherRuleLagsS), 3),
    // A sample stored twice counts too.
    lost: sum(storages.map(({ acknowledged, stored }) => Math.abs(acknowledged - stored))),
    seconds: chunks.seconds,
    durable: measured.durable,
    detect_lag_s: round(chunks.detectLagS, 2),
    store_lag_s: round(chunks.storeLagS, 2),
    all_shaking_sensors: shaking?.sensors ?? null,
    rule_us_per_message: { quiet: Math.round(ruleCost.quietUs), shaking: Math.round(ruleCost.shakingUs) },
    memory_mb: Object.fromEntries(Object.entries(last ?? {}).map(([name, bytes]) => [name, Math.round(bytes / 1e6)])),
    memory_growth_ratio: round(servicesBytes(last) / servicesBytes(earlier), 2),
    history_read_ms: history === undefined ? null : round(history.shortMs, 1),
    history_read_ratio: history === undefined ? null : round(history.longMs / history.shortMs, 2),
    cpu_us_per_message: cpuCostOf(chunks),
    cores_elsewhere: round(chunks.coresElsewhere, 2),
    rows_bytes_per_sample: Math.round(rowStorage.bytes / rowStorage.stored),
    rows_samples_per_s: Math.round(rows.messagesPerS * SAMPLES_PER_MESSAGE),
    rows_messages_per_s: Math.round(rows.messagesPerS),
    rows_cpu_us_per_message: cpuCostOf(rows),
    rows_cores_elsewhere: round(rows.coresElsewhere, 2),
    release_messages_per_s: release === undefined ? null : Math.round(release.messagesPerS),
    release_cpu_us_per_message: release === undefined ? null : cpuCostOf(release),
  };
}

function cpuCostOf({ usPerMessage: { load, ...services } }: SustainedLoadResult): Record<string, number> {
  return mapValues({ ...services, generator: load }, Math.round);
}
