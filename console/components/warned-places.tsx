import type { WarnedPlace } from '../../contracts/api/alerts.ts';
import { intensityClass, intensityToRomanNumeral } from '../../core/seismology/intensity.ts';
import { now } from '../api/clock.ts';
import { texts } from '../i18n/texts.ts';
import { formatCountdown, shakingStatusAt, shakingPeriod, type EarthquakeAlert } from './earthquake.ts';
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
        const period = shakingPeriod(alert, place);
        return (
          <li key={place.id} class={period && `is-${shakingStatusAt(period, now.value)}`}>
            <span class="name">{place.name}</span>
            <IntensityBadge value={place.intensity} />
            {period !== undefined && <b>{formatCountdown(period, now.value, t)}</b>}
          </li>
        );
      })}
    </ul>
  );
}

export function IntensityBadge({ value }: { readonly value: number }) {
  return (
    <span class="intensity">
      <i>{intensityToRomanNumeral(value)}</i> {texts.value.earthquake.className(intensityClass(value))}
    </span>
  );
}
