import type { Vector3 } from '../pack.ts';
import { siteAmplificationAt, logAttenuationAt, geometricSpreadingAt } from './attenuation.ts';
import type { SeismicPhaseModel } from './synthesis.ts';

export const P_SPEED_KM_S = 6;
export const S_SPEED_KM_S = 3.5;

export interface SeismicPhase {
  readonly speedKmS: number;
  /** Radiation pattern, averaged over all directions. */
  readonly radiation: number;
  /** Partition of the amplitude onto x, y and z (vertical). */
  readonly partition: Vector3;
}

export const SEISMIC_PHASES: readonly SeismicPhase[] = [
  { speedKmS: P_SPEED_KM_S, radiation: 0.33, partition: [0.4, 0.4, 0.82] },
  { speedKmS: S_SPEED_KM_S, radiation: 0.55, partition: [0.71, 0.71, 0.4] },
];

const DENSITY_KG_M3 = 2800;
const FREE_SURFACE = 2;
/** Scattering lengthens the shaking with distance. */
const PATH_S_PER_KM = 0.05;
/** Scattered waves that follow each phase: amplitude relative to its peak, and decay time. */
const CODA = { level: 0.1, decayS: 8 };
const MAX_LENGTH_S = 100;

/** The stochastic point-source method (Boore 2003) with parameters typical of active crust. */
export function createSeismicPhaseModel(phase: SeismicPhase, magnitude: number, distanceKm: number): SeismicPhaseModel {
  const momentNm = 10 ** (1.5 * magnitude + 9.05);
  // Two Brune spectra, for the whole rupture and for its patches (Atkinson and Silva 2000). A single corner
  // overstates the displacement of large earthquakes.
  const ruptureHz = 10 ** (2.181 - 0.496 * magnitude);
  const cornerHz = 10 ** (2.41 - 0.408 * magnitude);
  const patchShare = Math.min(1, 10 ** (0.605 - 0.255 * magnitude));
  const sourceAt = (hertz: number): number =>
    patchShare + ((1 - patchShare) * (1 + (hertz / cornerHz) ** 2)) / (1 + (hertz / ruptureHz) ** 2);
  // Most of a large rupture is far from any one site, so amplitudes saturate near it.
  const effectiveKm = Math.hypot(distanceKm, 10 ** (0.235 * magnitude - 0.405));
  const radiated = (phase.radiation * FREE_SURFACE) / (4 * Math.PI * DENSITY_KG_M3 * (phase.speedKmS * 1000) ** 3);
  const plateau = radiated * momentNm * (2 * Math.PI * cornerHz) ** 2 * geometricSpreadingAt(effectiveKm);
  const durationS = 0.5 / ruptureHz + PATH_S_PER_KM * distanceKm;
  return {
    cornerHz,
    logAmplitudeAt: (hertz) =>
      Math.log(plateau * sourceAt(hertz) * siteAmplificationAt(hertz)) +
      logAttenuationAt(hertz, effectiveKm / phase.speedKmS),
    envelopeAt: (elapsedS) => envelopeAt(elapsedS, durationS),
    lengthS: Math.min(MAX_LENGTH_S, 3 * durationS + 4 * CODA.decayS),
  };
}

/** Saragoni-Hart window (1 at 0.4 durations, 0.05 at two), followed by the coda. */
function envelopeAt(elapsedS: number, durationS: number): number {
  const peakS = 0.4 * durationS;
  const direct = ((elapsedS / peakS) * Math.exp(1 - elapsedS / peakS)) ** 1.253;
  if (elapsedS < peakS) return direct;
  return Math.max(direct, CODA.level * Math.exp(-(elapsedS - peakS) / (CODA.decayS + durationS / 2)));
}
