import type { Waveform } from '../../../contracts/api/alerts.ts';
import { computeMinMaxEnvelope, computeTraces, computeBaselines } from '../../../core/alerts/waveform.ts';
import { VELOCITY_AXES } from '../../../core/detection/signal/geophone.ts';
import type { LoadedSeries } from '../../../platform/postgres/readings/load-windows.ts';
import type { EvidenceReader, TimeSpanMs } from './evidence-reader.ts';

export type StoredWaveform = Omit<Waveform, 'device'>;

const MIN_STEP_MS = 250;
const MAX_STEPS = 400;
const BEFORE_TRIGGER_MS = 3000;
const AFTER_TRIGGER_MS = 9000;

/** Selects the numeric series that share the first one's unit, since a plot has only one. Velocities come last. */
export function selectPlottedSeries(all: readonly LoadedSeries[]): readonly LoadedSeries[] {
  const numeric = all.filter(({ isNumber }) => isNumber !== false);
  const first = numeric.find(({ name }) => !VELOCITY_AXES.includes(name)) ?? numeric[0];
  if (first === undefined) return [];
  return [first, ...numeric.filter((each) => each !== first && each.unit === first.unit)];
}

/**
 * Builds a device's evidence waveform: a min/max envelope of the span and, for a triggered station, the traces around
 * its trigger.
 * @param series the result of `selectPlottedSeries`
 * @param eventMs samples before this time define the baseline
 * @param triggerMs trigger time, if the station triggered
 * @param periodMs interval between the device's readings, if known
 * @param correctionMs how far the device's clock is behind. All other times, and the result's, are by the server's clock.
 */
export async function buildWaveform(
  reader: EvidenceReader,
  series: readonly LoadedSeries[],
  {
    span,
    eventMs,
    triggerMs,
    periodMs,
    correctionMs = 0,
  }: {
    readonly span: TimeSpanMs;
    readonly eventMs: number;
    readonly triggerMs?: number | undefined;
    readonly periodMs?: number;
    readonly correctionMs?: number | undefined;
  },
): Promise<StoredWaveform | undefined> {
  const stepMs = Math.max(MIN_STEP_MS, Math.ceil((span.toMs - span.fromMs) / MAX_STEPS));
  const deviceSpan = { fromMs: span.fromMs - correctionMs, toMs: span.toMs - correctionMs };
  const steps = await reader.readSteps(series, deviceSpan, stepMs, periodMs);
  const levels = computeBaselines(steps, Math.floor((eventMs - span.fromMs) / stepMs));
  const length = Math.ceil((span.toMs - span.fromMs) / stepMs);
  const whole = computeMinMaxEnvelope(steps, levels, { length, stepMs });
  if (whole === undefined) return undefined;
  const near = triggerMs === undefined ? undefined : await readAroundTrigger(reader, series, triggerMs - correctionMs);
  const traces = near && computeTraces(near, levels);
  const toIso = (ms: number): string => new Date(ms).toISOString();
  return {
    unit: series[0]?.unit ?? null,
    ...(correctionMs !== 0 && { clock_correction_ms: correctionMs }),
    whole: { from: toIso(span.fromMs), step_ms: whole.stepMs, min: [...whole.min], max: [...whole.max] },
    near:
      traces === undefined
        ? null
        : {
            from: toIso(traces.fromMs + correctionMs),
            step_ms: traces.stepMs,
            traces: traces.traces.map(({ metric, values }) => ({ metric, values: [...values] })),
          },
  };
}

async function readAroundTrigger(reader: EvidenceReader, series: readonly LoadedSeries[], triggerMs: number) {
  const span = { fromMs: triggerMs - BEFORE_TRIGGER_MS, toMs: triggerMs + AFTER_TRIGGER_MS };
  const samples = [];
  for (const each of series) samples.push(...(await reader.readSamples(each, span)));
  return samples;
}
