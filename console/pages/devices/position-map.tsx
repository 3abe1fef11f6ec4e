import type { Map as MapLibre } from 'maplibre-gl';
import { useEffect, useMemo, useRef } from 'preact/hooks';
import type { GeoJsonPoint } from '../../../contracts/api/common.ts';
import type { MapDevice } from '../../../contracts/api/devices.ts';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { wrapLongitude } from '../../../core/geo/position.ts';
import { callApi } from '../../api/api.ts';
import { useResource } from '../../api/use-resource.ts';
import { pointToPosition } from '../../components/arrivals.ts';
import { Icon } from '../../components/icon.tsx';
import { loadLandmarks } from '../../components/load-landmarks.ts';
import { texts } from '../../i18n/texts.ts';
import { toScenePlaces } from '../../map/alert-scene.ts';
import { boundingBox } from '../../map/bounds.ts';
import { MapView } from '../../map/map-view.tsx';
import type { MapScene } from '../../map/scene.ts';

const PADDING = { top: 16, right: 16, bottom: 16, left: 16 };
const WORLD = [-170, -55, 180, 70] as const;
const NO_DEVICES: readonly MapDevice[] = [];
/** Enough other devices for orientation. */
const MAX_SHOWN = 200;

/** Rounds to about a metre. */
const round = (degrees: number): number => Math.round(degrees * 1e5) / 1e5;

interface PositionMapProps {
  readonly device: string;
  readonly point: GeoJsonPoint | null;
  readonly onPick: (point: GeoJsonPoint) => void;
}

/** Starts at the position, or else around the other devices. The coordinate fields are its keyboard equivalent. */
export function PositionMap({ device, point, onPick }: PositionMapProps) {
  const t = texts.value.lifeCycle;
  const map = useRef<MapLibre | undefined>(undefined);
  const pick = useRef(onPick);
  pick.current = onPick;
  const loaded = useResource(device, (signal) =>
    callApi(devicesApi.listOnMap, { query: { limit: MAX_SHOWN }, signal }),
  );
  const places = useResource('places', loadLandmarks).data.value;
  const others = loaded.data.value?.items;
  // Fixed after the first load, so that the map stays where the user has moved it.
  const view = useMemo(
    () => boundingBox(point ? [point] : (others ?? []).flatMap(({ position }) => position ?? [])) ?? WORLD,
    [others === undefined],
  );
  const key = point?.coordinates.join();
  useEffect(() => {
    if (point !== null && map.current?.getBounds().contains(point.coordinates) === false)
      map.current.setCenter(point.coordinates);
  }, [key]);
  const scene = useMemo(
    (): MapScene => ({
      wave: null,
      isExercise: false,
      votes: [],
      isSmall: true,
      places: toScenePlaces(undefined, places ?? []),
      alerts: point
        ? [{ id: 'picked', position: pointToPosition(point), title: '', icon: 'online', className: 'picked' }]
        : [],
      devices: (others ?? []).flatMap(({ id, name, state, position }) =>
        position === null || id === device
          ? []
          : [{ id, name: name ?? id, note: undefined, state, position: pointToPosition(position) }],
      ),
    }),
    [others, places, key],
  );
  const onReady = (created: MapLibre): void => {
    map.current = created;
    created.doubleClickZoom.disable();
    created.on('click', ({ lngLat: { lng, lat } }) =>
      pick.current({ type: 'Point', coordinates: [round(wrapLongitude(lng)), round(lat)] }),
    );
  };
  const zoom = (by: number): void => {
    map.current?.easeTo({ zoom: map.current.getZoom() + by, ...(point && { center: point.coordinates }) });
  };
  return (
    <MapView devices={NO_DEVICES} scene={scene} view={view} padding={PADDING} label={t.mapLabel} onReady={onReady}>
      <div class="picker-zoom">
        <button type="button" class="btn square" aria-label={t.zoomIn} onClick={() => zoom(2)}>
          <Icon name="plus" />
        </button>
        <button type="button" class="btn square" aria-label={t.zoomOut} onClick={() => zoom(-2)}>
          <Icon name="minus" />
        </button>
      </div>
    </MapView>
  );
}
