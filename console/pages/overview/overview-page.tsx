import { signal } from '@preact/signals';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { Alert } from '../../../contracts/api/alerts.ts';
import type { MapDevice } from '../../../contracts/api/devices.ts';
import { alertsApi } from '../../../contracts/api/endpoints/alerts.ts';
import type { HealthFinding } from '../../../contracts/api/health.ts';
import type { Place } from '../../../contracts/api/zones-and-rules.ts';
import { callApi } from '../../api/api.ts';
import { nowInMinutes, serverNowMs } from '../../api/clock.ts';
import { loadSystemStatus } from '../../api/load-platform-status.ts';
import { useResource, type AsyncResource } from '../../api/use-resource.ts';
import { lazy } from '../../app/lazy.tsx';
import { currentUrl } from '../../app/router.ts';
import { needsAcknowledgement } from '../../components/alert-banner.tsx';
import { LoadFailure, Loading } from '../../components/async-content.tsx';
import { useDocumentTitle } from '../../components/layout.tsx';
import { loadLandmarks } from '../../components/load-landmarks.ts';
import { roundDuration } from '../../format/times.ts';
import { texts, type Texts } from '../../i18n/texts.ts';
import { health, refreshHealth } from '../../live/health.ts';
import { alertChangeCount, latestAlertMessages } from '../../live/live-alerts.ts';
import { fleetViews, loadOverview, overview } from '../../live/overview.ts';
import { applyAlertMessages } from '../../live/streamed-alerts.ts';
import { MIN_DEVICES_TO_CLUSTER } from '../../map/clustering.ts';
import { areMapDevicesEqual, loadMapDevices } from '../../map/load-devices.ts';
import { AlertsAndProblemsList } from './alerts-and-problems-list.tsx';
import { useOverviewView, ViewTabs } from './view-tabs.tsx';
import './overview.css';
import './views.css';

const RELOAD_INTERVAL_MS = 30_000;
/** If the alert list takes longer than this to reload after a change, it is treated as stale. */
const MAX_WAIT_MS = 1500;
/** Stream frames are applied this long after an outage, while the database catches up. */
const CATCH_UP_MS = 2 * RELOAD_INTERVAL_MS;

async function loadActive(signal: AbortSignal): Promise<readonly Alert[]> {
  return (await callApi(alertsApi.list, { query: { state: 'active', limit: 200 }, signal })).items;
}

/** Active alerts from the API, completed from the stream while the API fails or hangs. */
function useActiveAlerts(devices: readonly MapDevice[] | undefined, places: readonly Place[] | undefined) {
  const changes = alertChangeCount.value;
  const [loadedChanges, setLoadedChanges] = useState(changes);
  const list = useResource(
    'alerts',
    async (signal) => {
      const before = alertChangeCount.peek();
      const loaded = await loadActive(signal);
      setLoadedChanges(before);
      return loaded;
    },
    RELOAD_INTERVAL_MS,
  );
  useEffect(() => {
    if (changes > 0) list.refresh();
  }, [changes]);

  const error = list.error.value;
  const isOverdue = useDelayed(loadedChanges < changes, MAX_WAIT_MS, 0);
  const isStale = error !== undefined || isOverdue;
  const usesFrames = useDelayed(isStale, 0, CATCH_UP_MS) || isStale;
  const listed = list.data.value;
  const alerts = useMemo(() => {
    if (!usesFrames) return listed;
    const nameOf = (id: string): string => devices?.find((device) => device.id === id)?.name ?? id;
    const merged = applyAlertMessages(listed ?? [], latestAlertMessages.values(), nameOf, places);
    return listed === undefined && merged.length === 0 ? undefined : merged;
  }, [usesFrames, listed, devices, places, changes]);
  const onAlertChange = (changed: Alert): void =>
    list.mutate((known) => known.map((alert) => (alert.id === changed.id ? changed : alert)));
  return { alerts, isStale, error, reload: list.reload, onAlertChange };
}

/** Returns `flag` once it has been stable for `onMs` (if true) or `offMs` (if false). */
function useDelayed(flag: boolean, onMs: number, offMs: number): boolean {
  const [delayed, setDelayed] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setDelayed(flag), flag ? onMs : offMs);
    return () => clearTimeout(timer);
  }, [flag]);
  return delayed;
}

/** How much of the map the bottom sheet covers on a phone. */
type Sheet = 'half' | 'all' | 'no';
const sheet = signal<Sheet>('half');
const NEXT_SHEET: Readonly<Record<Sheet, Sheet>> = { half: 'all', all: 'no', no: 'half' };

/** MapLibre is the largest bundle, so load it lazily: the alert list must not wait for it. */
const LiveMap = lazy(
  async () => (await import('./live-map.tsx')).LiveMap,
  () => <section class="map" aria-label={texts.value.now.map} aria-busy="true" />,
);
if (fleetViews.peek()?.includes('map') === true) LiveMap.preload();

