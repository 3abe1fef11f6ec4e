import type { WarnedPlace } from '../../contracts/api/alerts.ts';
import type { PlaceWarning } from '../../core/place-warning/decide.ts';
import { intensityToRomanNumeral, MIN_WARNING_INTENSITY } from '../../core/seismology/intensity.ts';
import { now } from '../api/clock.ts';
import { texts } from '../i18n/texts.ts';
import { assessPlace, formatCountdown, lowerEstimateOf, warningAt, type EarthquakeAlert } from './earthquake.ts';
import './warned-places.css';

/** Expected intensity and countdown for each place. */
export function WarnedPlaces({
  alert,
  places,
}: {
  readonly alert: EarthquakeAlert;
  readonly places: readonly WarnedPlace[];
}) {
  const t = texts.value;
  if (places.length === 0) return null;
  return (
    // Inside a live region, a screen reader would otherwise read every second of every countdown.
    <ul class="warned-places" aria-label={t.earthquake.expectedShaking} aria-live="off">
      {places.map((place) => {
        const warning = warningAt(assessPlace(alert, place), now.value);
        const countdown = formatCountdown(warning, t);
        return (
          <li key={place.id} class={`is-${warning.phase}`}>
            <span class="name">{place.name}</span>
            <IntensityBadge warning={warning} />
            {countdown !== undefined && <b>{countdown}</b>}
          </li>
        );
      })}
    </ul>
  );
}

/** The warned level, and the current estimate if that is lower. */
export function IntensityBadge({ warning }: { readonly warning: PlaceWarning }) {
  const t = texts.value.earthquake;
  const [level, lower] = [warning.level ?? MIN_WARNING_INTENSITY, lowerEstimateOf(warning)];
  return (
    <span class="intensity">
      <i>{intensityToRomanNumeral(level)}</i> {t.className(level)}
      {lower !== undefined && <div class="small soft">{t.latestEstimate(intensityToRomanNumeral(lower))}</div>}
    </span>
  );
}
