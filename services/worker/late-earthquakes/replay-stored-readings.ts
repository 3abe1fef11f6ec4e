import { setTimeout as delay } from 'node:timers/promises';
import type { Pool } from 'pg';
import {
  DetectionReplay,
  type ReplayDevice,
  type ReplayTransition,
} from '../../../core/detection/engine/detection-replay.ts';
import type { NumericReading } from '../../../core/detection/state/reading-evaluation.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { inputMetricsOf } from '../../../core/detection/signal/geophone.ts';
import { listSeries } from '../../../platform/postgres/readings/read-series.ts';
import { streamReadings } from '../../../platform/postgres/readings/stream-readings.ts';
import { TimeSlicer } from '../time-slicer.ts';
import { loadSeriesAs } from '../../../control/fleet/readings/series-views.ts';

/** Readings are regrouped into messages of this length. */
const MESSAGE_US = 1e6;
/** Small statements, because live association shares this thread and the embedded database has one session. */
const BUFFER_READINGS = 10_000;
const MIN_BUFFER_READINGS_PER_SERIES = 100;
/** Time without readings after the period, in which its events end. */
const RUN_OUT_US = 900e6;

/** Unix microseconds by the devices' clocks; `toUs` is exclusive. */
export interface Period {
  readonly fromUs: number;
  readonly toUs: number;
}

/** Runs rules over stored readings as if each had arrived on time. Pauses for as long as it works. */
export async function replayStoredReadings(
  database: Pool,
  rules: readonly Rule[],
  devices: readonly ReplayDevice[],
  period: Period,
  stop: AbortSignal | undefined,
): Promise<readonly ReplayTransition[]> {
  const ids = devices.map(({ device }) => device);
  const listed = await listSeries(database, ids, rules.flatMap(inputMetricsOf));
  const series = await loadSeriesAs(database, listed, 'stored');
  const replay = new DetectionReplay(rules, devices);
  const slicer = new TimeSlicer();
  const transitions: ReplayTransition[] = [];
  const messages = new Map<string, NumericReading[]>();
  let arrivedUs = -Infinity;
  const deliver = async (): Promise<void> => {
    for (const [device, readings] of messages) {
      await slicer.next();
      transitions.push(...replay.receive({ device, arrivedUs, readings }));
    }
    messages.clear();
  };
  const bufferReadings = Math.max(BUFFER_READINGS, series.length * MIN_BUFFER_READINGS_PER_SERIES);
  let resumedMs = performance.now();
  for await (const batch of streamReadings(database, series, { ...period, bufferReadings })) {
    if (stop?.aborted === true) return [];
    for (const {
      series: { device, name, unit },
      timeUs,
      value,
    } of batch) {
      if (value === null || typeof value === 'string') continue;
      if (timeUs >= arrivedUs) {
        await deliver();
        arrivedUs = (Math.floor(timeUs / MESSAGE_US) + 1) * MESSAGE_US;
      }
      const readings = messages.get(device) ?? [];
      if (readings.length === 0) messages.set(device, readings);
      readings.push({ device, metric: name, timeUs, value: Number(value), unit: unit ?? undefined });
    }
    await delay(performance.now() - resumedMs);
    resumedMs = performance.now();
  }
  await deliver();
  for (let nowUs = period.toUs; nowUs <= period.toUs + RUN_OUT_US; nowUs += MESSAGE_US) {
    await slicer.next();
    transitions.push(...replay.advanceTo(nowUs));
  }
  return transitions;
}
