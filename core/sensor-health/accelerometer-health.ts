/**
 * Derives an accelerometer's health from successive windows. Shaking must never look like a fault, so the noise level
 * is that of the quietest recent window, and tilt and scale are taken only from consecutive windows that agree.
 */
import type { AxisStats } from './axis-window.ts';

type Vector = readonly number[];

interface Block {
  readonly fromUs: number;
  /** RMS of the quietest window, m/s². */
  readonly quietest: number;
  readonly gaps: number;
  readonly missingUs: number;
  readonly spanUs: number;
}

export interface AccelerometerHealth {
  readonly windows: number;
  readonly rateHz: number;
  /** The current block, then the previous one. */
  readonly blocks: readonly Block[];
  /** Above 0 while most samples differ from their predecessor, as with any sensor that resolves its own noise. */
  readonly liveliness: number;
  /** Mean of each axis in the last window. */
  readonly mean: Vector;
  /** Magnitude of the mean at rest: gravity, or about 0 if the firmware removes it. */
  readonly gravity?: number | undefined;
  /** Direction of gravity as mounted. */
  readonly mounting?: Vector | undefined;
  readonly tilt?: { readonly degrees: number; readonly sinceUs?: number | undefined } | undefined;
  readonly clipping?: { readonly level: number; readonly atUs: number } | undefined;
}

export const GRAVITY = 9.806_65;
export const MAX_TILT_DEGREES = 5;
const BLOCK_US = 600e6;
/** Clipping is reported for this long, and a new orientation is accepted as the mounting after this long. */
const REMEMBER_US = 86_400e6;
/** Means of consecutive windows agree within this share of their magnitude, or this many m/s². */
const STEADY = { share: 0.02, absolute: 0.02 };
/** A sensor that freezes has one partly flat window, so it takes two to show that flat stretches are normal. */
const FULL_LIVELINESS = 2;

/** @param nowUs server time */
export function updateAccelerometerHealth(
  before: AccelerometerHealth | undefined,
  axes: readonly AxisStats[],
  nowUs: number,
): AccelerometerHealth {
  const mean = axes.map((axis) => axis.mean);
  const clipLevel = axes.find((axis) => axis.clipLevel !== undefined)?.clipLevel;
  const clipping = clipLevel === undefined ? before?.clipping : { level: clipLevel, atUs: nowUs };
  const isSteady = before !== undefined && agree(before.mean, mean) && !isShaking(axes, mean);
  const { gravity, mounting, tilt } = (isSteady ? atRest(before, mean, nowUs) : before) ?? {};
  return {
    windows: (before?.windows ?? 0) + 1,
    rateHz: Math.min(...axes.map((axis) => axis.rateHz)),
    blocks: nextBlocks(before?.blocks ?? [], axes, nowUs),
    liveliness: nextLiveliness(before?.liveliness ?? 0, Math.max(...axes.map((axis) => axis.changedShare))),
    mean,
    gravity,
    mounting,
    tilt,
    clipping: clipping !== undefined && nowUs - clipping.atUs < REMEMBER_US ? clipping : undefined,
  };
}

/** RMS of the acceleration vector at rest, m/s². */
export function noiseFloorOf({ blocks }: AccelerometerHealth): number {
  return Math.min(...blocks.map(({ quietest }) => quietest));
}

/** Gap statistics over the last 10 to 20 minutes. */
export function sampleGapStatsOf({ blocks }: AccelerometerHealth): {
  readonly count: number;
  readonly missingShare: number;
} {
  const total = (field: keyof Block): number => blocks.reduce((sum, block) => sum + block[field], 0);
  return { count: total('gaps'), missingShare: total('missingUs') / Math.max(1, total('spanUs')) };
}

function nextBlocks(blocks: readonly Block[], axes: readonly AxisStats[], nowUs: number): readonly Block[] {
  const rms = rmsOf(axes);
  const { gaps = 0, missingUs = 0, spanUs = 0 } = axes.toSorted((a, b) => b.missingUs - a.missingUs)[0] ?? {};
  const [current, ...older] = blocks;
  if (current === undefined || nowUs - current.fromUs >= BLOCK_US) {
    return [{ fromUs: nowUs, quietest: rms, gaps, missingUs, spanUs }, ...blocks.slice(0, 1)];
  }
  const grown = {
    fromUs: current.fromUs,
    quietest: Math.min(current.quietest, rms),
    gaps: current.gaps + gaps,
    missingUs: current.missingUs + missingUs,
    spanUs: current.spanUs + spanUs,
  };
  return [grown, ...older];
}

function nextLiveliness(before: number, changedShare: number): number {
  if (changedShare === 0) return before;
  return changedShare >= 0.5 ? FULL_LIVELINESS : Math.max(0, before - 1);
}

function atRest(
  before: AccelerometerHealth,
  mean: Vector,
  nowUs: number,
): Pick<AccelerometerHealth, 'gravity' | 'mounting' | 'tilt'> {
  const gravity = Math.hypot(...mean);
  if (mean.length < 3 || Math.abs(gravity / GRAVITY - 1) > 0.2) return { gravity };
  const { mounting = mean } = before;
  const degrees = degreesBetween(mounting, mean);
  if (degrees <= MAX_TILT_DEGREES) return { gravity, mounting, tilt: { degrees } };
  const sinceUs = before.tilt?.sinceUs ?? nowUs;
  if (nowUs - sinceUs >= REMEMBER_US) return { gravity, mounting: mean, tilt: { degrees: 0 } };
  return { gravity, mounting, tilt: { degrees, sinceUs } };
}

function rmsOf(axes: readonly AxisStats[]): number {
  return Math.sqrt(axes.reduce((sum, { variance }) => sum + variance, 0));
}

/** Shaking shifts the mean, especially when it clips. */
function isShaking(axes: readonly AxisStats[], mean: Vector): boolean {
  return rmsOf(axes) > 0.1 * Math.max(1, Math.hypot(...mean));
}

function agree(a: Vector, b: Vector): boolean {
  const distance = Math.hypot(...a.map((value, axis) => value - (b[axis] ?? 0)));
  return a.length === b.length && distance <= Math.max(STEADY.absolute, STEADY.share * Math.hypot(...a));
}

function degreesBetween(a: Vector, b: Vector): number {
  const dot = a.reduce((sum, value, axis) => sum + value * (b[axis] ?? 0), 0);
  const cosine = dot / (Math.hypot(...a) * Math.hypot(...b));
  return (Math.acos(Math.max(-1, Math.min(1, cosine))) * 180) / Math.PI;
}
