import { useEffect, useRef, useState } from 'preact/hooks';
import type { Alert } from '../../../contracts/api/alerts.ts';
import type { MapDevice } from '../../../contracts/api/devices.ts';
import type { SystemStatus } from '../../../contracts/api/platform.ts';
import { serverNowMs } from '../../api/clock.ts';
import { loadSystemStatus } from '../../api/load-platform-status.ts';
import { useResource, type AsyncResource } from '../../api/use-resource.ts';
import { frontPage, MAP_PATH } from '../../app/front-page.ts';
import { currentUrl, navigate } from '../../app/router.ts';
import { LoadingPage } from '../../components/async-content.tsx';
import { useDocumentTitle } from '../../components/layout.tsx';
import { loadLandmarks } from '../../components/load-landmarks.ts';
import { overviewTexts } from '../../i18n/overview.ts';
import { texts } from '../../i18n/texts.ts';
import { refreshHealth } from '../../live/health.ts';
import { fleetViews, loadOverview, overview } from '../../live/overview.ts';
import { MIN_DEVICES_TO_CLUSTER } from '../../map/clustering.ts';
import { areMapDevicesEqual, loadMapDevices } from '../../map/load-devices.ts';
import { HomePage } from '../home/home-page.tsx';
import { MapPage } from './map-page.tsx';
import { useActiveAlerts } from './use-active-alerts.ts';
import './overview.css';
import './views.css';

/** Home needs the list of devices only for their names. */
const NAMES_INTERVAL_MS = 60_000;

const POLL_INTERVAL_MS = 5000;
/** Home polls its sensors itself, so these replies rarely tell it anything new. */
const SETTLED_INTERVAL_MS = 15_000;

const intervalOf = (isSettled: boolean): number =>
  isSettled && frontPage.peek() === 'home' ? SETTLED_INTERVAL_MS : POLL_INTERVAL_MS;
const platformIntervalMs = (status: SystemStatus | undefined): number =>
  intervalOf(status !== undefined && status.demo_state !== 'installed' && status.demo_state !== 'removing');
const fleetIntervalMs = (): number => intervalOf((overview.peek()?.sensors ?? 0) > 0);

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

/** A new actual earthquake opens the map, once. One that was active when the page opened does not. */
function useMapOnEarthquake(earthquakes: readonly Alert[]): void {
  const openedMs = useRef(serverNowMs());
  const newest = earthquakes.find(
    ({ status, raised_at: raisedAt }) => status === 'Actual' && Date.parse(raisedAt) > openedMs.current,
  );
  useEffect(() => {
    const isOnMap = frontPage.value === 'map' && currentUrl.value.hash !== '#traces';
    if (newest !== undefined && !isOnMap) navigate(MAP_PATH);
  }, [newest?.id]);
}

/** Loads what Home and the map share, so that switching between them keeps the alerts on screen. */
export function OverviewPage() {
  const platform = useResource('platform', loadSystemStatus, platformIntervalMs);
  const fleet = useResource('overview', loadOverview, fleetIntervalMs);
  useHealthInStep(platform.data.value?.devices);
  const [hasLocatedAlert, setHasLocatedAlert] = useState(false);
  // Home also works while the fleet cannot be loaded: it shows the alerts of the stream.
  const page = frontPage.value ?? (fleet.error.value === undefined ? undefined : 'home');
  const hasMap = page === 'map' || hasLocatedAlert || fleetViews.value?.includes('map') === true;
  const places = useResource(hasMap ? 'places' : undefined, loadLandmarks);
  // On Home, the list is still needed to name devices in streamed alerts, but is not worth megabytes.
  const isSmallFleet = (platform.data.value?.devices.total ?? Infinity) < MIN_DEVICES_TO_CLUSTER;
  const [first, setFirst] = useState<readonly MapDevice[] | undefined>(undefined);
  const devices: AsyncResource<readonly MapDevice[]> = useResource(
    page === 'map' || isSmallFleet ? 'devices' : undefined,
    async (signal) => {
      const loaded = await loadMapDevices(signal, begin);
      const before = devices.data.peek();
      // Keep the previous array if nothing changed, to avoid redrawing thousands of devices.
      return before !== undefined && areMapDevicesEqual(before, loaded) ? before : loaded;
    },
    page === 'map' ? devicePollIntervalMs : NAMES_INTERVAL_MS,
  );
  const begin = devices.data.peek() === undefined ? setFirst : undefined;
  const mapDevices = devices.data.value ?? first;
  const active = useActiveAlerts(mapDevices, places.data.value);
  const { alerts = [] } = active;
  const located = alerts.filter(({ wave, shaking }) => wave !== null || shaking !== undefined);
  useEffect(() => setHasLocatedAlert(located.length > 0), [located.length]);
  useMapOnEarthquake(located);

  useDocumentTitle(page === 'map' ? overviewTexts.value.views.map : texts.value.frame.home);

  const shared = { active, platform: platform.data.value, onSetupChange: fleet.reload };
  if (page === undefined) return <LoadingPage error={undefined} reload={fleet.reload} />;
  if (page === 'home') return <HomePage {...shared} />;
  const knownPlaces = places.data.value ?? (places.error.value === undefined ? undefined : []);
  return <MapPage {...shared} devices={mapDevices} places={knownPlaces} />;
}
