import type { DeviceState } from '../../contracts/api/devices.ts';
import { layOutMapLabels, type PixelBox, type MapLabel } from '../../core/geo/place-labels.ts';
import type { Position } from '../../core/geo/position.ts';
import type { Exposure } from '../../core/place-warning/assess.ts';
import { localiseTownName } from '../../core/places/town-names.ts';
import { now, serverNowMs } from '../api/clock.ts';
import { pointToPosition } from '../components/arrivals.ts';
import { formatCountdown, warningAt } from '../components/earthquake.ts';
import { language, texts } from '../i18n/texts.ts';
import { BADGE_RADIUS, placeBadges } from './badges.ts';
import { drawIntensityAreas, drawIntensityNumerals } from './draw-intensity.ts';
import { isDuplicateLabel } from './duplicate-label.ts';
import type { MapScene, AlertMarker, TriggeredStationMarker } from './scene.ts';
import { appendSvg } from './svg.ts';
import { WaveFront } from './wave-front.ts';

interface Point {
  x: number;
  y: number;
}
type Project = (lonLat: readonly [number, number]) => Point;

const MARGIN = 10;
const NARROW_PX = 520;
/** The wave front is animated at least this long, and until the last warned place has stopped shaking. */
const MIN_ANIMATION_MS = 180_000;

const measure = document.createElement('canvas').getContext('2d');

/** Cache of measured text widths: most labels are redrawn many times. */
const widths = new Map<string, number>();
const MAX_WIDTHS = 5000;

function widthOf(text: string): number {
  if (measure === null) return text.length * 7;
  const known = widths.get(text);
  if (known !== undefined) return known;
  if (widths.size === 0) measure.font = `600 12px ${getComputedStyle(document.body).fontFamily}`;
  if (widths.size >= MAX_WIDTHS) widths.clear();
  const { width } = measure.measureText(text);
  widths.set(text, width);
  return width;
}

/** Draws a scene into an SVG above the map: text stays sharp, and a wave costs no repaint of the map below. */
export class MapOverlay {
  readonly #svg: SVGElement;
  readonly #project: Project;
  #scene: MapScene;
  #front: WaveFront | undefined;
  #countdowns: readonly { readonly node: SVGElement; readonly exposure: Exposure }[] = [];

  constructor(svg: SVGElement, project: Project, scene: MapScene) {
    this.#svg = svg;
    this.#project = project;
    this.#scene = scene;
  }

  get isRunning(): boolean {
    const { wave, places, isSmall } = this.#scene;
    if (wave === null || isSmall) return false;
    const untilMs = Math.max(
      Date.parse(wave.at) + MIN_ANIMATION_MS,
      ...places.map(({ shaking }) => shaking?.endsMs ?? 0),
    );
    // Allow one more tick, in which the countdown changes to "passed".
    return serverNowMs() < untilMs + 2000;
  }

  show(scene: MapScene, obstacles: readonly PixelBox[]): void {
    this.#scene = scene;
    this.draw(obstacles);
  }

  tick(): void {
    this.#front?.step(serverNowMs(), this.#project);
    for (const { node, exposure } of this.#countdowns) {
      const text = countdown(exposure);
      if (node.textContent !== text) node.textContent = text;
    }
  }

