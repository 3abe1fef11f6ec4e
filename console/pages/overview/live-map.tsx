import type { Map as MapLibre } from 'maplibre-gl';
import { useEffect, useMemo, useRef } from 'preact/hooks';
import type { Alert } from '../../../contracts/api/alerts.ts';
import type { MapDevice } from '../../../contracts/api/devices.ts';
import { alertsApi } from '../../../contracts/api/endpoints/alerts.ts';
import type { SystemStatus } from '../../../contracts/api/platform.ts';
import type { Place } from '../../../contracts/api/zones-and-rules.ts';
import { callApi } from '../../api/api.ts';
import { hasAccessToken } from '../../api/session.ts';
import { useResource } from '../../api/use-resource.ts';
import { pointToPosition } from '../../components/arrivals.ts';
import { serverNowMs } from '../../api/clock.ts';
import { byPendingShaking, compareAlertsByPriority, formatMagnitude } from '../../components/earthquake.ts';
import { Icon, severityIcon } from '../../components/icon.tsx';
import { userLocale, texts } from '../../i18n/texts.ts';
import { toStationMarkers, toScenePlaces } from '../../map/alert-scene.ts';
import { boundingBox, earthquakeBounds } from '../../map/bounds.ts';
import { MIN_DEVICES_TO_CLUSTER } from '../../map/clustering.ts';
import { intensityAreas } from '../../map/intensity-rings.ts';
import { MapView, type MapBounds } from '../../map/map-view.tsx';
import type { MapScene, AlertMarker, TriggeredStationMarker } from '../../map/scene.ts';
import { ZoomButtons } from '../../map/zoom-buttons.tsx';
import { DemoBanner } from './demo.tsx';

interface SceneInput {
  readonly focus: Alert | undefined;
  readonly alerts: readonly Alert[];
  readonly votes: readonly TriggeredStationMarker[];
  readonly places: readonly Place[];
  readonly devices: readonly MapDevice[];
  /** Problem descriptions by device id. */
  readonly notes: ReadonlyMap<string, string>;
}

/** Maximum labelled devices; more labels would crowd out the important ones. */
const MAX_LABELS = 60;
/** Maximum alert markers, taken from the top of the list. */
const MAX_ALERTS = 50;

function buildOverviewScene({ focus, alerts, votes, places, devices, notes }: SceneInput): MapScene {
  const wave = focus?.wave ?? null;
  const triggered = new Set(votes.map(({ id }) => id));
  const isClustered = devices.length >= MIN_DEVICES_TO_CLUSTER;
  const areAllNamed = focus === undefined && devices.length <= MAX_LABELS;
  let named = 0;
  const markers = devices.flatMap(({ id, name, state, position }) => {
    if (position === null || triggered.has(id)) return [];
    const isNamed = (state === 'silent' || areAllNamed) && named < MAX_LABELS;
    if (isNamed) named++;
    else if (isClustered) return [];
    return {
      id,
      position: pointToPosition(position),
      // During an earthquake, the room belongs to the places and triggered stations.
      name: isNamed && focus === undefined ? (name ?? id) : undefined,
      note: isNamed && state === 'silent' ? notes.get(id) : undefined,
      state: isClustered ? undefined : state,
    };
  });
  return {
    wave,
    intensity: intensityAreas(focus?.shaking),
    isExercise: focus !== undefined && focus.status !== 'Actual',
    votes,
    alerts: alerts
      .filter(({ id }) => id !== focus?.id)
      .slice(0, MAX_ALERTS)
      .flatMap(markOf),
    places: toScenePlaces(focus, places),
    devices: markers,
    isSmall: false,
  };
}

/** An alert without a position gets no marker and appears only in the list. */
function markOf({ id, position, severity, status, headline, device, shaking }: Alert): readonly AlertMarker[] {
  if (position === null) return [];
  const look = status === 'Actual' ? `sev-${severity.toLowerCase()}` : 'is-exercise sev-severe';
  const icon = severityIcon(severity, status);
  const size =
    shaking?.magnitude === undefined ? '' : ` ${formatMagnitude(shaking.magnitude, userLocale.value.locale)}`;
  return [
    { id, position: pointToPosition(position), title: device?.name ?? `${headline}${size}`, icon, className: look },
  ];
}

const STATES = ['online', 'late', 'silent', 'disabled'] as const;

interface LegendProps {
  readonly hasVotes: boolean;
  readonly hasOrigin: boolean;
  readonly isExercise: boolean;
}

