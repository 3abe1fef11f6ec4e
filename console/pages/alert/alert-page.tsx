import { useEffect, useMemo } from 'preact/hooks';
import { periodOf } from '../../../contracts/alerts/alert-period.ts';
import type { Alert, AlertDetails } from '../../../contracts/api/alerts.ts';
import { alertsApi } from '../../../contracts/api/endpoints/alerts.ts';
import type { Place } from '../../../contracts/api/zones-and-rules.ts';
import { isEarthquakeAlert } from '../../../core/alerts/is-earthquake.ts';
import { distanceM } from '../../../core/geo/position.ts';
import { PUBLIC_DRILL_RULE, REHEARSAL_RULES } from '../../../core/residents/audience.ts';
import { fetchApiText } from '../../api/api.ts';
import { serverNowMs } from '../../api/clock.ts';
import { hasGlobalRole } from '../../api/permissions.ts';
import { useApi } from '../../api/use-api.ts';
import { useResource } from '../../api/use-resource.ts';
import { isAcknowledgeLink } from '../../app/acknowledge-link.ts';
import { navigate } from '../../app/router.ts';
import { showErrorToast } from '../../app/toast.tsx';
import { AlertBanner } from '../../components/alert-banner.tsx';
import { formatAlertTitle } from '../../components/alert-text.ts';
import { pointToPosition } from '../../components/arrivals.ts';
import { LoadingPage } from '../../components/async-content.tsx';
import { BehindMore } from '../../components/behind-more.tsx';
import { assessPlace, warningAt } from '../../components/earthquake.ts';
import { downloadFile } from '../../components/files.ts';
import { severityIcon } from '../../components/icon.tsx';
import { useDocumentTitle, Panel } from '../../components/layout.tsx';
import { loadLandmarks } from '../../components/load-landmarks.ts';
import { useIncident } from '../../components/story/use-incident.ts';
import { IntensityBadge } from '../../components/warned-places.tsx';
import { formatKm, formatPosition } from '../../format/measures.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { publicDrillTexts } from '../../i18n/public-drill.ts';
import { withGroupState } from '../../live/causes.ts';
import { showsSeismic } from '../../live/overview.ts';
import { toScenePlaces, toStationMarkers } from '../../map/alert-scene.ts';
import { boundingBox, earthquakeBounds } from '../../map/bounds.ts';
import { intensityAreas } from '../../map/intensity-rings.ts';
import { MapView } from '../../map/map-view.tsx';
import type { MapScene } from '../../map/scene.ts';
import { AlertHeader } from './alert-header.tsx';
import { CausePanel } from './cause-panel.tsx';
import { DeliveriesPanel } from './deliveries-panel.tsx';
import { DownloadsPanel } from './downloads-panel.tsx';
import { ExcursionPanel } from './excursion-panel.tsx';
import { FormulaPanel } from './formula-panel.tsx';
import { RecordSection } from './record-section.tsx';
import { StoryPanel } from './story-panel.tsx';
import { TriggeredStationsPanel } from './triggered-stations-panel.tsx';
import { findFirstWarningForPlace, formatWarningTime } from './warning-times.ts';
import './alert.css';

const PADDING = { top: 8, right: 8, bottom: 8, left: 8 };
const AROUND_M = 320_000;

function LocationPanel({ alert, places }: { readonly alert: AlertDetails; readonly places: readonly Place[] }) {
  const { alertPage: t, earthquake } = texts.value;
  const { locale } = userLocale.value;
  const { wave, position, status } = alert;
  const scene = useMemo((): MapScene => {
    const real = alert.state === 'cancelled' ? undefined : alert;
    return {
      wave,
      intensity: intensityAreas(real?.shaking),
      isExercise: status !== 'Actual',
      votes: toStationMarkers(alert, locale),
      alerts: toDeviceMarkers(alert),
      places: toScenePlaces(real, places),
      devices: [],
      isSmall: true,
    };
  }, [alert.version, places, locale]);
  if (position === null) return null;
  const { lat, lon } = pointToPosition(position);
  const nearby = places.filter((place) => distanceM(pointToPosition(place.position), { lat, lon }) < AROUND_M);
  const bounds =
    alert.shaking === undefined
      ? boundingBox([
          position,
          ...scene.votes.map(({ position: at }) => pointOf(at)),
          ...nearby.map((place) => place.position),
        ])
      : earthquakeBounds(alert);
  const isUnlocated = wave === null && alert.shaking !== undefined;
  const where = `${isUnlocated ? `${earthquake.firstStation}: ` : ''}${formatPosition(lat, lon, locale)}`;
  return (
    <Panel
      id="where"
      title={t.location}
      aside={
        wave === null ? where : `${where}, ${t.plusMinus(formatKm(Math.round(wave.error_m / 1000) * 1000, locale))}`
      }
    >
      <div class="small-map">
        <MapView devices={[]} scene={scene} view={bounds} padding={PADDING} label={`${t.location}: ${where}`} isStill />
      </div>
    </Panel>
  );
}

/** Marks the device of a single-device alert. */
function toDeviceMarkers({ id, device, position, severity, status }: AlertDetails): MapScene['alerts'] {
  if (device === null || position === null) return [];
  const className = status === 'Actual' ? `sev-${severity.toLowerCase()}` : 'is-exercise sev-severe';
  return [
    { id, className, title: device.name, position: pointToPosition(position), icon: severityIcon(severity, status) },
  ];
}

function pointOf({ lat, lon }: { readonly lat: number; readonly lon: number }) {
  return { type: 'Point' as const, coordinates: [lon, lat] as [number, number] };
}

/** Waveforms are polled because readings are still being stored while an alert is active. */
const WAVEFORMS_INTERVAL_MS = 10_000;

