/** Detects earthquake-like strong motion at one station. It needs no onset and no baseline. */
import { intensityOfMotion, MIN_WARNING_INTENSITY } from './intensity.ts';
import { predominantFrequencyHz, type OneSecondMotion, type PeakGroundMotion } from './motion.ts';

/** Seconds that strong motion must last: longer than a knock or a slammed door rings. */
export const MIN_STRONG_MOTION_DURATION_S = 3;
/** Number of independent sites that must measure strong motion for an alert. */
export const MIN_STRONG_MOTION_SITES = 2;

/**
 * Band of the predominant frequency (peak acceleration over peak velocity). Traffic, machines and thunder lie above it.
 */
export const MAX_FREQUENCY_HZ = 6;
const MIN_FREQUENCY_HZ = 0.2;
/** Minimum ratio of displacement to velocity. Earthquakes that are felt at separate sites radiate well below 3.5 Hz. */
const MIN_DISPLACEMENT_RATIO_S = 1 / (2 * Math.PI * 3.5);
/** Continuous random motion has a continuity of about 0.8; pile drivers and footsteps have pauses between impacts. */
const MIN_CONTINUITY = 0.45;
const MIN_SIGNAL_TO_NOISE = 2;
/**
 * Peak velocity of the noisiest usable sensor (MPU-6050 class). A higher baseline must have been measured during
 * shaking.
 */
const MAX_NOISE_VELOCITY_M_S = 0.0035;

/**
 * The intensity that was reached in each of the last seconds. Undefined below III, or for motion unlike an earthquake's.
 *
 * @param noise typical peaks of a quiet second
 */
export function sustainedIntensity(seconds: readonly OneSecondMotion[], noise: PeakGroundMotion): number | undefined {
  if (seconds.length < MIN_STRONG_MOTION_DURATION_S) return undefined;
  const minVelocity = MIN_SIGNAL_TO_NOISE * Math.min(noise.velocity, MAX_NOISE_VELOCITY_M_S);
  let lowest = Infinity;
  for (const second of seconds.slice(-MIN_STRONG_MOTION_DURATION_S)) {
    if (second.velocity < minVelocity || !isEarthquakeLike(second)) return undefined;
    lowest = Math.min(lowest, intensityOfMotion(second.acceleration, second.velocity));
  }
  return lowest >= MIN_WARNING_INTENSITY ? lowest : undefined;
}

/** The intensity of one second of motion; 0 if it contains an impact or an abrupt onset. */
export function intensityUnlessImpact({ acceleration, velocity, continuity }: OneSecondMotion): number {
  return continuity >= MIN_CONTINUITY ? intensityOfMotion(acceleration, velocity) : 0;
}

function isEarthquakeLike(second: OneSecondMotion): boolean {
  const { velocity, displacement, continuity } = second;
  const frequencyHz = predominantFrequencyHz(second);
  return (
    frequencyHz >= MIN_FREQUENCY_HZ &&
    frequencyHz <= MAX_FREQUENCY_HZ &&
    displacement >= MIN_DISPLACEMENT_RATIO_S * velocity &&
    continuity >= MIN_CONTINUITY
  );
}
