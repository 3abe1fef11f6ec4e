import type { Alert } from '../../../contracts/api/alerts.ts';
import { isEarthquakeAlert } from '../../../core/alerts/is-earthquake.ts';
import { now } from '../../api/clock.ts';
import { MAP_PATH } from '../../app/front-page.ts';
import { AlertActions } from '../../components/alert-actions.tsx';
import { describeQuorum, describePeakReading, formatAlertTitleWithSite } from '../../components/alert-text.ts';
import { summariseEarthquake } from '../../components/earthquake.ts';
import { WarnedPlaces } from '../../components/warned-places.tsx';
import { AlertBanner } from '../../components/alert-banner.tsx';
import { overviewTexts } from '../../i18n/overview.ts';
import { userLocale, texts } from '../../i18n/texts.ts';
import { progressOf } from '../../components/delivery-progress.ts';
import { Icon } from '../../components/icon.tsx';
import {
  summariseDeliveries,
  formatDelay,
  useAlertDeliveries,
  isDeliveryDue,
} from '../../components/use-deliveries.ts';

/** Further alerts get no card of their own, so that the rest of the page stays visible. */
export const MAX_CARDS = 3;
/** More places would push the buttons off a phone's screen. The alert page lists them all. */
const MAX_PLACES = 5;

interface AlertCardProps {
  readonly alert: Alert;
  /** Whether to load the delivery summary. Off during an alert storm, to avoid one request per alert. */
  readonly showDeliveries: boolean;
  readonly onAlertChange: (alert: Alert) => void;
  /** There, an earthquake links to the map, and only an actual one takes room for its places. */
  readonly isOnHome?: boolean;
}

/** A prominent card for an active alert. Until it is acknowledged, it has the only solid colour on the page. */
export function AlertCard({ alert, showDeliveries, onAlertChange, isOnHome = false }: AlertCardProps) {
  const t = texts.value;
  const { locale } = userLocale.value;
  const id = `alarm-${alert.id}`;
  const evidence = [describeQuorum(alert, t, locale), describePeakReading(alert, t, locale, now.value)].filter(
    (each) => each !== undefined,
  );
  return (
    <article class={`alert-card${alert.status === 'Actual' ? '' : ' is-exercise'}`} aria-labelledby={id}>
      <AlertBanner alert={alert} />
      <div class="inside">
        <h2 id={id}>
          <a href={`/alerts/${alert.id}`}>{formatAlertTitleWithSite(alert, t)}</a>
        </h2>
        {alert.shaking !== undefined && <p class="summary">{summariseEarthquake(alert, now.value, t, locale)}</p>}
        {(!isOnHome || alert.status === 'Actual') && (
          <WarnedPlaces alert={alert} places={alert.places?.slice(0, MAX_PLACES) ?? []} />
        )}
        {evidence.length > 0 && <p>{evidence.join(' ')}</p>}
        <AlertActions alert={alert} onAlertChange={onAlertChange}>
          {isOnHome && isEarthquakeAlert(alert) && (
            <a class="btn" href={MAP_PATH}>
              {overviewTexts.value.views.map}
            </a>
          )}
        </AlertActions>
        {showDeliveries && <DeliverySummary alert={alert} />}
      </div>
    </article>
  );
}

const PROGRESS_ICONS = { arrived: 'check', failed: 'severe', sending: 'mail' } as const;

function DeliverySummary({ alert }: { readonly alert: Alert }) {
  const t = texts.value;
  const deliveries = useAlertDeliveries(alert.id)?.filter(isDeliveryDue);
  if (deliveries === undefined || deliveries.length === 0) return null;
  const { all, arrived, medianS } = summariseDeliveries(deliveries);
  const progress = progressOf(deliveries);
  return (
    <p class="deliveries" data-progress={progress}>
      <Icon name={PROGRESS_ICONS[progress]} />
      <span>
        {t.deliveries.title(arrived, all)}
        {medianS !== undefined &&
          isEarthquakeAlert(alert) &&
          t.deliveries.medianSuffix(formatDelay(medianS, t, userLocale.value.locale))}
      </span>
    </p>
  );
}
