import type { Layout, Part } from './build-sequence.ts';
import type { SimulatedShock } from './simulate-shock.ts';

/** A foreshock, an aftershock, a local shock during a distant one, and two at once. */
export type SequenceKind = 'fore' | 'after' | 'during' | 'twin';

/** A string is the name of a recording. */
export type ShockSource = SimulatedShock | string;

export interface SequenceCase {
  readonly name: string;
  readonly kind: SequenceKind;
  readonly parts: readonly Part<ShockSource>[];
  readonly layout: Layout;
}

type ScaledShock = readonly [shock: ShockSource, gain?: number];

export const FORESHOCK_GAPS_S = [5, 20, 60, 120];
export const AFTERSHOCK_GAPS_S = [30, 60, 120, 300];

export const partAt = (atS: number, ...[shock, gain = 1]: ScaledShock): Part<ShockSource> => ({ shock, atS, gain });

/** One case for each gap between two shocks. */
export function pairs(
  name: string,
  kind: SequenceKind,
  first: ScaledShock,
  second: ScaledShock,
  gapsS: readonly number[],
  layout: Layout,
): SequenceCase[] {
  return gapsS.map((gapS) => ({
    name: `${name} ${kind} ${gapS}`,
    kind,
    parts: [partAt(0, ...first), partAt(gapS, ...second)],
    layout,
  }));
}
