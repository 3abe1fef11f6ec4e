import { checkRetries } from '../../../testbed/load/queued-load.ts';
import { poll } from '../../../testbed/load/timing.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { mapValues, percentile, round } from '../../../testbed/report/statistics.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import type { BenchContext } from '../bench.ts';
import { reportFields } from '../report-fields.ts';
import {
  findBottleneck,
  findSustainedLoad,
  MAX_SENSORS,
  measureCatchUpSeconds,
  probeCapacity,
  withWaveformLoad,
  type WaveformLoadContext,
} from '../waveforms/sustained-load.ts';
import { AlertLatencyMonitor } from './alert-latency-monitor.ts';
import { startLoadMeter } from './load-meter.ts';
import { measureNaiveBaseline } from './measure-baseline.ts';
import { MAX_NETWORKS, placeSensors } from './sensor-networks.ts';

const PROFILE = { rateHz: 31, noiseMs2: 0.005, stepsPerMs2: 1e5, magnitude: 5.5, quakeS: 20, quakeEveryS: 2 };
const READINGS_PER_PACK = 3 * PROFILE.rateHz;
/** Allows for JIT compilation, and for workers to report their lag, which they first do ten seconds after starting. */
const WARM_UP = { sensors: 300, seconds: 12 };
const FIRST_PROBE_SENSORS = 500;
/** Of the sustained load, and of the overload that follows it. */
const SECONDS = 60;
const OVERLOAD_FACTOR = 2;
const UNTIL_STORED = { withinMs: 60_000, everyMs: 500 };
const CLASSES = {
  correctness: { overload_lost: {}, overload_alerts: { atLeast: 1 } },
  regression: { 'cpu_us_per_reading.ingest': {}, 'cpu_us_per_reading.worker': {} },
  information: { ratio_to_obvious: { atLeast: 5, goal: 6.68 }, overload_detect_lag_s: { atMost: 3, goal: 1 } },
};

export async function runPathBench(context: BenchContext): Promise<Report> {
  const { progress, rules = 'deploy/rules/earthquake-dense.json' } = context;
  const sensors = placeSensors(MAX_NETWORKS);
  progress(`${sensors.length} accelerometers of ${PROFILE.rateHz} samples a second; registering them`);
  const { held, overload } = await withWaveformLoad(sensors, { ...context, rules, profile: PROFILE }, async (parts) => {
    using alerts = await AlertLatencyMonitor.open(parts.platform.redisUrl);
    await measureCatchUpSeconds(parts, WARM_UP);
    const capacity = await probeCapacity(parts, FIRST_PROBE_SENSORS, MAX_SENSORS / OVERLOAD_FACTOR);
    const held = await findSustainedLoad(parts, { capacity, seconds: SECONDS }, (count) => [
      { sensors: OVERLOAD_FACTOR * count, seconds: SECONDS },
    ]);
    parts.load.onAcknowledged = (sensor, sentAtMs) => alerts.acknowledge(sensors[sensor]?.device.id, sentAtMs);
    return { held, overload: await playOverload(parts, OVERLOAD_FACTOR * held.sensors, alerts) };
  });
  progress('the same load against the naive baseline');
  const obviousPerS = await measureNaiveBaseline(sensors, PROFILE, context);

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

/** Overloads the platform while earthquakes occur, then checks that every acknowledged reading was stored. */
async function playOverload(parts: WaveformLoadContext, sensors: number, alerts: AlertLatencyMonitor) {
  const { platform, load, lags, progress, stop } = parts;
  progress(`twice as many accelerometers for ${SECONDS} s`);
  const [sinceMs, measure] = [Date.now(), startLoadMeter(platform.pids, load, lags)];
  await load.play(2 * SECONDS);
  const [stretch, behind] = [measure(), findBottleneck(parts, sensors)];
  load.giveUp();
  await load.settle();
  const latenciesMs = await alerts.latenciesMs(platform.redis, sinceMs);
  progress('waiting until everything that was acknowledged is stored');
  const acknowledged = load.accepted * READINGS_PER_PACK;
  const stored = await poll(platform.countStored, (count) => count >= acknowledged, { ...UNTIL_STORED, stop });
  return { stretch, behind, latenciesMs, lost: acknowledged - stored, rejected: load.retried };
}
