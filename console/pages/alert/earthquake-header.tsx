import type { AlertDetails } from '../../../contracts/api/alerts.ts';
import { now } from '../../api/clock.ts';
import { hasGlobalRole } from '../../api/permissions.ts';
import { describeQuorum, describePeakReading, formatAlertTitle } from '../../components/alert-text.ts';
import { describeMagnitude, summariseEarthquake } from '../../components/earthquake.ts';
import { Instruction } from '../../components/instruction.tsx';
import { StoryActions } from '../../components/story/story-actions.tsx';
import type { Story } from '../../components/story/use-incident.ts';
import { formatExactDuration } from '../../format/times.ts';
import { userLocale, texts, type Texts } from '../../i18n/texts.ts';
import { findDetectionDelayS, findFirstWarningForPlace, formatWarningTime } from './warning-times.ts';

interface EarthquakeHeaderProps {
  readonly story: Story;
  /** The stations that did not trigger are final. */
  readonly hasAllStations: boolean;
}

export function EarthquakeHeader({ story: { alert, incident, onAlertChange }, hasAllStations }: EarthquakeHeaderProps) {
  const t = texts.value;
  const { locale } = userLocale.value;
  // The preliminary stations are those around an early epicentre, so a total from them would change after the end.
  const witnesses = alert.state === 'active' || hasAllStations ? alert.witnesses : [];
  const evidence =
    describeQuorum({ ...alert, witnesses }, t, locale) ?? describePeakReading(alert, t, locale, now.value);
  const summary =
    alert.state === 'active' ? summariseEarthquake(alert, now.value, t, locale) : describeMagnitude(alert, t, locale);
  const delayS = findDetectionDelayS(alert);
  const late = delayS === undefined ? undefined : t.earthquake.raisedLate(formatExactDuration(delayS));
  const sentences = [summary, evidence, late, describeWarningTime(alert, t)].filter(Boolean);
  const [first, ...rest] = sentences;
  const laterId = incident.newest.id === alert.id ? alert.replaced_by : incident.newest.id;
  return (
    <header class="lead">
      <div>
        <h1>{formatAlertTitle(alert, t)}</h1>
        <p class="why">
          <b>{first}</b> {rest.join(' ')}
        </p>
        <Instruction alert={alert} />
        {alert.state === 'active' && <p class="small soft">{t.alert.resolvesAutomatically}</p>}
        {alert.shaking && hasGlobalRole('viewer') && (
          <p>
            <a class="link" href={`/alerts/${alert.id}/report`}>
              {t.frame.earthquakeReport}
            </a>
          </p>
        )}
        {laterId !== undefined && (
          <p class="why">
            <a href={`/alerts/${laterId}`}>{t.incident.wentOn}</a>
          </p>
        )}
        {alert.past === true && <p class="why">{t.sensorHealth.pastEventHint}</p>}
      </div>
      <StoryActions alert={alert} onAlertChange={onAlertChange} />
    </header>
  );
}

/** Describes the warning time of the first named place or, without one, of the town with the longest warning. */
function describeWarningTime(alert: AlertDetails, t: Texts): string | undefined {
  const { places = [], state } = alert;
  const place = places.find(({ named }) => named) ?? places.at(-1);
  const warning = place && findFirstWarningForPlace(alert, place);
  if (place === undefined || warning === undefined || state === 'cancelled') return undefined;
  const { seconds, lowerClass } = warning;
  if (seconds <= 0) return t.earthquake.hadNoWarning(place.name);
  const time = formatWarningTime(seconds, t);
  if (lowerClass === undefined) return t.earthquake.hadWarning(place.name, time);
  return t.earthquake.hadWarningOf(place.name, time, lowerClass);
}
