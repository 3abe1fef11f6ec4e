import { useEffect, useRef, useState } from 'preact/hooks';
import { Map as MapLibre, prewarm, setWorkerUrl } from 'maplibre-gl';
import workerUrl from 'maplibre-gl/dist/maplibre-gl-worker.mjs?url';
import 'maplibre-gl/dist/maplibre-gl.css';
import type { MapDevice } from '../../contracts/api/devices.ts';
import { theme } from '../app/theme.ts';
import { texts } from '../i18n/texts.ts';
import { CROWD } from './crowd.ts';
import { baseLayers, paintBase, worldSource } from './base-map.ts';
import { CrowdLayer } from './crowd-layer.ts';
import { IntensityLegend } from './intensity-legend.tsx';
import { Overlay } from './overlay.ts';
import type { PixelBox } from '../../core/geo/place-labels.ts';
import type { Scene } from './scene.ts';
import './map.css';

setWorkerUrl(workerUrl);
// It starts while devices are on their way, and stays for the next map.
prewarm();

/** West, south, east, north. */
export type Bounds = readonly [number, number, number, number];

export interface Padding {
  readonly top: number;
  readonly right: number;
  readonly bottom: number;
  readonly left: number;
}

interface MapViewProps {
  readonly devices: readonly MapDevice[];
  readonly scene: Scene;
  /** What is to be seen; when it changes the map goes there. */
  readonly view: Bounds | undefined;
  readonly padding: Padding;
  readonly label: string;
  readonly isStill?: boolean;
  /** What is on it is on its way: land and coasts are there already. */
  readonly isWaiting?: boolean;
  readonly children?: preact.ComponentChildren;
  readonly onReady?: (map: MapLibre) => void;
}

const calm = matchMedia('(prefers-reduced-motion: reduce)');

export function MapView(props: MapViewProps) {
  const { devices, scene, view, padding, label, isStill = false, isWaiting = false, children, onReady } = props;
  const host = useRef<HTMLDivElement>(null);
  const drawing = useRef<Drawing | undefined>(undefined);
  const latest = useRef<Latest>({ devices, scene, view, padding, isWaiting });
  latest.current = { devices, scene, view, padding, isWaiting };
  const [state, setState] = useState<'drawing' | 'drawn' | 'failed'>('drawing');

  useEffect(() => {
    if (host.current === null) return undefined;
    let made: Drawing;
    try {
      made = createDrawing(host.current, isStill, () => latest.current);
    } catch {
      // Without WebGL there is none.
      setState('failed');
      return undefined;
    }
    made.untilDrawn(() => setState('drawn'));
    drawing.current = made;
    onReady?.(made.map);
    return () => {
      drawing.current = undefined;
      made.remove();
    };
  }, []);
  useEffect(() => drawing.current?.update(), [devices, scene, isWaiting, texts.value]);
  const where = JSON.stringify([view, padding]);
  useEffect(() => drawing.current?.look(where), [where]);
  const colours = theme.value;
  useEffect(() => drawing.current?.paint(), [colours]);
  return (
    <section class={scene.isExercise ? 'map is-exercise' : 'map'} aria-label={label} aria-busy={state === 'drawing'}>
      <div ref={host} class="canvas" />
      {state === 'failed' && <p class="no-map">{texts.value.now.noMap}</p>}
      {state !== 'failed' && <IntensityLegend areas={scene.intensity ?? []} />}
      {children}
    </section>
  );
}

interface Drawing {
  readonly map: MapLibre;
  update(): void;
  /** @param where names what is to be seen */
  look(where: string): void;
  paint(): void;
  /** Calls once, when the land and the devices are there. */
  untilDrawn(then: () => void): void;
  remove(): void;
}

type Latest = Pick<MapViewProps, 'devices' | 'scene' | 'view' | 'padding'> & { readonly isWaiting: boolean };