export function AlertPage({ id }: { readonly id: string }) {
  const t = texts.value;
  const { details, incident, isLoaded, refresh } = useIncident(id);
  const enabled = details.data.value === undefined || periodOf(details.data.value) === undefined;
  const waveforms = useApi(alertsApi.getWaveforms, { params: { id }, enabled, intervalMs: WAVEFORMS_INTERVAL_MS });
  const isComplete = waveforms.data.value?.complete === true;
  useEffect(() => {
    if (isComplete) details.refresh();
  }, [isComplete]);
  const successor = isAcknowledgeLink() && incident?.newest.state === 'active' ? incident.newest.id : id;
  useEffect(() => {
    if (successor !== id) navigate(`/alerts/${successor}#take`, 'replace');
  }, [successor]);
  const places = useResource('places', loadLandmarks);
  const alert = details.current();
  const title = alert && formatAlertTitle(alert, t);
  useDocumentTitle(title ?? t.frame.alerts);

  if (alert === undefined || incident === undefined)
    return <LoadingPage error={details.error.value} reload={details.reload} />;
  const onAlertChange = (changed: Alert): void => details.mutate((known) => ({ ...known, ...changed }));
  const traces = waveforms.data.value;
  const known = places.data.value ?? [];
  return (
    <main id="main" class={`alert${alert.status === 'Actual' ? '' : ' is-exercise'}`} tabIndex={-1}>
      <AlertBanner alert={withGroupState(alert)} alwaysShowState />
      <div class="page">
        <AlertHeader
          alert={alert}
          incident={incident.alerts}
          hasAllStations={traces?.complete === true}
          onAlertChange={onAlertChange}
        />
        <div class="cols">
          <div>
            <ExpectedShaking alert={alert} />
            <TriggeredStationsPanel alert={alert} waveforms={traces} />
            {periodOf(alert) === undefined && <RecordSection alert={alert} waveforms={traces} />}
            {alert.excursion && <ExcursionPanel alert={alert} excursion={alert.excursion} />}
            {alert.formula && <FormulaPanel alert={alert} formula={alert.formula} />}
            <DownloadsPanel key={alert.id} alert={alert} />
            <BehindMore unless={showsSeismic.value} label={t.alertPage.technicalDetails}>
              <AlertSourceLinks alert={alert} />
            </BehindMore>
          </div>
          <div>
            <LocationPanel alert={alert} places={known} />
            {isEarthquakeAlert(alert) && <DeliveriesPanel alertId={id} />}
            <StoryPanel {...{ alert, incident, isLoaded, refresh }} />
            <CausePanel alert={alert} onAlertChange={onAlertChange} />
          </div>
        </div>
      </div>
    </main>
  );
}

function AlertSourceLinks({ alert }: { readonly alert: AlertDetails }) {
  const t = texts.value.alertPage;
  const { id, rule } = alert;
  return (
    <p class="source">
      {REHEARSAL_RULES.includes(rule.id) ? (
        <span>{publicDrillTexts.value[rule.id === PUBLIC_DRILL_RULE ? 'title' : 'exercise']}</span>
      ) : (
        <span>
          {t.rule} <a href={`/rules/${encodeURIComponent(rule.id)}`}>{alert.headline}</a>, {t.version(rule.version)}
        </span>
      )}
      <button
        class="link"
        onClick={() => void save(fetchApiText(alertsApi.get, { params: { id } }), `alert-${id}.json`)}
      >
        {t.evidence}
      </button>
      {alert.past !== true && (
        <button
          class="link"
          onClick={() => void save(fetchApiText(alertsApi.getCap, { params: { id } }), `alert-${id}.xml`)}
        >
          {t.cap}
        </button>
      )}
      {alert.shaking && hasGlobalRole('admin') && <a href={`/drills?alert=${id}`}>{publicDrillTexts.value.play}</a>}
      <span class="mono">{id}</span>
    </p>
  );
}

async function save(text: Promise<string>, name: string): Promise<void> {
  try {
    downloadFile(name, 'application/octet-stream', await text);
  } catch (error) {
    showErrorToast(error);
  }
}

function ExpectedShaking({ alert }: { readonly alert: AlertDetails }) {
  const t = texts.value.earthquake;
  const { places = [], state, wave } = alert;
  if (places.length === 0 || state === 'cancelled') return null;
  return (
    <Panel id="expected" class="expected" title={t.expectedShaking}>
      <table class="table">
        <thead>
          <tr>
            <th>{t.place}</th>
            <th>{t.intensity}</th>
            {wave !== null && <th class="num">{t.warningTime}</th>}
          </tr>
        </thead>
        <tbody>
          {places.map((place) => {
            const warning = findFirstWarningForPlace(alert, place);
            const seconds = warning?.seconds ?? 0;
            const exposure = assessPlace(alert, place);
            const isUnknown = warning === undefined && alert.warning_history !== undefined && !exposure.isMissed;
            const noWarningText = isUnknown ? '' : t.noWarningTime;
            return (
              <tr key={place.id}>
                <td>{place.named ? <b>{place.name}</b> : place.name}</td>
                <td>
                  <IntensityBadge warning={warningAt(exposure, serverNowMs())} />
                </td>
                {wave !== null && (
                  <td class="num">
                    {seconds > 0 ? formatWarningTime(seconds, texts.value) : noWarningText}
                    {seconds > 0 && warning?.lowerClass !== undefined && (
                      <div class="small soft first-class">{t.firstExpected(warning.lowerClass)}</div>
                    )}
                  </td>
                )}
              </tr>
            );
          })}
        </tbody>
      </table>
      {wave !== null && <p class="hint">{t.warningHint}</p>}
    </Panel>
  );
}
