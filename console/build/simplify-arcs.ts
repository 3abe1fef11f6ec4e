import type { Topology } from 'topojson-specification';

type Position = readonly [number, number];

/**
 * Simplifies a topology's arcs. Countries share arcs, so each border remains a single line.
 * @param tolerance maximum deviation in degrees
 */
export function simplifyArcs<Objects extends Topology['objects']>(
  { transform, ...topology }: Topology<Objects>,
  tolerance: number,
): Topology<Objects> {
  const { scale, translate } = transform ?? { scale: [1, 1], translate: [0, 0] };
  const arcs = topology.arcs.map((arc) => {
    let x = 0;
    let y = 0;
    const line = arc.map(([dx = 0, dy = 0]): Position => {
      x = transform === undefined ? dx : x + dx;
      y = transform === undefined ? dy : y + dy;
      return [x * scale[0] + translate[0], y * scale[1] + translate[1]];
    });
    return simplify(line, tolerance).map(([lon, lat]) => [round(lon), round(lat)]);
  });
  return { ...topology, arcs };
}

/** Rounds to about 100 m. */
function round(degrees: number): number {
  return Math.round(degrees * 1000) / 1000;
}

/** Douglas-Peucker simplification. A ring keeps at least four points so that it has an area. */
function simplify(line: readonly Position[], tolerance: number): readonly Position[] {
  const [first] = line;
  const last = line.at(-1);
  if (first === undefined || last === undefined || line.length < 4) return line;
  const kept = new Set([0, line.length - 1]);
  const isRing = first[0] === last[0] && first[1] === last[1];
  if (isRing) for (const share of [1, 2]) kept.add(Math.floor((share * line.length) / 3));
  const anchors = [...kept].sort((a, b) => a - b);
  const segments = anchors.slice(1).map((end, index) => [anchors[index] ?? 0, end] as const);
  for (let segment = segments.pop(); segment !== undefined; segment = segments.pop()) {
    const [from, to] = segment;
    let farthest = 0;
    let at = 0;
    for (let index = from + 1; index < to; index++) {
      const off = distance(line[index] ?? first, line[from] ?? first, line[to] ?? last);
      if (off > farthest) [farthest, at] = [off, index];
    }
    if (farthest <= tolerance) continue;
    kept.add(at);
    segments.push([from, at], [at, to]);
  }
  return line.filter((_, index) => kept.has(index));
}

/** Distance from a point to a line segment. */
function distance([x, y]: Position, [ax, ay]: Position, [bx, by]: Position): number {
  const [dx, dy] = [bx - ax, by - ay];
  const length = dx * dx + dy * dy;
  const share = length === 0 ? 0 : Math.max(0, Math.min(1, ((x - ax) * dx + (y - ay) * dy) / length));
  return Math.hypot(x - ax - share * dx, y - ay - share * dy);
}
