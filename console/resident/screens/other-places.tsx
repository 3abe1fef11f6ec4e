import type { PublicAlert } from '../../../contracts/api/public.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import { DEFAULT_PREFERENCES } from '../../../core/place-warning/decide.ts';
import type { Earthquake } from '../../../core/place-warning/earthquake.ts';
import { intensityClass, MIN_WARNING_INTENSITY } from '../../../core/seismology/intensity.ts';
import { summarisePlace } from '../../../core/track-record/place-summary.ts';
import { choosePlace, place, texts } from '../state/choices.ts';
import { toPosition, viewFrom } from '../state/earthquakes.ts';
import { SAME_PLACE_M } from '../state/towns.ts';
import { describeLevel, withNumeral } from '../texts/describe.ts';

const MAX_PLACES = 4;

interface Props {
  readonly earthquake: Earthquake;
  readonly details: PublicAlert | undefined;
  readonly nowMs: number;
}

/** Somebody without a place can choose one of these with a tap, and gets its countdown. */
export function OtherPlaces({ earthquake, details, nowMs }: Props) {
  const own = place.value;
  const levelAt = (position: Position): number | undefined => {
    const local = viewFrom(earthquake, position, DEFAULT_PREFERENCES, nowMs);
    return nowMs < local.endsMs ? local.level : summarisePlace(local, position, details).level;
  };
  const places = (details?.places ?? [])
    .filter(({ position }) => own === undefined || distanceM(own, toPosition(position)) > SAME_PLACE_M)
    .slice(0, MAX_PLACES)
    .map((each) => ({ ...each, level: levelAt(toPosition(each.position)) ?? intensityClass(each.intensity) }));
  if (places.length === 0) return null;
  return (
    <ul class="other-places" aria-label={texts.value.warning.elsewhere}>
      {places.map(({ id, name, level, position }) => (
        <li key={id}>
          {own === undefined ? (
            <button onClick={() => choosePlace({ name, ...toPosition(position) })}>{name}</button>
          ) : (
            <span>{name}</span>
          )}{' '}
          {level < MIN_WARNING_INTENSITY
            ? texts.value.quake.shaking(describeLevel(level))
            : withNumeral(describeLevel(level), level)}
        </li>
      ))}
    </ul>
  );
}