const LiveTraces = lazy(async () => (await import('./live-traces.tsx')).LiveTraces, Loading);
const SensorTiles = lazy(async () => (await import('./sensor-tiles.tsx')).SensorTiles, Loading);

/** Poll a large fleet less often: the response is several megabytes. */
const devicePollIntervalMs = (devices: readonly MapDevice[] | undefined): number =>
  (devices?.length ?? 0) < MIN_DEVICES_TO_CLUSTER ? 5000 : 15_000;

/** Health is polled less often than the device counts, so its findings would contradict them after a change. */
function useHealthInStep(devices: { readonly online: number; readonly total: number } | undefined): void {
  const counts = devices && `${devices.online}/${devices.total}`;
  const previous = useRef(counts);
  useEffect(() => {
    if (previous.current !== undefined && previous.current !== counts) refreshHealth();
    previous.current = counts;
  }, [counts]);
}

export function OverviewPage() {
  const t = texts.value.now;
  const platform = useResource('platform', loadSystemStatus, 5000);
  const fleet = useResource('overview', loadOverview, 5000);
  useHealthInStep(platform.data.value?.devices);
  const [hasLocatedAlert, setHasLocatedAlert] = useState(false);
  const hasMap = hasLocatedAlert || fleetViews.value?.includes('map') === true;
  const places = useResource(hasMap ? 'places' : undefined, loadLandmarks);
  // Without a map, the list is still needed to name devices in streamed alerts, but is not worth megabytes.
  const isSmallFleet = (platform.data.value?.devices.total ?? Infinity) < MIN_DEVICES_TO_CLUSTER;
  const [first, setFirst] = useState<readonly MapDevice[] | undefined>(undefined);
  const devices: AsyncResource<readonly MapDevice[]> = useResource(
    hasMap || isSmallFleet ? 'devices' : undefined,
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
  const located = alerts?.filter(({ wave, shaking }) => wave !== null || shaking !== undefined) ?? [];
  useEffect(() => setHasLocatedAlert(located.length > 0), [located.length]);
  const { views, view } = useOverviewView(located);
  const { hash } = currentUrl.value;
  useEffect(() => {
    sheet.value = hash === '#map' ? 'no' : 'half';
  }, [hash]);

  const active = alerts ?? [];
  const open = active.filter(needsAcknowledgement).length;
  useDocumentTitle(`${open > 0 ? `(${open}) ` : ''}${texts.value.frame.home}`);

  const all = texts.value;
  const findings = health.value?.findings;
  // Recomputed every minute because the notes contain relative times.
  const notes = useMemo(
    () => deviceProblemNotes(mapDevices ?? [], findings ?? [], all),
    [mapDevices, findings, all, nowInMinutes.value],
  );
  return (
    <main id="main" class="now" data-view={view} tabIndex={-1}>
      <section class="attention" aria-labelledby="needs" data-open={sheet.value}>
        <button class="handle" aria-label={t.toggleList} onClick={() => (sheet.value = NEXT_SHEET[sheet.value])} />
        <h1 id="needs" class="sr">
          {t.title}
        </h1>
        <AlertsAndProblemsList
          alerts={alerts}
          platform={platform.data.value}
          devices={mapDevices}
          error={error}
          isStale={isStale}
          reload={reload}
          onAlertChange={onAlertChange}
          onSetupChange={fleet.reload}
        />
      </section>
      <div class="stage">
        <ViewTabs views={views} view={view} hasWarningTime={overview.value?.detects_earthquakes === true} />
        {view === undefined &&
          (fleet.error.value === undefined ? (
            <Loading />
          ) : (
            <LoadFailure error={fleet.error.value} reload={fleet.reload} />
          ))}
        {view === 'sensors' && <SensorTiles />}
        {view === 'traces' && <LiveTraces />}
        {view === 'map' && (
          <LiveMap
            alerts={alerts}
            devices={mapDevices}
            places={places.data.value ?? (places.error.value === undefined ? undefined : [])}
            notes={notes}
            demo={platform.data.value?.demo ?? null}
            sheet={sheet.value}
          />
        )}
      </div>
    </main>
  );
}

/** Map label notes by device id: how long a device has been offline, or how far its clock is off. */
function deviceProblemNotes(
  devices: readonly MapDevice[],
  findings: readonly HealthFinding[],
  t: Texts,
): ReadonlyMap<string, string> {
  const notes = new Map<string, string>();
  for (const { id, state, heard_at: lastSeenAt } of devices) {
    if (state !== 'silent') continue;
    const offlineS = lastSeenAt === null ? undefined : (serverNowMs() - Date.parse(lastSeenAt)) / 1000;
    notes.set(id, offlineS === undefined ? t.devices.neverSeen : t.now.offlineFor(t.span(roundDuration(offlineS))));
  }
  for (const { details } of findings) {
    if (details?.kind !== 'clocks-off') continue;
    for (const { id, behind_ms: ms } of details.devices) {
      notes.set(id, t.now.clockIs(t.clockOffset(t.span(roundDuration(Math.abs(ms) / 1000)), ms > 0)));
    }
  }
  return notes;
}
