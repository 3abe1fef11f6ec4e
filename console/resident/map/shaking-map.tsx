import { useEffect, useState } from 'preact/hooks';
import type { Place } from '../../../contracts/api/zones-and-rules.ts';
import { layOutMapLabels } from '../../../core/geo/place-labels.ts';
import { distanceM, wrapLongitude, type Position } from '../../../core/geo/position.ts';
import { intensityToRomanNumeral } from '../../../core/seismology/intensity.ts';
import type { ShakingEvidence } from '../../../core/seismology/shaking.ts';
import { polylinePath } from '../../map/clipped-ring-path.ts';
import { intensityAreas, intensityContours } from '../../map/intensity-rings.ts';
import { MAX_TILE_ZOOM, TILE_EXTENT } from '../../map/world.ts';
import { toPosition } from '../state/earthquakes.ts';
import { readLand } from './read-tile.ts';
import { spaceLabels } from './space-labels.ts';
import './shaking-map.css';

const SIZE = { width: 360, height: 260 };
const TILES = 2 ** MAX_TILE_ZOOM;
const EQUATOR_M = 40_075_017;
/** Distance from the centre to the top edge. */
const REACH_M = { min: 80_000, max: 600_000 };
const MAX_LABELS = 8;
const GAP_PX = { warned: 10, other: 40 };
const NUMERAL = { w: 20, h: 14 };
const LETTER_PX = 7;
const RADIANS = Math.PI / 180;
const MARKERS = {
  own: { radiusPx: 4.5, clearPx: 3 },
  official: { radiusPx: 7, clearPx: 6 },
  town: { radiusPx: 2.5, clearPx: 3 },
};

const kindOf = (id: string): keyof typeof MARKERS => (id === 'own' || id === 'official' ? id : 'town');

/** Web Mercator, in tiles from the north. */
const tileY = (lat: number): number => (TILES * (1 - Math.asinh(Math.tan(lat * RADIANS)) / Math.PI)) / 2;

interface Props {
  readonly earthquake: ShakingEvidence;
  /** Chosen by population in the whole warned area. */
  readonly warned: readonly Place[];
  /** Those around the sensors: named places, then by population. */
  readonly towns: readonly Place[];
  /** Stands out, and is kept in view. */
  readonly own: (Position & { readonly name: string }) | undefined;
  /** The catalogue's epicentre, which is kept in view too. */
  readonly official?: Props['own'];
  readonly label: string;
}

