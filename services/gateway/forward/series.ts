import { peakOf } from '../../../core/seismology/clipping.ts';
import { MAX_READINGS_PER_PACK } from '../../../core/telemetry/reading.ts';
import { seriesLength, type Series, type WaveformSeries } from '../queue/entry.ts';
import type { DecodedReading } from '../sources/decoder.ts';

/** By unit: enough decimals to resolve a tenth of a Raspberry Shake's count. More would only cost storage. */
const WAVEFORM_DECIMALS = new Map([
  ['m/s2', 7],
  ['m/s', 10],
  ['Pa', 6],
]);
/** Leaves room for all channels of a station in one pack. */
const MAX_WAVEFORM_SAMPLES = 250;

const timeUsOf = ({ time }: DecodedReading): number => Math.round(time * 1e6);

export const toScalarSeries = (readings: readonly DecodedReading[]): Series[] =>
  readings.map((reading) => ({
    n: reading.metric,
    u: reading.unit,
    t: timeUsOf(reading),
    v: reading.value,
    r: reading.raw,
    restated: reading.isRestated,
  }));

/** Converts the samples of one channel. Samples that do not fit the compact form become single readings. */
export function toWaveformSeries(samples: readonly DecodedReading[]): Series[] {
  const [first, second] = samples;
  const decimals = WAVEFORM_DECIMALS.get(first?.unit ?? '');
  if (first === undefined || second === undefined || decimals === undefined) return toScalarSeries(samples);
  const t = timeUsOf(first);
  const dt = timeUsOf(second) - t;
  const scale = 10 ** decimals;
  const vi = samples.map(({ value }) => Math.round(Number(value) * scale) + 0);
  const fits =
    samples.length <= MAX_WAVEFORM_SAMPLES &&
    vi.every((sample) => (sample | 0) === sample) &&
    samples.every((each, index) => each.metric === first.metric && Math.abs(timeUsOf(each) - t - index * dt) <= 1);
  const waveform: WaveformSeries = { n: first.metric, u: first.unit, t, dt, e: -decimals, vi };
  return fits && dt > 0 ? [waveform] : toScalarSeries(samples);
}

/** Very strong motion gets fewer decimals, so that its samples fit into 32 bits. */
export function toCompactSeries(n: string, u: string, t: number, dt: number, samples: readonly number[]): Series {
  const peak = peakOf(samples);
  const decimals = Math.min(WAVEFORM_DECIMALS.get(u) ?? 0, Math.floor(Math.log10(2e9 / peak)));
  const scale = 10 ** decimals;
  // `JSON.stringify` has a fast path for packed arrays, which `map` does not return once it is optimised.
  const vi = samples.slice();
  for (let at = 0; at < vi.length; at += 1) vi[at] = Math.round((vi[at] ?? 0) * scale) + 0;
  return { n, u, t, dt, e: -decimals, vi };
}

/** Splits items, in order, into groups that fit into one pack. */
export function splitIntoPacks<Item>(items: readonly Item[], readingsOf: (item: Item) => number): Item[][] {
  const packs: Item[][] = [];
  let room = 0;
  for (const item of items) {
    const readings = readingsOf(item);
    if (readings > room) {
      packs.push([]);
      room = MAX_READINGS_PER_PACK;
    }
    packs.at(-1)?.push(item);
    room -= readings;
  }
  return packs;
}

export const splitSeries = (series: readonly Series[]): Series[][] => splitIntoPacks(series, seriesLength);

/** SenML JSON with one record per series, so that the pointer of an error is an index into `series`. */
export function encodePack(series: readonly Series[]): string {
  return JSON.stringify(
    series.map((each) => {
      const { n } = each;
      const u = each.u ?? undefined;
      const t = each.t / 1e6;
      if ('vi' in each) return { n, u, t, dt_: each.dt / 1e6, e_: each.e, vi_: each.vi };
      if (typeof each.v === 'string') return { n, t, vs: each.v };
      return typeof each.v === 'boolean' ? { n, u, t, vb: each.v, restated: each.restated } : { n, u, t, v: each.v };
    }),
  );
}
