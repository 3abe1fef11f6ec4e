import { signal } from '@preact/signals';
import { useEffect, useMemo, useState } from 'preact/hooks';
import type { MapDevice } from '../../../contracts/api/devices.ts';
import { minute } from '../../api/clock.ts';
import { loadPlatform } from '../../api/load-platform.ts';
import { useResource, type Resource } from '../../api/use-resource.ts';
import { lazy } from '../../app/lazy.tsx';
import { currentUrl } from '../../app/router.ts';
import { useDocumentTitle } from '../../components/layout.tsx';
import { health } from '../../live/health.ts';
import { needsAcknowledgement } from '../../components/alert-banner.tsx';
import { MIN_DEVICES_TO_CLUSTER } from '../../map/clustering.ts';
import { areMapDevicesEqual, loadMapDevices } from '../../map/load-devices.ts';
import { loadLandmarks } from '../../components/load-landmarks.ts';
import { texts } from '../../i18n/texts.ts';
import { AttentionList } from './attention-list.tsx';
import { deviceProblemNotes } from './device-notes.ts';
import { useActiveAlerts } from './use-active-alerts.ts';
import './overview.css';

/** How much of the map the bottom sheet covers on a phone. */
type Sheet = 'half' | 'all' | 'no';
const sheet = signal<Sheet>('half');
const NEXT_SHEET: Readonly<Record<Sheet, Sheet>> = { half: 'all', all: 'no', no: 'half' };

/** MapLibre is the largest bundle, so load it lazily: the alert list must not wait for it. */
const LiveMap = lazy(
  async () => (await import('./live-map.tsx')).LiveMap,
  () => <section class="map" aria-label={texts.value.now.map} aria-busy="true" />,
);
LiveMap.preload();

/** Poll a large fleet less often: the response is several megabytes. */
const devicePollIntervalMs = (devices: readonly MapDevice[] | undefined): number =>
  (devices?.length ?? 0) < MIN_DEVICES_TO_CLUSTER ? 5000 : 15_000;

/** The home page: active alerts and problems next to the live map. */
export function OverviewPage() {
  const t = texts.value.now;
  const platform = useResource('platform', loadPlatform, 5000);
  const places = useResource('places', loadLandmarks);
  const [first, setFirst] = useState<readonly MapDevice[] | undefined>(undefined);
  const devices: Resource<readonly MapDevice[]> = useResource(
    'devices',
    async (signal) => {
      const loaded = await loadMapDevices(signal, begin);
      const before = devices.data.peek();
      // Keep the previous array if nothing changed, to avoid redrawing thousands of devices.
      return before !== undefined && areMapDevicesEqual(before, loaded) ? before : loaded;
    },
    devicePollIntervalMs,
  );
  const begin = devices.data.peek() === undefined ? setFirst : undefined;
  const mapDevices = devices.data.value ?? first;
  const { alerts, isStale, error, reload, onAlertChange } = useActiveAlerts(mapDevices, places.data.value);
  const { hash } = currentUrl.value;
  useEffect(() => {
    sheet.value = hash === '#map' ? 'no' : 'half';
  }, [hash]);

  const active = alerts ?? [];
  const open = active.filter(needsAcknowledgement).length;
  useDocumentTitle(`${open > 0 ? `(${open}) ` : ''}${texts.value.frame.now}`);

  const all = texts.value;
  const findings = health.value?.findings;
  // Recomputed every minute because the notes contain relative times.
  const notes = useMemo(
    () => deviceProblemNotes(mapDevices ?? [], findings ?? [], all),
    [mapDevices, findings, all, minute.value],
  );
  return (
    <main id="main" class="now" tabIndex={-1}>
      <section class="attention" aria-labelledby="needs" data-open={sheet.value}>
        <button class="handle" aria-label={t.toggleList} onClick={() => (sheet.value = NEXT_SHEET[sheet.value])} />
        <h1 id="needs" class="sr">
          {t.title}
        </h1>
        <AttentionList
          alerts={alerts}
          platform={platform.data.value}
          devices={mapDevices}
          error={error}
          isStale={isStale}
          reload={reload}
          onAlertChange={onAlertChange}
        />
      </section>
      <LiveMap
        alerts={alerts}
        devices={mapDevices}
        places={places.data.value ?? (places.error.value === undefined ? undefined : [])}
        notes={notes}
        demo={platform.data.value?.demo ?? null}
        sheet={sheet.value}
      />
    </main>
  );
}
