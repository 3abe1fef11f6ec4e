import type { PixelBox } from '../../core/geo/place-labels.ts';
import { sWaveRadiusM, pointToPosition, type WavePropagation } from '../components/arrivals.ts';
import { texts } from '../i18n/texts.ts';
import { polylinePath, clipRing, type ScreenPoint, type ViewportSize } from './clipped-ring-path.ts';
import { destinationPoint, geodesicCircle } from './ring.ts';
import { appendSvg } from './svg.ts';

type Project = (lonLat: readonly [number, number]) => ScreenPoint;

/** Bearing of the label on the wave front: west-south-west. */
const BEARING = (250 / 180) * Math.PI;
const LABEL = { width: 56, height: 16 };
/** Minimum movement for a redraw, in device pixels: smaller steps are invisible, and each one repaints the overlay. */
const STEP = 0.5;
/** Minimum movement for a redraw, in pixels, once the front has left the map on all sides. */
const LARGE_STEP = 50;

export class WaveFront {
  readonly #wave: WavePropagation;
  readonly #view: ViewportSize;
  readonly #trail: SVGElement;
  readonly #front: SVGElement;
  readonly #label: SVGElement;
  #drawnAt: ScreenPoint | undefined;
  #hasLeftMap = false;

  constructor(svg: SVGElement, wave: WavePropagation, view: ViewportSize) {
    this.#wave = wave;
    this.#view = view;
    // A narrow trail, so that it does not tint the intensity rings.
    const fade = appendSvg(appendSvg(svg, 'defs'), 'radialGradient', { id: 'wave' });
    appendSvg(fade, 'stop', { offset: 0.9, 'stop-color': 'var(--severe-fill)', 'stop-opacity': 0 });
    appendSvg(fade, 'stop', { offset: 1, 'stop-color': 'var(--severe-fill)', 'stop-opacity': 0.16 });
    this.#trail = appendSvg(svg, 'path', { fill: 'url(#wave)' });
    this.#front = appendSvg(svg, 'path', { class: 'wave', stroke: 'var(--severe)', fill: 'none', 'stroke-width': 2 });
    this.#label = appendSvg(svg, 'text', { class: 'ring s', 'text-anchor': 'middle' }, texts.value.earthquake.sWave);
  }

  /** Redraws once the front has moved visibly. */
  step(atMs: number, project: Project): void {
    const minStepPx = this.#hasLeftMap ? LARGE_STEP : STEP / devicePixelRatio;
    if (this.#drawnAt === undefined || distancePx(this.#labelAt(atMs, project), this.#drawnAt) >= minStepPx) {
      this.draw(atMs, project);
    }
  }

  /** Draws the front and returns the bounding box of its label. */
  draw(atMs: number, project: Project): PixelBox {
    const centre = pointToPosition(this.#wave.origin);
    const radiusM = sWaveRadiusM(this.#wave, atMs);
    const spots = radiusM === 0 ? [] : geodesicCircle(centre, radiusM).map(project);
    const { d, dashOffset } = clipRing(spots, this.#view);
    this.#front.setAttribute('d', d);
    this.#front.setAttribute('stroke-dashoffset', dashOffset.toFixed(1));
    this.#trail.setAttribute('d', spots.length === 0 ? '' : `${polylinePath(spots)}Z`);

    const at = this.#labelAt(atMs, project);
    const origin = project([centre.lon, centre.lat]);
    const middle = { x: this.#view.width / 2, y: this.#view.height / 2 };
    this.#drawnAt = at;
    this.#hasLeftMap = d === '' && distancePx(origin, middle) < distancePx(origin, at);
    this.#label.setAttribute('x', at.x.toFixed(1));
    this.#label.setAttribute('y', (at.y + 4).toFixed(1));
    const isLegible = distancePx(origin, at) > LABEL.width && at.x > LABEL.width / 2;
    this.#label.setAttribute('visibility', isLegible ? 'visible' : 'hidden');
    return { x: at.x - LABEL.width / 2, y: at.y - LABEL.height / 2, w: LABEL.width, h: LABEL.height };
  }

  #labelAt(atMs: number, project: Project): ScreenPoint {
    return project(destinationPoint(pointToPosition(this.#wave.origin), BEARING, sWaveRadiusM(this.#wave, atMs)));
  }
}

const distancePx = (a: ScreenPoint, b: ScreenPoint): number => Math.hypot(a.x - b.x, a.y - b.y);
