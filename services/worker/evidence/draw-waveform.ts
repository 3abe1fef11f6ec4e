import type { Waveform } from '../../../contracts/api/alerts.ts';
import { computeEnvelope, computeTraces, computeBaselines } from '../../../core/alerts/waveform.ts';
import type { Measured, Span } from './measured.ts';

/** Of what one device has measured. */
export interface MeasuredMetrics {
  readonly device: string;
  readonly metrics: readonly string[];
  readonly unit: string | null;
}

export type KeptWaveform = Omit<Waveform, 'device'>;

const SHORTEST_STEP_MS = 250;
const MOST_STEPS = 400;
const BEFORE_TRIGGER_MS = 3000;
const AFTER_TRIGGER_MS = 9000;

/**
 * @param eventMs   what came before it is quiet
 * @param triggerMs of a voter, which is shown closely
 */
export async function drawWaveform(
  measured: Measured,
  { device, metrics, unit }: MeasuredMetrics,
  {
    span,
    eventMs,
    triggerMs,
  }: { readonly span: Span; readonly eventMs: number; readonly triggerMs?: number | undefined },
): Promise<KeptWaveform | undefined> {
  const stepMs = Math.max(SHORTEST_STEP_MS, Math.ceil((span.toMs - span.fromMs) / MOST_STEPS));
  const steps = await measured.readSteps(device, metrics, span, stepMs);
  const levels = computeBaselines(steps, Math.floor((eventMs - span.fromMs) / stepMs));
  const length = Math.ceil((span.toMs - span.fromMs) / stepMs);
  const whole = computeEnvelope(steps, levels, { length, stepMs });
  if (whole === undefined) return undefined;
  const near = triggerMs === undefined ? undefined : await readNear(measured, { device, metrics }, triggerMs);
  const traces = near && computeTraces(near, levels);
  const momentOf = (ms: number): string => new Date(ms).toISOString();
  return {
    unit,
    whole: { from: momentOf(span.fromMs), step_ms: whole.stepMs, min: [...whole.min], max: [...whole.max] },
    near:
      traces === undefined
        ? null
        : {
            from: momentOf(traces.fromMs),
            step_ms: traces.stepMs,
            traces: traces.traces.map(({ metric, values }) => ({ metric, values: [...values] })),
          },
  };
}

async function readNear(measured: Measured, { device, metrics }: Omit<MeasuredMetrics, 'unit'>, triggerMs: number) {
  const span = { fromMs: triggerMs - BEFORE_TRIGGER_MS, toMs: triggerMs + AFTER_TRIGGER_MS };
  const samples = [];
  for (const metric of metrics) samples.push(...(await measured.readSamples(device, metric, span)));
  return samples;
}