function createDrawing(host: HTMLElement, isStill: boolean, latest: () => Latest): Drawing {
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
    maxZoom: 14,
    style: {
      version: 8,
      sources: { world: worldSource() },
      layers: baseLayers(),
    },
  });
  map.touchZoomRotate.disableRotation();
  // The list beside it is the map for the keyboard.
  map.getCanvas().tabIndex = -1;
  map.getCanvas().setAttribute('aria-hidden', 'true');

  const svg = document.createElementNS('http://www.w3.org/2000/svg', 'svg');
  svg.setAttribute('aria-hidden', 'true');
  svg.setAttribute('class', 'overlay');
  map.getCanvas().after(svg);
  const overlay = new Overlay(svg, ([lon, lat]) => map.project([lon, lat]), latest().scene);
  let crowd: CrowdLayer | undefined;
  /** Once a frame, however much has changed. */
  let isDue = true;

  let isStyled = false;
  let isDrawn = false;
  let seen = JSON.stringify([view, padding]);
  let frame = 0;
  let pause: ReturnType<typeof setTimeout> | undefined;
  /** While nothing moves no frame is asked for. */
  const wake = (): void => {
    if (frame === 0) frame = requestAnimationFrame(tick);
  };
  const goOn = (): void => {
    if (!overlay.isRunning) return;
    pause ??= setTimeout(
      () => {
        pause = undefined;
        wake();
      },
      // With reduced motion the front steps once a second, with the countdown.
      calm.matches ? 1000 : 40,
    );
  };
  const draw = (): void => {
    crowd?.draw();
    overlay.show(latest().scene, obstaclesIn(host));
    goOn();
  };
  const tick = (): void => {
    frame = 0;
    if (isDue) {
      isDue = false;
      draw();
    } else {
      overlay.tick();
      goOn();
    }
  };
  wake();
  map.on('move', draw);
  map.on('resize', draw);

  const updateCrowd = (): void => {
    const { devices, scene } = latest();
    const isCrowded = devices.length >= CROWD;
    if (isCrowded) crowd ??= new CrowdLayer(map);
    crowd?.show(isCrowded ? devices : [], new Set(scene.votes.map(({ id }) => id)));
  };
  updateCrowd();
  const whenLoaded = (action: () => void): void => {
    // Not `load`, which waits for all of the land.
    if (isStyled) action();
    else map.once('style.load', action);
  };
  map.once('style.load', () => {
    isStyled = true;
  });
  return {
    map,
    update: () => {
      // Words and dots do not wait for the land.
      isDue = true;
      wake();
      updateCrowd();
      // A still map tells nobody that it is drawn, and each repaint costs much.
      if (!isDrawn) map.triggerRepaint();
    },
    look: (where) => {
      const { view: wanted, padding: around } = latest();
      if (wanted === undefined || where === seen) return;
      seen = where;
      const [west, south, east, north] = wanted;
      map.fitBounds([west, south, east, north], {
        padding: { ...around },
        animate: isDrawn && !calm.matches && !isStill,
      });
    },
    paint: () =>
      whenLoaded(() => {
        paintBase(map);
        crowd?.paint();
        draw();
      }),
    untilDrawn: (then) => {
      const look = (): void => {
        if (latest().isWaiting || !isStyled || !map.isSourceLoaded('world')) return;
        map.off('render', look);
        isDrawn = true;
        then();
      };
      map.on('render', look);
    },
    remove: () => {
      cancelAnimationFrame(frame);
      clearTimeout(pause);
      map.remove();
    },
  };
}

/** What floats above the map. */
function obstaclesIn(host: HTMLElement): readonly PixelBox[] {
  const own = host.getBoundingClientRect();
  return [...document.querySelectorAll('.over, .needs')].map((node) => {
    const { x, y, width, height } = node.getBoundingClientRect();
    return { x: x - own.x - MARGIN, y: y - own.y - MARGIN, w: width + 2 * MARGIN, h: height + 2 * MARGIN };
  });
}

const MARGIN = 6;
