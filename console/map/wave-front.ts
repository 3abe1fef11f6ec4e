import type { PixelBox } from '../../core/geo/place-labels.ts';
import { frontM, positionOf, type Wave } from '../components/arrivals.ts';
import { texts } from '../i18n/texts.ts';
import { lineOf, strokeOf, type Spot, type View } from './ring-stroke.ts';
import { pointAt, ringAround } from './ring.ts';
import { add } from './svg.ts';

type Project = (lonLat: readonly [number, number]) => Spot;

/** The label sits on the front towards the south-west. */
const BEARING = (250 / 180) * Math.PI;
const LABEL = { width: 56, height: 16 };
/** In device pixels: a smaller step is invisible, and each one repaints the overlay. */
const STEP = 0.5;
/** In pixels, once the front has left the map on all sides. */
const LARGE_STEP = 50;

/** The animated S-wave front. */
export class WaveFront {
  readonly #wave: Wave;
  readonly #view: View;
  readonly #trail: SVGElement;
  readonly #front: SVGElement;
  readonly #label: SVGElement;
  #drawnAt: Spot | undefined;
  #hasLeftMap = false;

  constructor(svg: SVGElement, wave: Wave, view: View) {
    this.#wave = wave;
    this.#view = view;
    // A narrow trail, so that it does not tint the intensity rings.
    const fade = add(add(svg, 'defs'), 'radialGradient', { id: 'wave' });
    add(fade, 'stop', { offset: 0.9, 'stop-color': 'var(--severe-fill)', 'stop-opacity': 0 });
    add(fade, 'stop', { offset: 1, 'stop-color': 'var(--severe-fill)', 'stop-opacity': 0.16 });
    this.#trail = add(svg, 'path', { fill: 'url(#wave)' });
    this.#front = add(svg, 'path', { class: 'wave', stroke: 'var(--severe)', fill: 'none', 'stroke-width': 2 });
    this.#label = add(svg, 'text', { class: 'ring s', 'text-anchor': 'middle' }, texts.value.earthquake.sWave);
  }

  /** Redraws once the front has moved visibly. */
  step(atMs: number, project: Project): void {
    const leastPx = this.#hasLeftMap ? LARGE_STEP : STEP / devicePixelRatio;
    if (this.#drawnAt === undefined || apart(this.#labelAt(atMs, project), this.#drawnAt) >= leastPx) {
      this.draw(atMs, project);
    }
  }

  /** Returns the box of its label. */
  draw(atMs: number, project: Project): PixelBox {
    const centre = positionOf(this.#wave.origin);
    const radiusM = frontM(this.#wave, atMs);
    const spots = radiusM === 0 ? [] : ringAround(centre, radiusM).map(project);
    const { d, dashOffset } = strokeOf(spots, this.#view);
    this.#front.setAttribute('d', d);
    this.#front.setAttribute('stroke-dashoffset', dashOffset.toFixed(1));
    this.#trail.setAttribute('d', spots.length === 0 ? '' : `${lineOf(spots)}Z`);

    const at = this.#labelAt(atMs, project);
    const origin = project([centre.lon, centre.lat]);
    const middle = { x: this.#view.width / 2, y: this.#view.height / 2 };
    this.#drawnAt = at;
    this.#hasLeftMap = d === '' && apart(origin, middle) < apart(origin, at);
    this.#label.setAttribute('x', at.x.toFixed(1));
    this.#label.setAttribute('y', (at.y + 4).toFixed(1));
    const isLegible = apart(origin, at) > LABEL.width && at.x > LABEL.width / 2;
    this.#label.setAttribute('visibility', isLegible ? 'visible' : 'hidden');
    return { x: at.x - LABEL.width / 2, y: at.y - LABEL.height / 2, w: LABEL.width, h: LABEL.height };
  }

  #labelAt(atMs: number, project: Project): Spot {
    return project(pointAt(positionOf(this.#wave.origin), BEARING, frontM(this.#wave, atMs)));
  }
}

const apart = (a: Spot, b: Spot): number => Math.hypot(a.x - b.x, a.y - b.y);
