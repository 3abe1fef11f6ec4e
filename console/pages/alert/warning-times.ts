import type { AlertDetails, WarnedPlace } from '../../../contracts/api/alerts.ts';
import { WARNING_INTENSITY } from '../../../core/seismology/intensity.ts';
import { intensityAt } from '../../../core/seismology/shaking.ts';
import { positionOf } from '../../pieces/arrivals.ts';

/**
 * Seconds from the first version that warned a place to its S wave; negative if the wave came first. A distant place is often
 * warned only after the magnitude has grown. Undefined without an origin.
 */
export function warningTimeS(
  { transitions }: Pick<AlertDetails, 'transitions'>,
  place: WarnedPlace,
): number | undefined {
  const position = positionOf(place.position);
  const first = transitions.find(
    ({ evidence }) => intensityAt(evidence.shaking?.warned ?? [], position) >= WARNING_INTENSITY,
  );
  if (first === undefined || place.arrives_at === null) return undefined;
  return (Date.parse(place.arrives_at) - Date.parse(first.decided_at)) / 1000;
}
