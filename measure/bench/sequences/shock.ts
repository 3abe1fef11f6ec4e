import type { Position } from '../../../core/geo/position.ts';

/** One site's evenly spaced samples of three axes, in gal and without offset. */
export interface Trace {
  readonly rateHz: number;
  /** Time of the first sample, in seconds after the origin. */
  readonly fromS: number;
  readonly axes: readonly Float32Array[];
}

export interface Hypocentre extends Position {
  readonly depthKm: number;
  readonly magnitude: number;
}

/** One earthquake, as a network recorded it. */
export interface Shock extends Hypocentre {
  /** By device. */
  readonly traces: ReadonlyMap<string, Trace & Position>;
}

/** A sequence begins this long before its first origin, so that the trigger rule has warmed up. */
export const LEAD_S = 28;
/** The first origin of every sequence, in Unix seconds. */
export const ORIGIN_S = 1_700_000_000;
export const GAL_PER_M_S2 = 100;
export const AXES = [0, 1, 2] as const;

export const sampleCountOf = ({ axes }: Pick<Trace, 'axes'>): number => axes[0]?.length ?? 0;
