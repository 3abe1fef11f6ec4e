/** Greedy placement of map labels next to their points, in priority order. Labels that do not fit are omitted. */

export interface PixelBox {
  readonly x: number;
  readonly y: number;
  readonly w: number;
  readonly h: number;
}

export interface MapLabel {
  readonly id: string;
  readonly x: number;
  readonly y: number;
  /** Radius of the marker that the label belongs to, in pixels. */
  readonly radius: number;
  readonly lines: readonly string[];
  /** If there is no free spot, a required label may cover markers, but never another label. */
  readonly isRequired?: boolean;
}

export interface PositionedLabel {
  readonly label: MapLabel;
  readonly lines: readonly string[];
  readonly box: PixelBox;
  readonly anchor: 'start' | 'middle' | 'end';
  /** Text position: x of the anchor, y of the first baseline. */
  readonly x: number;
  readonly y: number;
}

const LINE_HEIGHT = 15;
const MARGIN = 6;
const GAP = 5;

/**
 * @param labels in descending priority
 * @param taken areas to avoid, such as markers
 * @param widthOf measures a text in pixels
 * @param reserved areas that even required labels must avoid
 */
export function layOutMapLabels(
  labels: readonly MapLabel[],
  taken: readonly PixelBox[],
  size: { readonly width: number; readonly height: number },
  widthOf: (text: string) => number,
  reserved: readonly PixelBox[] = [],
): readonly PositionedLabel[] {
  const boxes = [...taken, ...reserved];
  const placed: PositionedLabel[] = [];
  for (const label of labels) {
    // Fall back to the first line only.
    const attempts = [label.lines, label.lines.slice(0, 1)].map((lines) => ({ lines, avoid: boxes }));
    if (label.isRequired === true)
      attempts.push({ lines: label.lines, avoid: [...reserved, ...placed.map(({ box }) => box)] });
    for (const { lines, avoid } of attempts) {
      const spot = findSpot(label, lines, avoid, size, widthOf);
      if (spot === undefined) continue;
      boxes.push(spot.box);
      placed.push({ label, lines, box: spot.box, ...spot.text });
      break;
    }
  }
  return placed;
}

interface Spot {
  readonly box: PixelBox;
  readonly text: Pick<PositionedLabel, 'anchor' | 'x' | 'y'>;
}

function findSpot(
  { x, y, radius }: MapLabel,
  lines: readonly string[],
  taken: readonly PixelBox[],
  { width, height }: { readonly width: number; readonly height: number },
  widthOf: (text: string) => number,
): Spot | undefined {
  const w = Math.max(...lines.map(widthOf)) + 4;
  const h = lines.length * LINE_HEIGHT + 1;
  const r = radius + GAP;
  const spots = [
    ['start', r, -h / 2],
    ['end', -r - w, -h / 2],
    ['middle', -w / 2, -r - h + 2],
    ['middle', -w / 2, r - 2],
    ['start', r * 0.8, -h - 2],
    ['start', r * 0.8, 3],
    ['end', -r * 0.8 - w, -h - 2],
    ['end', -r * 0.8 - w, 3],
  ] as const;
  for (const [anchor, dx, dy] of spots) {
    const box = { x: x + dx, y: y + dy, w, h };
    const isInside = box.x >= MARGIN && box.y >= MARGIN && box.x + w <= width - MARGIN && box.y + h <= height - MARGIN;
    if (!isInside || taken.some((other) => overlap(box, other))) continue;
    const at = anchor === 'start' ? box.x : anchor === 'end' ? box.x + w : box.x + w / 2;
    return { box, text: { anchor, x: at, y: box.y + 11.5 } };
  }
  return undefined;
}

function overlap(a: PixelBox, b: PixelBox): boolean {
  return a.x < b.x + b.w && b.x < a.x + a.w && a.y < b.y + b.h && b.y < a.y + a.h;
}