  /** @param obstacles boxes that labels must not overlap */
  draw(obstacles: readonly PixelBox[]): void {
    const { wave, intensity = [], votes, alerts, places, devices, isSmall, isExercise } = this.#scene;
    const svg = this.#svg;
    const size = svg.getBoundingClientRect();
    if (size.width === 0) return;
    svg.replaceChildren();
    svg.classList.toggle('is-exercise', isExercise);
    const at = ({ lat, lon }: Position): Point => this.#project([lon, lat]);
    const taken = [...obstacles];
    const labels: MapLabel[] = [];
    const labelClasses = new Map<string, readonly [name: string, second: string]>();
    const label = (look: readonly [string, string], item: MapLabel): void => {
      labels.push(item);
      labelClasses.set(item.id, look);
    };

    drawIntensityAreas(svg, intensity, this.#project);
    this.#front = wave !== null && this.isRunning ? new WaveFront(svg, wave, size) : undefined;
    if (this.#front !== undefined) taken.push(this.#front.draw(serverNowMs(), this.#project));
    // Separate layers let the stacking order of markers differ from the priority of their labels.
    const [deviceLayer, placeLayer, voteLayer] = [appendSvg(svg, 'g'), appendSvg(svg, 'g'), appendSvg(svg, 'g')];
    const alertLayer = appendSvg(svg, 'g');
    for (const alert of alerts) {
      const { x, y } = at(alert.position);
      if (x < -MARGIN || y < -MARGIN || x > size.width + MARGIN || y > size.height + MARGIN) continue;
      // The first marker is the most important one, and lies on top.
      alertLayer.prepend(drawAlert(alertLayer, alert, x, y));
      taken.push({ x: x - 9, y: y - 9, w: 18, h: 18 });
      label(['highlighted', ''], { id: `alert ${alert.id}`, x, y, radius: 9, lines: [alert.title] });
    }
    const exposures = new Map<string, Exposure | undefined>();
    // A narrow map has room only for the places that matter in this earthquake.
    const isCramped = size.width < NARROW_PX && intensity.length > 0;
    for (const place of places) {
      if (isCramped && !place.isNamed && place.shaking === undefined) continue;
      const { x, y } = at(place.position);
      const half = place.isNamed ? 4 : 2.5;
      const square = { x: x - half, y: y - half, width: 2 * half, height: 2 * half };
      appendSvg(placeLayer, 'rect', {
        ...square,
        fill: `var(--${place.isNamed ? 'text' : 'place'})`,
        stroke: 'var(--land)',
      });
      taken.push({ x: x - 3, y: y - 3, w: 6, h: 6 });
      const id = `place ${place.id}`;
      const exposure = isSmall ? undefined : place.shaking;
      exposures.set(id, exposure);
      const name = localiseTownName(place.name, language.value);
      label([place.isNamed ? 'named' : 'place', 'eta'], {
        id,
        x,
        y,
        radius: half,
        lines: exposure === undefined ? [name] : [name, countdown(exposure)],
        isRequired: place.isNamed,
      });
    }
    const epicentre = wave === null ? undefined : at(pointToPosition(wave.origin));
    for (const vote of votes) drawStation(voteLayer, vote, at(vote.position));
    const numbered = votes.filter(({ isNumbered }) => isNumbered).sort((a, b) => a.order - b.order);
    const badges = placeBadges(
      numbered.map(({ position }) => at(position)),
      epicentre,
    );
    for (const [index, vote] of numbered.entries()) {
      const spot = badges[index];
      if (spot === undefined) continue;
      drawBadge(voteLayer, vote, at(vote.position), spot, taken);
      if (isSmall || isCramped) continue;
      label(['highlighted', ''], {
        id: `vote ${vote.id}`,
        ...spot,
        radius: BADGE_RADIUS,
        lines: [vote.name, vote.value],
      });
    }
    const reserved = [...obstacles];
    if (epicentre !== undefined) reserved.push(drawOrigin(svg, epicentre));
    for (const { id, position, name, note, state } of devices) {
      const { x, y } = at(position);
      if (x < -MARGIN || y < -MARGIN || x > size.width + MARGIN || y > size.height + MARGIN) continue;
      if (state !== undefined) drawDevice(deviceLayer, state, x, y);
      taken.push({ x: x - 5, y: y - 5, w: 10, h: 10 });
      if (name === undefined) continue;
      const item = { id: `device ${id}`, x, y, radius: 5, lines: note === undefined ? [name] : [name, note] };
      if (!isDuplicateLabel(item, labels)) label(['', ''], item);
    }

    const placed = layOutMapLabels(labels, taken, size, widthOf, reserved);
    drawIntensityNumerals(svg, intensity, this.#project, size, [
      ...taken,
      ...reserved,
      ...placed.map(({ box }) => box),
    ]);
    const running: { node: SVGElement; exposure: Exposure }[] = [];
    for (const { label: item, lines, anchor, x, y } of placed) {
      const [first, second] = labelClasses.get(item.id) ?? ['', ''];
      appendSvg(svg, 'text', { class: first, x, y, 'text-anchor': anchor }, lines[0]);
      if (lines[1] === undefined) continue;
      const node = appendSvg(svg, 'text', { class: second, x, y: y + 14.5, 'text-anchor': anchor }, lines[1]);
      const exposure = exposures.get(item.id);
      if (exposure !== undefined) running.push({ node, exposure });
    }
    this.#countdowns = running;
  }
}

const countdown = (exposure: Exposure): string => formatCountdown(warningAt(exposure, now.peek()), texts.value) ?? '';

function drawOrigin(svg: SVGElement, { x, y }: Point): PixelBox {
  const cross = appendSvg(svg, 'g', { class: 'epicentre', transform: `translate(${x} ${y})` });
  const d = 'M-7-7 7 7M7-7-7 7';
  appendSvg(cross, 'path', { d, stroke: 'var(--land)', 'stroke-width': 6, 'stroke-linecap': 'round' });
  appendSvg(cross, 'path', { d, stroke: 'var(--severe)', 'stroke-width': 3, 'stroke-linecap': 'round' });
  return { x: x - 9, y: y - 9, w: 18, h: 18 };
}

function drawAlert(svg: SVGElement, { icon, className: look }: AlertMarker, x: number, y: number): SVGElement {
  const mark = appendSvg(svg, 'g', { class: look });
  appendSvg(mark, 'circle', { cx: x, cy: y, r: 11, fill: 'var(--land)' });
  appendSvg(mark, 'use', { href: `#i-${icon}`, x: x - 8, y: y - 8, width: 16, height: 16 });
  return mark;
}

function drawStation(svg: SVGElement, { severity }: TriggeredStationMarker, { x, y }: Point): void {
  const fill = `var(--${severity.toLowerCase()}-fill)`;
  appendSvg(svg, 'circle', { cx: x, cy: y, r: 4.5, fill, stroke: 'var(--land)', 'stroke-width': 1.5 });
}

function drawBadge(
  svg: SVGElement,
  { order, severity }: TriggeredStationMarker,
  station: Point,
  { x, y }: Point,
  taken: PixelBox[],
): void {
  const level = severity.toLowerCase();
  const fill = `var(--${level}-fill)`;
  appendSvg(svg, 'path', { d: `M${station.x} ${station.y}L${x} ${y}`, stroke: fill, 'stroke-width': 1.5 });
  const badge = appendSvg(svg, 'g', { transform: `translate(${x} ${y})` });
  appendSvg(badge, 'circle', { r: BADGE_RADIUS, fill, stroke: 'var(--land)', 'stroke-width': 1.5 });
  appendSvg(badge, 'text', { class: `order on-${level}`, y: 4, 'text-anchor': 'middle' }, String(order));
  taken.push({ x: x - BADGE_RADIUS, y: y - BADGE_RADIUS, w: 2 * BADGE_RADIUS, h: 2 * BADGE_RADIUS });
}

/** Draws a device marker: filled if online, half filled if late, hollow if offline, struck through if disabled. */
function drawDevice(svg: Element, state: DeviceState, x: number, y: number): void {
  const dot = appendSvg(svg, 'g', { transform: `translate(${x.toFixed(1)} ${y.toFixed(1)})` });
  const stroke = `var(--${state})`;
  switch (state) {
    case 'online':
      appendSvg(dot, 'circle', { r: 4, fill: stroke, stroke: 'var(--land)', 'stroke-width': 1.5 });
      break;
    case 'late':
      appendSvg(dot, 'circle', { r: 4.5, fill: 'var(--land)', stroke, 'stroke-width': 2 });
      appendSvg(dot, 'path', { d: 'M0-4.5a4.5 4.5 0 0 1 0 9z', fill: stroke });
      break;
    case 'silent':
      appendSvg(dot, 'circle', { r: 5, fill: 'var(--land)', stroke, 'stroke-width': 2 });
      break;
    case 'disabled':
      appendSvg(dot, 'circle', { r: 4.5, fill: 'var(--land)', stroke, 'stroke-width': 1.5 });
      appendSvg(dot, 'path', { d: 'M-3 3 3-3', stroke, 'stroke-width': 1.5 });
  }
}