function MapLegend({ hasVotes, hasOrigin, isExercise }: LegendProps) {
  const t = texts.value;
  return (
    <ul class={`over legend${isExercise ? ' is-exercise' : ''}`}>
      {hasVotes && (
        <li class="votes">
          <b>1</b> {t.earthquake.firstStations}
        </li>
      )}
      {hasVotes && (
        <li class="triggered">
          <Icon name="online" /> {t.earthquake.triggered}
        </li>
      )}
      {hasOrigin && (
        <li class="origin">
          <Icon name="cross" /> {t.earthquake.epicentre}
        </li>
      )}
      {STATES.map((state) => (
        <li key={state} class={state}>
          <Icon name={state} /> {t.state[state]}
        </li>
      ))}
    </ul>
  );
}

interface LiveMapProps {
  readonly alerts: readonly Alert[] | undefined;
  readonly devices: readonly MapDevice[] | undefined;
  readonly places: readonly Place[] | undefined;
  /** Problem descriptions by device id, for map labels. */
  readonly notes: ReadonlyMap<string, string>;
  readonly demo: SystemStatus['demo'];
  readonly sheet: string;
}

const NONE: readonly MapDevice[] = [];
const NARROW = matchMedia('(max-width: 820px)');

export function LiveMap({ alerts, devices, places, notes, demo, sheet }: LiveMapProps) {
  const t = texts.value.now;
  const map = useRef<MapLibre | undefined>(undefined);
  const focus = focusOf(alerts ?? []);
  const details = useResource(focus?.id, (signal) =>
    callApi(alertsApi.get, { params: { id: focus?.id ?? '' }, signal }),
  );
  useEffect(() => {
    if (focus !== undefined) details.refresh();
  }, [focus?.version]);
  const known = details.data.value;
  const { locale } = userLocale.value;
  const votes = useMemo(
    () => (known !== undefined && known.id === focus?.id ? toStationMarkers(known, locale) : []),
    [known, focus?.id, locale],
  );
  const scene = useMemo(
    () =>
      buildOverviewScene({ focus, alerts: alerts ?? [], votes, places: places ?? [], devices: devices ?? [], notes }),
    [focus, alerts, votes, places, devices, notes],
  );
  // Fit the view only once all data has loaded, so that the map does not jump several times.
  const isLoaded = devices !== undefined && alerts !== undefined && places !== undefined;
  const savedView = useMemo(readSavedMapView, []);
  const view = useMemo(() => {
    if (!isLoaded) return savedView;
    return (focus && earthquakeBounds(focus)) ?? boundingBox(devices.flatMap(({ position }) => position ?? []));
  }, [isLoaded, focus, devices]);
  useEffect(() => {
    if (isLoaded && focus === undefined) saveMapView(view);
  }, [isLoaded, focus, view]);
  // Starting the map blocks the main thread, so wait until the data requests have been sent.
  if (!hasAccessToken.value || (!isLoaded && savedView === undefined))
    return <section class="map" aria-label={t.map} aria-busy="true" />;
  return (
    <MapView
      devices={devices ?? NONE}
      scene={scene}
      view={view}
      isWaiting={!isLoaded}
      padding={paddingOf(sheet)}
      label={t.map}
      onReady={(ready) => (map.current = ready)}
    >
      <ZoomButtons map={map} />
      <MapLegend hasVotes={votes.length > 0} hasOrigin={Boolean(focus?.wave)} isExercise={scene.isExercise} />
      {demo !== null && <DemoBanner demo={demo} />}
    </MapView>
  );
}

/** The most important earthquake; an exercise only if there is no actual one. */
function focusOf(alerts: readonly Alert[]): Alert | undefined {
  const located = alerts
    .filter(({ wave, shaking }) => wave !== null || shaking !== undefined)
    .sort(compareAlertsByPriority)
    .sort(byPendingShaking(serverNowMs()));
  return located.find(({ status }) => status === 'Actual') ?? located[0];
}

/** Map padding; on a phone, the bottom sheet covers part of the map. */
function paddingOf(sheet: string): { top: number; right: number; bottom: number; left: number } {
  if (!NARROW.matches) return { top: 40, right: 40, bottom: 40, left: 40 };
  const around = { top: 28, right: 0, bottom: 12, left: 0 };
  if (sheet === 'no') return around;
  return { ...around, bottom: Math.round((innerHeight - 100) * 0.62) + 16 };
}

/** Storage key of the fleet's last map bounds, so that the map can open before all devices have loaded. */
const STORAGE_KEY = 'telltale-view';

function readSavedMapView(): MapBounds | undefined {
  const [west, south, east, north] = (localStorage.getItem(STORAGE_KEY) ?? '').split(' ').map(Number);
  if (west === undefined || south === undefined || east === undefined || north === undefined) return undefined;
  return [west, south, east, north].every(Number.isFinite) ? [west, south, east, north] : undefined;
}

function saveMapView(view: MapBounds | undefined): void {
  if (view !== undefined) localStorage.setItem(STORAGE_KEY, view.join(' '));
}
