/** A town whose shaking dies down after an M6.5, and then returns too gradually for any onset. */
import { atKm, quakeAt, START_US, stationsAt, type Motion, type Recording } from './simulated-stations.ts';

export const TOWN = stationsAt([
  [0, 0],
  [4, 3],
  [-5, 2],
  [2, -5],
  [-3, -4],
  [6, -2],
]);

export const SECOND_PEAK_S = 42;
const E_FOLDING_S = 5;
const ANGULAR_FREQUENCY = 12;
const SWELL_FROM_S = 22;

function swell(peakMS2: number): Motion {
  return ({ index }, elapsedS) => {
    if (elapsedS < SWELL_FROM_S) return [0, 0, 0];
    const amplitude = peakMS2 * Math.exp(-Math.abs(elapsedS - SECOND_PEAK_S) / E_FOLDING_S);
    const phase = ANGULAR_FREQUENCY * elapsedS + index;
    return [amplitude * Math.sin(phase), amplitude * Math.cos(phase), 0];
  };
}

export const RENEWED_UNTIL_S = 52;

export function renewedShaking(startUs = START_US): Recording {
  const motions = [quakeAt(atKm(-27, -18), 6.5, 5, startUs), swell(0.6)];
  return { stations: TOWN, startUs, motions, untilS: RENEWED_UNTIL_S };
}
