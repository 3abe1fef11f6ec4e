import type { PublicAlert } from '../../../contracts/api/public.ts';
import { distanceM } from '../../../core/geo/position.ts';
import { assess, atPoint } from '../../../core/place-warning/assess.ts';
import type { Earthquake } from '../../../core/place-warning/earthquake.ts';
import { intensityClass, intensityToRomanNumeral } from '../../../core/seismology/intensity.ts';
import { choosePlace, place, texts } from '../state/choices.ts';
import { toPosition } from '../state/earthquakes.ts';
import { SAME_PLACE_M } from '../state/towns.ts';
import { describeLevel } from '../texts/describe.ts';

const MAX_PLACES = 4;

interface Props {
  readonly earthquake: Earthquake;
  readonly places: PublicAlert['places'];
  /** A warning lists the highest intensity, and a report the current estimate, which its map shows. */
  readonly by: 'intensity' | 'estimate';
}

/** Somebody without a place can choose one of these with a tap, and gets its countdown. */
export function OtherPlaces({ earthquake, places: listed = [], by }: Props) {
  const own = place.value;
  const places = listed
    .map((each) => ({
      ...each,
      intensity: assess(earthquake, atPoint(toPosition(each.position)))[by] ?? each.intensity,
    }))
    .filter(({ position }) => own === undefined || distanceM(own, toPosition(position)) > SAME_PLACE_M)
    .slice(0, MAX_PLACES);
  if (places.length === 0) return null;
  return (
    <ul class="other-places" aria-label={texts.value.warning.elsewhere}>
      {places.map(({ id, name, intensity, position }) => (
        <li key={id}>
          {own === undefined ? (
            <button onClick={() => choosePlace({ name, ...toPosition(position) })}>{name}</button>
          ) : (
            <span>{name}</span>
          )}{' '}
          {describeLevel(intensityClass(intensity))} ({intensityToRomanNumeral(intensity)})
        </li>
      ))}
    </ul>
  );
}
