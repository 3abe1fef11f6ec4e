import { coarsenEpicentre } from '../../core/geo/coarsen.ts';
import { intensityRingsForMagnitude, type ShakingEstimate } from '../../core/seismology/shaking.ts';

/** `evidence.shaking` of a located earthquake. @param before its previous version, whose warned area is retained */
export function shakingOfMagnitude(
  epicentre: { lat: number; lon: number },
  magnitude: number,
  before?: ShakingEstimate,
): ShakingEstimate {
  const source = { ...coarsenEpicentre(epicentre), rings: intensityRingsForMagnitude(magnitude) };
  const anchor = before?.anchor ?? coarsenEpicentre(epicentre);
  return { magnitude, source, anchor, sites: [], warned: [...(before?.warned ?? []), source], s_wave_m_s: 3700 };
}
