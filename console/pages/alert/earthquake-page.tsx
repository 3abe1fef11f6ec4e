import { useEffect } from 'preact/hooks';
import type { AlertDetails } from '../../../contracts/api/alerts.ts';
import { alertsApi } from '../../../contracts/api/endpoints/alerts.ts';
import { isEarthquakeAlert } from '../../../core/alerts/is-earthquake.ts';
import { serverNowMs } from '../../api/clock.ts';
import { useApi } from '../../api/use-api.ts';
import { isAcknowledgeLink } from '../../app/acknowledge-link.ts';
import { navigate } from '../../app/router.ts';
import { AlertBanner } from '../../components/alert-banner.tsx';
import { assessPlace, warningAt } from '../../components/earthquake.ts';
import { Panel, Table } from '../../components/layout.tsx';
import { AlertMap } from '../../components/story/alert-map.tsx';
import { SourceLinks } from '../../components/story/source-links.tsx';
import { StoryFooter } from '../../components/story/story-footer.tsx';
import { StoryLog } from '../../components/story/story-log.tsx';
import type { Story } from '../../components/story/use-incident.ts';
import { IntensityBadge } from '../../components/warned-places.tsx';
import { formatTimeZone } from '../../format/times.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { intensityAreas } from '../../map/intensity-rings.ts';
import { DeliveriesPanel } from './deliveries-panel.tsx';
import { DownloadsPanel } from './downloads-panel.tsx';
import { EarthquakeHeader } from './earthquake-header.tsx';
import { RecordSection } from './record-section.tsx';
import { TriggeredStationsPanel } from './triggered-stations-panel.tsx';
import { findFirstWarningForPlace, formatWarningTime } from './warning-times.ts';
import './earthquake.css';

/** Waveforms are polled because readings are still being stored while an alert is active. */
const WAVEFORMS_INTERVAL_MS = 10_000;

export function EarthquakePage({ story }: { readonly story: Story }) {
  const { alert, incident, isLoaded } = story;
  const { id } = alert;
  const waveforms = useApi(alertsApi.getWaveforms, { params: { id }, intervalMs: WAVEFORMS_INTERVAL_MS }).data.value;
  const isComplete = waveforms?.complete === true;
  useEffect(() => {
    if (isComplete) story.refresh();
  }, [isComplete]);
  const successor = isAcknowledgeLink() && incident.newest.state === 'active' ? incident.newest.id : id;
  useEffect(() => {
    if (successor !== id) navigate(`/alerts/${successor}#take`, 'replace');
  }, [successor]);
  const timeZone = formatTimeZone(Date.parse(alert.began_at), userLocale.value);
  return (
    <main id="main" class={`alert${alert.status === 'Actual' ? '' : ' is-exercise'}`} tabIndex={-1}>
      <AlertBanner alert={alert} alwaysShowState />
      <div class="page">
        <EarthquakeHeader story={story} hasAllStations={isComplete} />
        <div class="columns">
          <div class="panel-stack">
            <ExpectedShaking alert={alert} />
            <TriggeredStationsPanel alert={alert} waveforms={waveforms} />
            <RecordSection alert={alert} waveforms={waveforms} />
            <DownloadsPanel alert={alert} />
            <SourceLinks alert={alert} />
          </div>
          <div class="panel-stack">
            <AlertMap
              alert={alert}
              intensity={intensityAreas(alert.state === 'cancelled' ? undefined : alert.shaking)}
            />
            {isEarthquakeAlert(alert) && <DeliveriesPanel alertId={id} />}
            <Panel id="line" title={texts.value.alertPage.timeline} aside={timeZone}>
              <div class="body story-body">
                <StoryLog story={story} />
              </div>
              <StoryFooter incident={incident} isLoaded={isLoaded} />
            </Panel>
          </div>
        </div>
      </div>
    </main>
  );
}

function ExpectedShaking({ alert }: { readonly alert: AlertDetails }) {
  const t = texts.value.earthquake;
  const { places = [], state, wave } = alert;
  if (places.length === 0 || state === 'cancelled') return null;
  return (
    <Panel id="expected" class="expected" title={t.expectedShaking}>
      <Table columns={[t.place, t.intensity, ...(wave === null ? [] : [[t.warningTime, 'num'] as const])]}>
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
      </Table>
      {wave !== null && <p class="hint">{t.warningHint}</p>}
    </Panel>
  );
}
