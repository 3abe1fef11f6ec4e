/** The intensity that each device recorded, for recordings that come without `observed.json`. */
import { HighPassFilter } from '../../../core/detection/signal/high-pass.ts';
import { intensityOfMotion } from '../../../core/seismology/intensity.ts';
import type { RecordedSecond } from '../../../firmware-sim/replay/recording.ts';
import type { CataloguedQuake, SiteIntensityObservation } from './network-folder.ts';
import type { Recording } from './replay-recording.ts';

/** Removes the offset before integration, and the drift after it. */
const HIGH_PASS_HZ = 0.1;
const CLASSES = [3, 4, 5, 6, 7];

export function observeShaking(recording: Recording, quake: CataloguedQuake): readonly SiteIntensityObservation[] {
  return [...Map.groupBy(recording, ({ device_id: device }) => device)].map(([device, seconds]) => {
    const axes = (['x', 'y', 'z'] as const).map((axis) => observeAxis(seconds, axis, quake.originUs / 1e6));
    const firstS = CLASSES.map((level, index) => {
      const atS = Math.min(...axes.map(({ reachedS }) => reachedS[index] ?? Infinity));
      return [level.toFixed(1), Number.isFinite(atS) ? atS : null] as const;
    });
    const highest = Math.max(...axes.map((axis) => axis.highest));
    return { device, mmi_both: highest, first_both_s: Object.fromEntries(firstS), scored: true };
  });
}

function observeAxis(seconds: readonly RecordedSecond[], axis: 'x' | 'y' | 'z', originS: number) {
  const offset = new HighPassFilter(HIGH_PASS_HZ, [(seconds[0]?.[axis][0] ?? 0) / 100, 0, 0]);
  const drift = new HighPassFilter(HIGH_PASS_HZ, [0, 0, 0]);
  const reachedS: number[] = [];
  let [integral, highest] = [0, 1];
  for (const { [axis]: samples, sr: rateHz, device_t: lastS } of seconds) {
    for (const [index, gal] of samples.entries()) {
      const acceleration = offset.add(gal / 100, 1 / rateHz);
      integral += acceleration / rateHz;
      const velocity = drift.add(integral, 1 / rateHz);
      const atS = lastS - (samples.length - 1 - index) / rateHz - originS;
      if (atS >= 0) highest = Math.max(highest, intensityOfMotion(Math.abs(acceleration), Math.abs(velocity)));
      while (highest >= (CLASSES[reachedS.length] ?? Infinity)) reachedS.push(atS);
    }
  }
  return { highest, reachedS };
}
