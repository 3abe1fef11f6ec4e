import { useEffect } from 'preact/hooks';
import { alertDetailsSchema, waveformsSchema, type Alert } from '../../../contracts/api/alerts.ts';
import { useApi } from '../../api/use-api.ts';
import { useResource } from '../../api/use-resource.ts';
import { useDocumentTitle } from '../../components/layout.tsx';
import { alertChanges } from '../../live/live-alerts.ts';
import { formatAlertTitle } from '../../components/alert-text.ts';
import { AlertBanner } from '../../components/alert-banner.tsx';
import { LoadingPage } from '../../components/async-content.tsx';
import { loadLandmarks } from '../../components/load-landmarks.ts';
import { useDeliveries } from '../../components/use-deliveries.ts';
import { texts } from '../../i18n/texts.ts';
import { CausePanel } from './cause-panel.tsx';
import { CommentsPanel } from './comments-panel.tsx';
import { ExpectedShaking } from './expected-shaking.tsx';
import { AlertHeader } from './alert-header.tsx';
import { RecordSection } from './record-section.tsx';
import { AlertSourceLinks } from './source-links.tsx';
import { AlertTimeline } from './timeline.tsx';
import { DeliveriesPanel } from './deliveries-panel.tsx';
import { TriggeredStationsPanel } from './triggered-stations-panel.tsx';
import { LocationPanel } from './location-panel.tsx';
import './alert.css';

/** Waveforms are polled because readings are still being stored while an alert is active. */
const WAVEFORMS_INTERVAL_MS = 10_000;

/** Alert details: evidence, warning times, notifications and timeline. */
export function AlertPage({ id }: { readonly id: string }) {
  const t = texts.value;
  const path = `/v1/alerts/${encodeURIComponent(id)}`;
  const details = useApi(alertDetailsSchema, path, 30_000);
  const waveforms = useApi(waveformsSchema, `${path}/waveforms`, WAVEFORMS_INTERVAL_MS);
  const places = useResource('places', loadLandmarks);
  const deliveries = useDeliveries(id);
  const changes = alertChanges.value;
  useEffect(() => {
    if (changes > 0) details.refresh();
  }, [changes]);
  const alert = details.data.value;
  const title = alert && formatAlertTitle(alert, t);
  useDocumentTitle(title ?? t.frame.alerts);

  if (alert === undefined) return <LoadingPage error={details.error.value} reload={details.reload} />;
  const onAlertChange = (changed: Alert): void => details.mutate((known) => ({ ...known, ...changed }));
  const traces = waveforms.data.value;
  const known = places.data.value ?? [];
  return (
    <main id="main" class={`alert${alert.status === 'Actual' ? '' : ' is-exercise'}`} tabIndex={-1}>
      <AlertBanner alert={alert} alwaysShowState />
      <div class="page">
        <AlertHeader alert={alert} onAlertChange={onAlertChange} />
        <div class="cols">
          <div>
            <ExpectedShaking alert={alert} />
            <TriggeredStationsPanel alert={alert} waveforms={traces} />
            <RecordSection alert={alert} waveforms={traces} />
            <AlertSourceLinks alert={alert} />
          </div>
          <div>
            <LocationPanel alert={alert} places={known} />
            <CommentsPanel alert={alert} reload={details.reload} />
            <CausePanel alert={alert} onAlertChange={onAlertChange} />
            <DeliveriesPanel deliveries={deliveries} />
            <AlertTimeline alert={alert} deliveries={deliveries ?? []} />
          </div>
        </div>
      </div>
    </main>
  );
}
