import type { PublicAlert } from '../../../contracts/api/public.ts';
import { now } from '../../api/clock.ts';
import { formatClock, roundDuration } from '../../format/times.ts';
import { summariseEarthquake } from '../../components/earthquake.ts';
import { Icon, severityIcon } from '../../components/icon.tsx';
import { WarnedPlaces } from '../../components/warned-places.tsx';
import { userLocale, texts } from '../../i18n/texts.ts';
import { withOwnPlace, type SubscriptionArea } from './area.ts';
import { formatPublicAlertTitle } from './alert-title.ts';

const MAX_PLACES = 6;
const MAX_OTHERS = 3;

interface EarthquakesProps {
  readonly leading: PublicAlert;
  /** Other active earthquakes, such as aftershocks. */
  readonly others: readonly PublicAlert[];
  /** The resident's area, once selected. */
  readonly own: SubscriptionArea | undefined;
}

export function ActiveEarthquakes({ leading, others, own }: EarthquakesProps) {
  const t = texts.value;
  const localeSettings = userLocale.value;
  const beganMs = Date.parse(leading.began_at);
  const summarise = (alert: PublicAlert): string =>
    summariseEarthquake(alert, now.value, t, localeSettings.locale, own && withOwnPlace(alert, own)[0]);
  return (
    <>
      <div class={`band band-${leading.severity.toLowerCase()}`}>
        <Icon name={severityIcon(leading.severity)} /> {t.severity[leading.severity]}{' '}
        <time dateTime={leading.began_at} aria-live="off">
          {t.earthquake.beganAt} {formatClock(beganMs, localeSettings)},{' '}
          {t.ago(roundDuration((now.value - beganMs) / 1000))}
        </time>
      </div>
      <div class="state">
        <h1>{formatPublicAlertTitle(leading, t)}</h1>
        {leading.shaking !== undefined && (
          <p class="summary" aria-live="off">
            {summarise(leading)}
          </p>
        )}
        <p class="advice">{t.publicPage.safetyAdvice}</p>
        <WarnedPlaces alert={leading} places={withOwnPlace(leading, own).slice(0, MAX_PLACES)} />
        {others.length > 0 && <h2>{t.earthquake.alsoActive}</h2>}
        {others.slice(0, MAX_OTHERS).map((alert) => (
          <p key={alert.id}>
            <b>{formatPublicAlertTitle(alert, t)}.</b> <span aria-live="off">{summarise(alert)}</span>
          </p>
        ))}
      </div>
    </>
  );
}
