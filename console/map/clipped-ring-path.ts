export interface ScreenPoint {
  readonly x: number;
  readonly y: number;
}

/** The map's size in pixels. */
export interface ViewportSize {
  readonly width: number;
  readonly height: number;
}

export interface ClippedRingPath {
  /** SVG path data. */
  readonly d: string;
  /** Offset into the dash pattern, so that dashes stay in place when the ring is clipped. */
  readonly dashOffset: number;
}

/** Clipping margin in pixels, so that line ends are not visible. */
const MARGIN = 8;
const EMPTY_STROKE: ClippedRingPath = { d: '', dashOffset: 0 };

/**
 * Clips a ring to the viewport. A wave front soon outgrows the map, and rendering its off-screen dashes would dominate
 * the frame time.
 */
export function clipRing(ring: readonly ScreenPoint[], view: ViewportSize): ClippedRingPath {
  const next = (index: number): number => (index + 1) % ring.length;
  const isInside = (a: number, b: number, end: number): boolean =>
    Math.max(a, b) > -MARGIN && Math.min(a, b) < end + MARGIN;
  const isVisible = ring.map(({ x, y }, index) => {
    const to = ring[next(index)] ?? { x, y };
    return isInside(x, to.x, view.width) && isInside(y, to.y, view.height);
  });
  if (!isVisible.includes(true)) return EMPTY_STROKE;
  const starts = ring.flatMap((_, index) => (isVisible[next(index)] && !isVisible[index] ? [next(index)] : []));
  const [start = 0] = starts;
  // A ring that is fully visible, or crosses the viewport several times, is small enough to draw unclipped.
  if (starts.length !== 1) return { d: `${polylinePath(ring)}Z`, dashOffset: 0 };
  const around = [...ring.slice(start), ...ring.slice(0, start)];
  const visibleCount = isVisible.filter(Boolean).length;
  return { d: polylinePath(around.slice(0, visibleCount + 1)), dashOffset: lengthOf(ring.slice(0, start + 1)) };
}

export const polylinePath = (points: readonly ScreenPoint[]): string =>
  `M${points.map(({ x, y }) => `${x.toFixed(1)} ${y.toFixed(1)}`).join('L')}`;

function lengthOf(line: readonly ScreenPoint[]): number {
  return line.slice(1).reduce((sum, { x, y }, index) => {
    const from = line[index] ?? { x, y };
    return sum + Math.hypot(x - from.x, y - from.y);
  }, 0);
}
