import type { Feature, Geometry } from 'geojson';
import type { Map as MapLibre } from 'maplibre-gl';
import { useEffect, useMemo, useRef } from 'preact/hooks';
import type { MapDevice } from '../../contracts/api/devices.ts';
import type { Place } from '../../contracts/api/zones-and-rules.ts';
import { distanceM, type Position } from '../../core/geo/position.ts';
import { theme } from '../app/theme.ts';
import { pointToPosition } from '../components/arrivals.ts';
import { toScenePlaces } from './alert-scene.ts';
import { PolygonLayer } from './area-layer.ts';
import { MapView, type MapBounds } from './map-view.tsx';
import type { AlertMarker } from './scene.ts';
import { ZoomButtons } from './zoom-buttons.tsx';
import './area-map.css';

interface AreaMapProps {
  readonly label: string;
  readonly view: MapBounds | undefined;
  readonly areas: Feature[];
  readonly places: readonly Place[] | null | undefined;
  /** Labelled after the named places, for orientation. */
  readonly towns?: readonly Place[];
  readonly devices?: readonly MapDevice[];
  /** The devices to label; all by default. */
  readonly labelled?: readonly { readonly id: string }[];
  readonly markers?: readonly AlertMarker[];
  /** `hitM` is a marker's radius on the ground. The areas of a map that can be clicked are outlined. */
  readonly onPick?: (at: Position, hitM: number) => void;
}

const PADDING = { top: 32, right: 32, bottom: 32, left: 32 };

export const shaded = (geometry: object | undefined): Feature[] =>
  geometry ? [{ type: 'Feature', properties: { shade: 0.15 }, geometry: geometry as Geometry }] : [];

export function AreaMap({ label, view, areas, places, towns, devices = [], labelled, markers, onPick }: AreaMapProps) {
  const layer = useRef<PolygonLayer | undefined>(undefined);
  const shownMap = useRef<MapLibre | undefined>(undefined);
  const pick = useRef(onPick);
  pick.current = onPick;
  // The map's own effect, which creates the layer, runs first.
  useEffect(() => layer.current?.show({ type: 'FeatureCollection', features: areas }), [areas]);
  useEffect(() => layer.current?.paint(), [theme.value]);
  const scene = useMemo(
    () => ({
      wave: null,
      isExercise: false,
      isSmall: false,
      votes: [],
      alerts: markers ?? [],
      places: toScenePlaces(undefined, [
        ...(places ?? []).map((place) => ({ ...place, named: true })),
        ...(towns ?? []),
      ]),
      devices: devices.flatMap(({ id, name, position, state }) => {
        const text = labelled?.every((each) => each.id !== id) ? undefined : (name ?? id);
        return position ? { id, position: pointToPosition(position), name: text, note: undefined, state } : [];
      }),
    }),
    [devices, places, towns, labelled, markers],
  );
  return (
    <MapView
      devices={devices}
      scene={scene}
      view={view}
      padding={PADDING}
      label={label}
      onReady={(map) => {
        shownMap.current = map;
        layer.current = new PolygonLayer(map, { outlined: !!onPick });
        map.on('click', ({ point: { x, y } }) => {
          const below = (pixels: number): Position => {
            const { lat, lng } = map.unproject([x, y + pixels]);
            return { lat, lon: lng };
          };
          pick.current?.(below(0), distanceM(below(0), below(12)));
        });
      }}
    >
      <ZoomButtons map={shownMap} />
    </MapView>
  );
}
