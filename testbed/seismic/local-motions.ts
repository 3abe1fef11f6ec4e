import type { Vector3 } from '../../firmware-sim/pack.ts';
import { uniformBetweenAt } from '../../firmware-sim/random.ts';
import {
  createBandNoise,
  scaleVector,
  ZERO_VECTOR,
  sumVectors,
  burstEnvelope,
  type AccelerationFunction,
} from '../../firmware-sim/scenarios/field/disturbance.ts';

export const GRAVITY_MS2 = 9.81;

/** Returns a value in [low, high), determined by the seed and the keys. */
type Draw = (low: number, high: number, ...keys: readonly number[]) => number;

/** Motions that affect a single sensor, as acceleration relative to rest with z up; zero before they start. */
const MOTIONS = {
  knock: createKnock,
  tipped: createTipping,
  truck: createTruck,
  train: createTrain,
  'pile-driver': createPileDriver,
  'carried-phone': createCarrying,
} satisfies Record<string, (draw: Draw, lengthS: number, seed: number) => AccelerationFunction>;

export type LocalDisturbanceKind = keyof typeof MOTIONS;

/** @param lengthS duration of the motion; a tipped sensor stays tipped afterwards */
export function createDisturbanceMotion(
  kind: LocalDisturbanceKind,
  seed: number,
  lengthS: number,
): AccelerationFunction {
  const motion = MOTIONS[kind]((low, high, ...keys) => uniformBetweenAt(low, high, seed, ...keys), lengthS, seed);
  return (elapsedS) => (elapsedS < 0 || (elapsedS > lengthS && kind !== 'tipped') ? ZERO_VECTOR : motion(elapsedS));
}

/** One to four blows on the wall or shelf, 2 to 8 m/s2 each. */
function createKnock(draw: Draw): AccelerationFunction {
  const blows = Array.from({ length: Math.floor(draw(1, 5, 1)) }, (_, number) => ({
    atS: number * draw(0.25, 0.6, 2),
    peakMs2: draw(2, 8, 3, number),
  }));
  const ring = createRinging(draw, draw(12, 22, 4), draw(0.06, 0.2, 5));
  return (elapsedS) => sumVectors(blows.map(({ atS, peakMs2 }) => scaleVector(ring(elapsedS - atS), peakMs2)));
}

/** The sensor tips by 30 to 90 degrees, which shifts gravity to another axis, and bounces on landing. */
function createTipping(draw: Draw): AccelerationFunction {
  const [fallS, finalAngle] = [draw(0.3, 0.6, 1), draw(Math.PI / 6, Math.PI / 2, 2)];
  const ring = createRinging(draw, draw(12, 22, 3), 0.15);
  return (elapsedS) =>
    sumVectors([tilted(finalAngle * Math.min(1, elapsedS / fallS) ** 2), scaleVector(ring(elapsedS - fallS), 15)]);
}

/** A heavy vehicle on an uneven road beside the building. */
function createTruck(draw: Draw, lengthS: number, seed: number): AccelerationFunction {
  const [rumble, strengthMs2] = [createBandNoise(4, 16, seed), draw(0.02, 0.1, 1)];
  return (elapsedS) => scaleVector(rumble(elapsedS), strengthMs2 * burstEnvelope(elapsedS, lengthS / 2));
}

/** A freight train some tens of metres away, with peaks of 0.2 to 0.8 m/s2 and the rhythm of its bogies. */
function createTrain(draw: Draw, lengthS: number, seed: number): AccelerationFunction {
  const [rumble, strengthMs2, bogieHz] = [createBandNoise(3, 20, seed), draw(0.07, 0.25, 1), draw(0.9, 1.8, 2)];
  return (elapsedS) => {
    const rhythm = 1 + 0.4 * Math.sin(2 * Math.PI * bogieHz * elapsedS);
    return scaleVector(rumble(elapsedS), strengthMs2 * rhythm * ramp(elapsedS, lengthS, 6));
  };
}

/** An impact hammer on the next plot: 35 to 60 blows a minute of 0.3 to 1.5 m/s2, with a slower surface wave. */
function createPileDriver(draw: Draw): AccelerationFunction {
  const [periodS, peakMs2] = [draw(1, 1.7, 1), draw(0.3, 1.5, 2)];
  const [body, surface] = [createRinging(draw, draw(12, 20, 3), 0.12), createRinging(draw, draw(4, 8, 4), 0.25)];
  return (elapsedS) => {
    const sinceS = elapsedS % periodS;
    const blowMs2 = peakMs2 * draw(0.8, 1.2, 5, Math.floor(elapsedS / periodS));
    return scaleVector(sumVectors([body(sinceS), scaleVector(surface(sinceS - 0.08), 0.4)]), blowMs2);
  };
}

/** Picked up, carried at a walk and put down again: steps and their harmonics, sway, and gravity turning with the hand. */
function createCarrying(draw: Draw, lengthS: number, seed: number): AccelerationFunction {
  const [stepHz, stepMs2, heldAngle] = [draw(1.6, 2.1, 1), draw(1.5, 3, 2), draw(0.4, 1.4, 3)];
  const [wander, jitter] = [createBandNoise(0.05, 0.6, seed, 1), createBandNoise(1, 15, seed, 2)];
  return (elapsedS) => {
    const [turn, pace] = wander(elapsedS);
    const step = 2 * Math.PI * stepHz * elapsedS + 0.5 * pace;
    const gait: Vector3 = [
      0.5 * Math.sin(step + 1),
      0.3 * Math.sin(step / 2),
      Math.sin(step) + 0.35 * Math.sin(2 * step) + 0.15 * Math.sin(3 * step),
    ];
    const share = ramp(elapsedS, lengthS, 1);
    return sumVectors([
      tilted(share * (heldAngle + 0.12 * turn)),
      scaleVector(gait, share * stepMs2),
      scaleVector(jitter(elapsedS), share * 0.4),
    ]);
  };
}

/** A damped oscillation that starts at 1, at a slightly different frequency on each axis. */
function createRinging(draw: Draw, hertz: number, decayS: number): AccelerationFunction {
  const [x = 1, y = 1, z = 1] = [0, 1, 2].map((axis) => 2 * Math.PI * hertz * draw(0.85, 1.1, 100, axis));
  return (elapsedS) => {
    if (elapsedS < 0) return ZERO_VECTOR;
    const along = (radiansPerS: number): number => Math.exp(-elapsedS / decayS) * Math.cos(radiansPerS * elapsedS);
    return [0.7 * along(x), 0.5 * along(y), along(z)];
  };
}

/** The change in measured gravity after a turn about y. */
function tilted(radians: number): Vector3 {
  return [GRAVITY_MS2 * Math.sin(radians), 0, GRAVITY_MS2 * (Math.cos(radians) - 1)];
}

/** Taper that rises from 0 to 1 over the first `rampS` seconds and falls to 0 over the last. */
function ramp(elapsedS: number, lengthS: number, rampS: number): number {
  return Math.sin((Math.PI / 2) * Math.min(1, elapsedS / rampS, (lengthS - elapsedS) / rampS)) ** 2;
}
