import { useRef, useState } from 'preact/hooks';
import type { Alert, AlertDetails } from '../../../contracts/api/alerts.ts';
import { now } from '../../api/clock.ts';
import { currentUser } from '../../api/session.ts';
import { isAcknowledgeLink } from '../../app/acknowledge-link.ts';
import { describeQuorum, describePeakReading, formatAlertTitle } from '../../components/alert-text.ts';
import { describeMagnitude, summariseEarthquake } from '../../components/earthquake.ts';
import { acknowledgeAlert } from '../../components/acknowledge-alert.ts';
import { userLocale, texts, type Texts } from '../../i18n/texts.ts';
import { AcknowledgeDialog } from './acknowledge-dialog.tsx';
import { CancelAlertDialog } from './cancel-dialog.tsx';
import { firstWarning } from './warning-times.ts';

interface AlertHeaderProps {
  readonly alert: AlertDetails;
  readonly onAlertChange: (alert: Alert) => void;
}

const HOUR_MS = 3_600_000;

/** The alert's title, summary and action buttons. */
export function AlertHeader({ alert, onAlertChange }: AlertHeaderProps) {
  const t = texts.value;
  const { locale } = userLocale.value;
  const length = useRef<HTMLSelectElement>(null);
  const [isCancelling, setCancelling] = useState(false);
  const evidence = describeQuorum(alert, t, locale) ?? describePeakReading(alert, t, locale);
  const summary =
    alert.state === 'active' ? summariseEarthquake(alert, now.value, t, locale) : describeMagnitude(alert, t, locale);
  const [first, ...rest] = [summary, evidence, describeWarningTime(alert, t)].filter(Boolean);
  const isViewer = currentUser.value?.role === 'viewer';
  const mayAct = alert.state === 'active' && !isViewer && !alert.warned_only;
  const wantsAcknowledge = isAcknowledgeLink() && alert.state === 'active' && alert.acknowledged === null;
  return (
    <header class="lead">
      <div>
        <h1>{formatAlertTitle(alert, t)}</h1>
        <p class="why">
          <b>{first}</b> {rest.join(' ')}
        </p>
        {alert.past === true && <p class="why">{t.sensorHealth.pastAlertHint}</p>}
        {wantsAcknowledge && isViewer && (
          <p class="why" role="status">
            <b>{t.alert.needsOperator}</b>
          </p>
        )}
      </div>
      {mayAct && (
        <div class="actions">
          <span class="take">
            <button
              class="btn main"
              onClick={() => void acknowledgeAlert(alert, Number(length.current?.value) || undefined, onAlertChange)}
            >
              {t.alert.acknowledge}
            </button>
            <select ref={length} class="select" aria-label={t.alertPage.duration}>
              <option value={HOUR_MS}>{t.alertPage.forHour}</option>
              <option value={8 * HOUR_MS}>{t.alertPage.forShift}</option>
              <option value="">{t.alertPage.toEnd}</option>
            </select>
          </span>
          {!alert.spans_other_zones && (
            <button class="btn" onClick={() => setCancelling(true)}>
              {t.alertPage.cancel}
            </button>
          )}
          {wantsAcknowledge && <AcknowledgeDialog alert={alert} onAlertChange={onAlertChange} />}
          {isCancelling && (
            <CancelAlertDialog alert={alert} onAlertChange={onAlertChange} onClose={() => setCancelling(false)} />
          )}
        </div>
      )}
    </header>
  );
}

/** Describes the warning time of the first named place or, without one, of the town with the longest warning. */
function describeWarningTime(alert: AlertDetails, t: Texts): string | undefined {
  const { places = [], state } = alert;
  const place = places.find(({ named }) => named) ?? places.at(-1);
  const warning = place && firstWarning(alert, place);
  if (place === undefined || warning === undefined || state === 'cancelled') return undefined;
  const { seconds, lowerClass } = warning;
  if (seconds <= 0) return t.earthquake.hadNoWarning(place.name);
  const time = t.alert.in(Math.round(seconds));
  if (lowerClass === undefined) return t.earthquake.hadWarning(place.name, time);
  return t.earthquake.hadWarningOf(place.name, time, lowerClass);
}
