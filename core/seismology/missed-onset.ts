/** Recognises motion whose onset fell into a gap in the station's data, or before its start. */
import type { MotionSinceOnset } from './motion.ts';

/**
 * How soon after the data has resumed motion must begin to have been under way. A sharp onset shows at once; without
 * one, the filters must settle first. A background of shaking shows it for as long as the noise level is unknown.
 */
const WITHIN_US = { sharp: 500_000, emergent: 6e6, shaking: 20e6 };
/** Above the peak noise of the noisiest usable sensor (MPU-6050 class). */
const SHAKING_M_S2 = 0.2;
/** After this time a new arrival is unlikely to be a later phase of the missed earthquake, and counts again. */
const DISTRUST_US = 60e6;

/** Whether the station was already moving when its data resumed, so that this onset is only the end of the gap. */
export function isOnsetMissed({ onsetUs, isSharp, background }: MotionSinceOnset, resumedUs: number): boolean {
  const kind = background.acceleration > SHAKING_M_S2 ? 'shaking' : isSharp ? 'sharp' : 'emergent';
  return onsetUs - resumedUs < WITHIN_US[kind];
}

/** Whether an arrival may still belong to the earthquake whose onset was missed. */
export const followsMissedOnset = (onsetUs: number, resumedUs: number): boolean => onsetUs - resumedUs < DISTRUST_US;
