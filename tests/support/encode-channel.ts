import { ChannelEncoder } from '../../core/seismic-formats/miniseed/channel-encoder.ts';
import { readTraces } from './miniseed-traces.ts';

export const CHANNEL = {
  network: 'XX',
  station: 'A1',
  location: '',
  channel: 'HNZ',
  countsPerUnit: 1e6,
  nominalRateHz: 100,
};

interface Options {
  readonly perMessage?: number;
  readonly lookAhead?: number;
  readonly values?: readonly number[];
  readonly range?: { readonly fromUs: number; readonly toUs: number };
}

/** Unless values are given, each sample's count is its index. */
export function encode(timesUs: readonly number[], { perMessage = 100, lookAhead, values, range }: Options = {}) {
  const encoder = new ChannelEncoder({ ...CHANNEL, windows: [range ?? { fromUs: 0, toUs: Infinity }] }, lookAhead);
  const all = {
    timesUs: Float64Array.from(timesUs),
    values: Float64Array.from(values ?? timesUs.map((_, i) => i / 1e6)),
  };
  const messages = Array.from({ length: Math.ceil(timesUs.length / perMessage) }, (_, index) => {
    const part = [index * perMessage, (index + 1) * perMessage] as const;
    return { timesUs: all.timesUs.subarray(...part), values: all.values.subarray(...part) };
  });
  const bytes = Buffer.concat([...encoder.push(messages), ...encoder.end()]);
  return { bytes, traces: readTraces(bytes) };
}

export const lengthsOf = (traces: readonly { counts: number[] }[]): number[] =>
  traces.map(({ counts }) => counts.length);
