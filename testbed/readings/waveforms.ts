import type { AdmittedPack } from '../../contracts/redis/admitted-pack.ts';
import { compressIntoChunks } from '../../core/telemetry/chunk/pack-columns.ts';
import { metricName } from './packs.ts';

export interface Waveform {
  readonly device: string;
  readonly timesUs: readonly number[];
  /** The value of each metric at a time. */
  readonly metrics: Readonly<Record<string, (timeUs: number, index: number) => number | string>>;
  /** Defaults to the last timestamp. */
  readonly createdUs?: number;
  /** Defaults to `createdUs`. */
  readonly receivedUs?: number;
}

export const evenTimes = (firstUs: number, count: number, stepUs = 10_000): number[] =>
  Array.from({ length: count }, (_, index) => firstUs + index * stepUs);

/** Eight bits of noise that depend only on the time, so that overlapping messages agree. */
export const noise = (timeUs: number): number => (((timeUs % 1_000_003) * 7919) % 251) / 1e4;

/** A message as ingest logs it while chunks are disabled. */
export function rowPack(waveform: Waveform): AdmittedPack {
  const { device, timesUs } = waveform;
  const createdUs = waveform.createdUs ?? timesUs.at(-1) ?? 0;
  const receivedUs = waveform.receivedUs ?? createdUs;
  const metrics = Object.entries(waveform.metrics);
  return {
    device,
    key: 'thumbprint',
    nonce: receivedUs,
    created_us: createdUs,
    received_us: receivedUs,
    metrics: metrics.map(([name]) => metricName(name)),
    units: metrics.map(() => 'm/s2'),
    metric: timesUs.flatMap(() => metrics.map((_, index) => index)),
    time_us: timesUs.flatMap((timeUs) => metrics.map(() => timeUs)),
    value: timesUs.flatMap((timeUs, index) => metrics.map(([, valueAt]) => valueAt(timeUs, index))),
  };
}

export const chunkPack = (waveform: Waveform): AdmittedPack => compressIntoChunks(rowPack(waveform));
