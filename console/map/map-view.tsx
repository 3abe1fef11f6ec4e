import { Map as MapLibre, prewarm, setWorkerUrl } from 'maplibre-gl';
import workerUrl from 'maplibre-gl/dist/maplibre-gl-worker.mjs?url';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { MapDevice } from '../../contracts/api/devices.ts';
import type { PixelBox } from '../../core/geo/place-labels.ts';
import { intensityToRomanNumeral, MIN_WARNING_INTENSITY } from '../../core/seismology/intensity.ts';
import { theme } from '../app/theme.ts';
import { texts } from '../i18n/texts.ts';
import { baseLayers, applyBaseMapColours, worldSource } from './base-map.ts';
import { ClusterLayer } from './cluster-layer.ts';
import { MIN_DEVICES_TO_CLUSTER } from './clustering.ts';
import { INTENSITY_CLASS_OPACITY, type IntensityArea } from './intensity-rings.ts';
import { MapNotes } from './map-notes.tsx';
import { MapOverlay } from './overlay.ts';
import type { MapScene } from './scene.ts';
import 'maplibre-gl/dist/maplibre-gl.css';
import './map.css';

setWorkerUrl(workerUrl);
// Start MapLibre's worker while the devices load, and keep it alive for later maps.
prewarm();

export type MapBounds = readonly [number, number, number, number];

export interface MapPadding {
  readonly top: number;
  readonly right: number;
  readonly bottom: number;
  readonly left: number;
}

interface MapViewProps {
  readonly devices: readonly MapDevice[];
  readonly scene: MapScene;
  /** The bounds to show; the map moves when they change. */
  readonly view: MapBounds | undefined;
  readonly padding: MapPadding;
  readonly label: string;
  readonly isStill?: boolean;
  /** True while the map's data is loading; the base map is shown meanwhile. */
  readonly isWaiting?: boolean;
  readonly children?: preact.ComponentChildren;
  readonly onReady?: (map: MapLibre) => void;
}

const reducedMotion = matchMedia('(prefers-reduced-motion: reduce)');

export function MapView(props: MapViewProps) {
  const { devices, scene, view, padding, label, isStill = false, isWaiting = false, children, onReady } = props;
  const host = useRef<HTMLDivElement>(null);
  const renderer = useRef<MapRenderer | undefined>(undefined);
  const latest = useRef<LatestProps>({ devices, scene, view, padding, isWaiting });
  latest.current = { devices, scene, view, padding, isWaiting };
  const [state, setState] = useState<'drawing' | 'drawn' | 'failed'>('drawing');
  const [styledMap, setStyledMap] = useState<MapLibre>();

  useEffect(() => {
    if (host.current === null) return undefined;
    let created: MapRenderer;
    try {
      created = createRenderer(host.current, isStill, () => latest.current);
    } catch {
      // Creating the map fails without WebGL.
      setState('failed');
      return undefined;
    }
    created.untilDrawn(() => setState('drawn'));
    created.map.once('style.load', () => setStyledMap(created.map));
    renderer.current = created;
    onReady?.(created.map);
    return () => {
      renderer.current = undefined;
      created.remove();
    };
  }, []);
  useEffect(() => renderer.current?.update(), [devices, scene, isWaiting, texts.value]);
  const viewKey = JSON.stringify([view, padding]);
  useEffect(() => renderer.current?.fitView(viewKey), [viewKey]);
  const colours = theme.value;
  useEffect(() => renderer.current?.paint(), [colours]);
  return (
    <section class={scene.isExercise ? 'map is-exercise' : 'map'} aria-label={label} aria-busy={state === 'drawing'}>
      <div ref={host} class="canvas" />
      {state === 'failed' && <p class="no-map">{texts.value.now.noMap}</p>}
      {styledMap !== undefined && <MapNotes map={styledMap} />}
      {state !== 'failed' && <IntensityLegend areas={scene.intensity ?? []} />}
      {children}
    </section>
  );
}

interface MapRenderer {
  readonly map: MapLibre;
  update(): void;
  /**
   * Moves to the latest bounds.
   * @param viewKey identifies the bounds and padding; a repeated key is ignored
   */
  fitView(viewKey: string): void;
  paint(): void;
  /** Calls back once, when the base map and the devices have rendered. */
  untilDrawn(then: () => void): void;
  remove(): void;
}

type LatestProps = Pick<MapViewProps, 'devices' | 'scene' | 'view' | 'padding'> & { readonly isWaiting: boolean };

