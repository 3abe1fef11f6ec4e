/** Adds one site's traces of several shocks onto each other. Where none runs, the site repeats its own noise. */
import { AXES, LEAD_S, sampleCountOf, type Trace } from './shock.ts';

export interface Layer {
  readonly trace: Trace;
  /** The trace has only noise until this many seconds after its origin. */
  readonly quietUntilS: number;
  /** Its origin, in seconds after the sequence's first. */
  readonly atS: number;
  readonly gain: number;
}

/** A trace fades in for a second, from this long before its quiet ends. */
const FADE_IN_LEAD_S = 3;
const FADE_OUT_S = 15;
const MAX_NOISE_S = 15;

/**
 * Returns the sum, and each layer alone, from `LEAD_S` before the first origin until `untilS` after it.
 *
 * @param keepS each trace is used until this long after its own origin
 */
export function mixTraces(layers: readonly Layer[], untilS: number, keepS: number) {
  const [first] = layers;
  if (first === undefined) throw new Error('a sequence has shocks');
  const { rateHz, fromS } = first.trace;
  const timesS = Array.from({ length: Math.round((LEAD_S + untilS) * rateHz) }, (_, index) => index / rateHz - LEAD_S);
  const placed = layers.map((layer) => placeLayer(layer, timesS, keepS));
  const noiseLength = Math.floor(Math.min(MAX_NOISE_S, first.quietUntilS - fromS) * rateHz);
  // Each trace brings noise of its own, so the repeated noise only makes up the missing power.
  const powers = new Float32Array(timesS.length);
  for (const { weights } of placed)
    for (const [index, weight] of weights.entries()) powers[index] = (powers[index] ?? 0) + weight ** 2;
  const axes = first.trace.axes.map((samples, axis) =>
    powers.map((power, index) => {
      const noise = Math.sqrt(Math.max(0, 1 - power)) * (samples[backAndForth(index, noiseLength)] ?? 0);
      return placed.reduce((total, layer) => total + (layer.axes[axis]?.[index] ?? 0), noise);
    }),
  );
  return { rateHz, axes, alone: placed.map((layer) => layer.axes) };
}

function placeLayer({ trace, quietUntilS, atS, gain }: Layer, timesS: readonly number[], keepS: number) {
  const fromS = Math.max(trace.fromS, quietUntilS - FADE_IN_LEAD_S);
  const untilS = Math.min(trace.fromS + (sampleCountOf(trace) - 1) / trace.rateHz, keepS);
  const ownTimesS = timesS.map((timeS) => timeS - atS);
  const weights = ownTimesS.map(
    (timeS) => gain * Math.max(0, Math.min(1, timeS - fromS, (untilS - timeS) / FADE_OUT_S)),
  );
  const axes = AXES.map((axis) =>
    Float32Array.from(ownTimesS, (timeS, index) => {
      const sample = trace.axes[axis]?.[Math.round((timeS - trace.fromS) * trace.rateHz)] ?? 0;
      return (weights[index] ?? 0) * sample;
    }),
  );
  return { weights, axes };
}

/** Repeats a stretch without a step at its ends. */
function backAndForth(index: number, length: number): number {
  const isForwards = index % (2 * length) < length;
  return isForwards ? index % length : length - 1 - (index % length);
}
