import type { Alert } from '../../../contracts/api/alerts.ts';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { isEarthquakeAlert } from '../../../core/alerts/is-earthquake.ts';
import { devicePathParam } from '../../../core/identity/derive-device-id.ts';
import { now } from '../../api/clock.ts';
import { useApi } from '../../api/use-api.ts';
import { MAP_PATH } from '../../app/front-page.ts';
import { AlertActions } from '../../components/alert-actions.tsx';
import { describeQuorum, describePeakReading } from '../../components/alert-text.ts';
import { describeGroup, describeValueNow, formatCauseTitle } from '../../components/cause-text.ts';
import { summariseEarthquake } from '../../components/earthquake.ts';
import { MuteNote } from '../../components/mute.tsx';
import { joinParts } from '../../components/story/story-model.ts';
import { currentWording } from '../../components/story/use-incident.ts';
import { WarnedPlaces } from '../../components/warned-places.tsx';
import { AlertBanner } from '../../components/alert-banner.tsx';
import { overviewTexts } from '../../i18n/overview.ts';
import { userLocale, texts } from '../../i18n/texts.ts';
import { describeProgress, progressOf } from '../../components/delivery-progress.ts';
import { Icon } from '../../components/icon.tsx';
import {
  channelNameOf,
  summariseDeliveries,
  formatDelay,
  useAlertDeliveries,
  isDeliveryDue,
} from '../../components/use-deliveries.ts';
import { groupIdOf } from '../../live/causes.ts';

/** More places would push the buttons off a phone's screen. The alert page lists them all. */
const MAX_PLACES = 5;
const VALUE_INTERVAL_MS = 5000;

interface AlertCardProps {
  readonly alert: Alert;
  readonly onAlertChange: (alert: Alert) => void;
  /** There, an earthquake links to the map, and only an actual one takes room for its places. */
  readonly isOnHome: boolean;
}

/** A prominent card for an active alert. Until it is acknowledged, it has the only solid colour on the page. */
export function AlertCard({ alert, onAlertChange, isOnHome }: AlertCardProps) {
  const t = texts.value;
  const { locale } = userLocale.value;
  const id = `alarm-${alert.id}`;
  return (
    <article class={`panel alert-card${alert.status === 'Actual' ? '' : ' is-exercise'}`} aria-labelledby={id}>
      <AlertBanner alert={alert} />
      <div class="inside">
        <h2 id={id}>
          <a href={`/alerts/${alert.id}`}>{formatCauseTitle(alert, currentWording())}</a>
        </h2>
        {alert.shaking !== undefined && <p class="summary">{summariseEarthquake(alert, now.value, t, locale)}</p>}
        {(!isOnHome || alert.status === 'Actual') && (
          <WarnedPlaces alert={alert} places={alert.places?.slice(0, MAX_PLACES) ?? []} />
        )}
        <Evidence alert={alert} />
        <AlertActions alert={alert} onAlertChange={onAlertChange}>
          {isOnHome && isEarthquakeAlert(alert) && (
            <a class="btn" href={MAP_PATH}>
              {overviewTexts.value.views.map}
            </a>
          )}
        </AlertActions>
        <DeliverySummary alert={alert} />
        {alert.outage === undefined && (
          <MuteNote rule={alert.rule.id} device={alert.device?.id} until={alert.muted_until} />
        )}
      </div>
    </article>
  );
}

function Evidence({ alert }: { readonly alert: Alert }) {
  const wording = currentWording();
  const { t, settings, nowMs } = wording;
  const { device, excursion } = alert;
  const metric = excursion?.measure === 'silence' ? undefined : excursion?.metric;
  const loaded = useApi(devicesApi.get, {
    params: { id: devicePathParam(device?.id ?? '') },
    enabled: device !== null && Boolean(metric),
    intervalMs: VALUE_INTERVAL_MS,
  });
  const latest = loaded.current()?.metrics.find(({ name }) => name === metric);
  const value = excursion && latest && describeValueNow(excursion, latest, loaded.error.value !== undefined, wording);
  const group = describeGroup(alert, wording);
  const isDescribed = group !== undefined || (value !== undefined && excursion?.measure === 'value');
  const peak = !isDescribed && describePeakReading(alert, t, settings.locale, nowMs);
  const text = joinParts([describeQuorum(alert, t, settings.locale), group, peak, value]);
  return text === undefined ? null : <p>{text}</p>;
}

const PROGRESS_ICONS = { arrived: 'check', failed: 'severe', sending: 'mail' } as const;

function DeliverySummary({ alert }: { readonly alert: Alert }) {
  const t = texts.value;
  const deliveries = useAlertDeliveries(alert.id, groupIdOf(alert)) ?? [];
  const due = deliveries.filter(isDeliveryDue);
  const { all, arrived, medianS } = summariseDeliveries(due);
  const median = medianS !== undefined && t.deliveries.medianSuffix(formatDelay(medianS, t, userLocale.value.locale));
  const text = isEarthquakeAlert(alert)
    ? joinParts([all > 0 && t.deliveries.title(arrived, all), median], '')
    : describeProgress(deliveries, currentWording(), channelNameOf);
  if (text === undefined) return null;
  const progress = all === 0 ? 'sending' : progressOf(due);
  return (
    <p class="deliveries" data-progress={progress}>
      <Icon name={PROGRESS_ICONS[progress]} />
      <span>{text}</span>
    </p>
  );
}