export function ShakingMap({ earthquake: { origin, shaking }, warned, towns, own, official, label: title }: Props) {
  const areas = intensityAreas(shaking);
  const discs = areas[0]?.discs ?? [];
  const centre = origin ?? discs[0]?.centre;
  if (centre === undefined) return null;
  const marks = Object.entries({ own, official }).flatMap(([id, at]) => (at ? { id, name: at.name, at } : []));
  const marksM = marks.map(({ at }) => distanceM(at, centre) * 1.2).filter((awayM) => awayM < REACH_M.max);
  const edgesM = discs.map((disc) => distanceM(disc.centre, centre) + disc.radiusM);
  const reachM = Math.min(REACH_M.max, Math.max(REACH_M.min, ...edgesM, ...marksM));
  const pxPerM = SIZE.height / 2 / reachM;
  const tilePx = (pxPerM * EQUATOR_M * Math.cos(centre.lat * RADIANS)) / TILES;
  const project = ({ lat, lon }: Position) => ({
    x: SIZE.width / 2 + (wrapLongitude(lon - centre.lon) / 360) * TILES * tilePx,
    y: SIZE.height / 2 + (tileY(lat) - tileY(centre.lat)) * tilePx,
  });
  const [left, top] = [
    ((centre.lon + 180) / 360) * TILES - SIZE.width / 2 / tilePx,
    tileY(centre.lat) - SIZE.height / 2 / tilePx,
  ];
  const span = (from: number, px: number): number[] =>
    Array.from(
      { length: Math.floor(from + px / tilePx) - Math.floor(from) + 1 },
      (_, index) => Math.floor(from) + index,
    );
  const contours = intensityContours(areas);
  const middle = project(centre);
  const numerals: { readonly x: number; readonly y: number; readonly intensityClass: number }[] = [];
  for (const { intensityClass, labelPoints } of contours) {
    for (const points of labelPoints) {
      // A numeral stands above its point, and so inside the southern edge of its ring.
      const spot = points
        .filter(({ lat, disc }) => lat < disc.centre.lat && disc.radiusM * pxPerM > NUMERAL.h)
        .map(project)
        .find(({ x, y }) => Math.abs(x - middle.x) < middle.x - NUMERAL.w && y > NUMERAL.h && y < SIZE.height + 3);
      if (spot && numerals.every(({ x, y }) => Math.abs(x - spot.x) > NUMERAL.w || Math.abs(y - spot.y) >= NUMERAL.h))
        numerals.push({ ...spot, intensityClass });
    }
  }
  const candidates = [
    ...marks,
    ...[...warned, ...towns].map(({ id, name, position }) => ({ id, name, at: toPosition(position) })),
  ].map(({ id, name, at }) => ({
    id,
    lines: [name],
    radius: MARKERS[kindOf(id)].clearPx,
    isRequired: kindOf(id) !== 'town',
    ...project(at),
  }));
  const spaced = spaceLabels(candidates, (town) =>
    warned.some(({ id }) => id === town.id) ? GAP_PX.warned : GAP_PX.other,
  );
  const taken = [
    ...[middle, ...spaced].map(({ x, y }) => ({ x: x - 5, y: y - 5, w: 10, h: 10 })),
    ...numerals.map(({ x, y }) => ({ x: x - NUMERAL.w / 2, y: y - NUMERAL.h, ...NUMERAL })),
  ];
  const labels = layOutMapLabels(spaced, taken, SIZE, (text) => text.length * LETTER_PX).slice(0, MAX_LABELS);
  return (
    <svg class="shaking-map" viewBox={`0 0 ${SIZE.width} ${SIZE.height}`} role="img" aria-label={title}>
      {span(left, SIZE.width).flatMap((x) =>
        span(top, SIZE.height)
          .filter((y) => y >= 0 && y < TILES)
          .map((y) => (
            <g
              key={`${x} ${y}`}
              transform={`translate(${(x - left) * tilePx} ${(y - top) * tilePx}) scale(${tilePx / TILE_EXTENT})`}
            >
              <Land path={`/map/${MAX_TILE_ZOOM}/${(x + TILES) % TILES}/${y}.pbf`} />
            </g>
          )),
      )}
      {contours.map(({ intensityClass, loops }) => (
        <path
          key={intensityClass}
          class="ring"
          d={loops.map((loop) => `${polylinePath(loop.map(project))}Z`).join('')}
        />
      ))}
      {numerals.map(({ x, y, intensityClass }, index) => (
        <text key={index} class="numeral" x={x} y={y - 3} text-anchor="middle">
          {intensityToRomanNumeral(intensityClass)}
        </text>
      ))}
      {origin && <path class="epicentre" d={`M${middle.x - 5} ${middle.y - 5}l10 10m0-10-10 10`} />}
      {labels.map(({ label, x, y, anchor }) => (
        <g key={label.id} class={kindOf(label.id)}>
          <circle cx={label.x} cy={label.y} r={MARKERS[kindOf(label.id)].radiusPx} />
          <text x={x} y={y} text-anchor={anchor}>
            {label.lines[0]}
          </text>
        </g>
      ))}
    </svg>
  );
}

function Land({ path }: { readonly path: string }) {
  const [outline, setOutline] = useState('');
  useEffect(() => {
    const load = async (): Promise<void> => {
      const response = await fetch(path, { priority: 'low' });
      if (response.ok) setOutline(readLand(new Uint8Array(await response.arrayBuffer())));
    };
    // The rings and towns are still of use without the coast.
    load().catch(() => undefined);
  }, [path]);
  return <path class="land" d={outline} />;
}
