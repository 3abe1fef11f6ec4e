import type { ReplayPack } from '../../core/detection/engine/detection-replay.ts';
import type { NumericReading } from '../../core/detection/state/reading-evaluation.ts';

/** Raspberry Shake models, by the axes of their geophones; a 4D has an accelerometer too. */
export type StationModel = 'accelerometer' | '1D' | '3D' | '4D';

/** A Shake's geophone is flat from about 0.7 Hz, clips at 21 mm/s, and has an offset. */
const CORNER = 2 * Math.PI * 0.7;
const CLIP_M_S = 0.021;
const OFFSET_M_S = 4e-5;

/** Turns recorded acceleration into the messages of Shakes at the same places. A 4D sends its geophone first. */
export function asShakePacks(packs: readonly ReplayPack[], modelOf: (device: string) => StationModel): ReplayPack[] {
  const filters = new Map<string, { band: number; low: number }>();
  return packs.flatMap((pack) => {
    const model = modelOf(pack.device);
    if (model === 'accelerometer') return [pack];
    const times = pack.readings.filter(({ metric }) => metric === 'acc_z').map(({ timeUs }) => timeUs);
    const gain = (CORNER * ((times[1] ?? 0) - (times[0] ?? 0))) / 2e6;
    if (gain <= 0) return [];
    const readings = pack.readings.flatMap(({ device, metric, timeUs, value }): NumericReading[] => {
      if (model !== '3D' && metric !== 'acc_z') return [];
      const filter = filters.get(device + metric) ?? { band: 0, low: value };
      // The band-pass output of a state-variable filter is the integral of its high-pass output.
      const high = (value - (Math.SQRT2 + gain) * filter.band - filter.low) / (1 + gain * (Math.SQRT2 + gain));
      const band = gain * high + filter.band;
      filters.set(device + metric, { band: band + gain * high, low: filter.low + 2 * gain * band });
      const velocity = Math.max(-CLIP_M_S, Math.min(CLIP_M_S, band / CORNER + OFFSET_M_S));
      return [{ device, metric: metric.replace('acc', 'vel'), timeUs, value: velocity, unit: 'm/s' }];
    });
    return model === '4D' ? [{ ...pack, readings }, pack] : [{ ...pack, readings }];
  });
}