function createRenderer(host: HTMLElement, isStill: boolean, latest: () => LatestProps): MapRenderer {
  const { view, padding } = latest();
  const map = new MapLibre({
    container: host,
    ...(view !== undefined && { bounds: [...view] as [number, number, number, number], fitBoundsOptions: { padding } }),
    interactive: !isStill,
    attributionControl: false,
    dragRotate: false,
    pitchWithRotate: false,
    touchPitch: false,
    renderWorldCopies: true,
    fadeDuration: 0,
    // About 0.3 m per pixel, for placing a sensor on a building.
    maxZoom: 18,
    style: {
      version: 8,
      sources: { world: worldSource() },
      layers: baseLayers(),
    },
  });
  map.touchZoomRotate.disableRotation();
  // The list next to the map is its keyboard-accessible equivalent.
  map.getCanvas().tabIndex = -1;
  map.getCanvas().setAttribute('aria-hidden', 'true');

  const svg = document.createElementNS('http://www.w3.org/2000/svg', 'svg');
  svg.setAttribute('aria-hidden', 'true');
  svg.setAttribute('class', 'overlay');
  map.getCanvas().after(svg);
  const overlay = new MapOverlay(svg, ([lon, lat]) => map.project([lon, lat]), latest().scene);
  let clusters: ClusterLayer | undefined;
  /** Coalesces changes into one redraw per animation frame. */
  let isDue = true;

  let isStyled = false;
  let isDrawn = false;
  let shownViewKey = JSON.stringify([view, padding]);
  let frame = 0;
  let pause: ReturnType<typeof setTimeout> | undefined;
  /** Animation frames are requested only when there is something to draw. */
  const requestFrame = (): void => {
    if (frame === 0) frame = requestAnimationFrame(tick);
  };
  const scheduleAnimation = (): void => {
    if (!overlay.isRunning) return;
    pause ??= setTimeout(
      () => {
        pause = undefined;
        requestFrame();
      },
      // With reduced motion, the wave front advances once a second, in step with the countdown.
      reducedMotion.matches ? 1000 : 40,
    );
  };
  const draw = (): void => {
    clusters?.draw();
    overlay.show(latest().scene, obstaclesIn(host));
    scheduleAnimation();
  };
  const tick = (): void => {
    frame = 0;
    if (isDue) {
      isDue = false;
      draw();
    } else {
      overlay.tick();
      scheduleAnimation();
    }
  };
  requestFrame();
  map.on('move', draw);
  map.on('resize', draw);

  const updateClusters = (): void => {
    const { devices, scene } = latest();
    const isClustered = devices.length >= MIN_DEVICES_TO_CLUSTER;
    if (isClustered) clusters ??= new ClusterLayer(map);
    clusters?.show(isClustered ? devices : [], new Set(scene.votes.map(({ id }) => id)));
  };
  updateClusters();
  const whenLoaded = (action: () => void): void => {
    // Use `style.load`: `load` would also wait for all tiles.
    if (isStyled) action();
    else map.once('style.load', action);
  };
  map.once('style.load', () => {
    isStyled = true;
  });
  return {
    map,
    update: () => {
      // Draw labels and markers without waiting for the tiles.
      isDue = true;
      requestFrame();
      updateClusters();
      // An idle map fires no `render` event for `untilDrawn`. Repaints are expensive, so force one only until then.
      if (!isDrawn) map.triggerRepaint();
    },
    fitView: (viewKey) => {
      const { view: wanted, padding: around } = latest();
      if (wanted === undefined || viewKey === shownViewKey) return;
      shownViewKey = viewKey;
      const [west, south, east, north] = wanted;
      map.fitBounds([west, south, east, north], {
        padding: { ...around },
        animate: isDrawn && !reducedMotion.matches && !isStill,
      });
    },
    paint: () =>
      whenLoaded(() => {
        applyBaseMapColours(map);
        clusters?.paint();
        draw();
      }),
    untilDrawn: (then) => {
      const checkDrawn = (): void => {
        if (latest().isWaiting || !isStyled || !map.isSourceLoaded('world')) return;
        map.off('render', checkDrawn);
        isDrawn = true;
        then();
      };
      map.on('render', checkDrawn);
    },
    remove: () => {
      cancelAnimationFrame(frame);
      clearTimeout(pause);
      map.remove();
    },
  };
}

/** Bounding boxes of the panels that float above the map, which labels must avoid. */
function obstaclesIn(host: HTMLElement): readonly PixelBox[] {
  const own = host.getBoundingClientRect();
  return [...document.querySelectorAll('.over, .attention')].map((node) => {
    const { x, y, width, height } = node.getBoundingClientRect();
    return { x: x - own.x - MARGIN, y: y - own.y - MARGIN, w: width + 2 * MARGIN, h: height + 2 * MARGIN };
  });
}

const MARGIN = 6;

function IntensityLegend({ areas }: { readonly areas: readonly IntensityArea[] }) {
  const t = texts.value.earthquake;
  if (areas.length === 0) return null;
  return (
    <div class="over mmi-legend">
      <p>{t.intensityLegend}</p>
      <ul>
        {areas.map(({ intensityClass }) => (
          <li key={intensityClass}>
            <i
              style={{ '--opacity': 1 - (1 - INTENSITY_CLASS_OPACITY) ** (intensityClass - MIN_WARNING_INTENSITY + 1) }}
            />
            <b>{intensityToRomanNumeral(intensityClass)}</b> <span>{t.className(intensityClass)}</span>
          </li>
        ))}
      </ul>
    </div>
  );
}
