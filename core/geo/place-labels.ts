/** Labels beside points, where there is room: the most important first. What finds none is left to the pointer and the list. */

export interface Box {
  readonly x: number;
  readonly y: number;
  readonly w: number;
  readonly h: number;
}

export interface Label {
  readonly id: string;
  readonly x: number;
  readonly y: number;
  /** Of what it stands beside. */
  readonly radius: number;
  readonly lines: readonly string[];
  /** Without a free spot, it may cover marks, though no other label. */
  readonly isRequired?: boolean;
}

export interface PlacedLabel {
  readonly label: Label;
  readonly lines: readonly string[];
  readonly box: Box;
  readonly anchor: 'start' | 'middle' | 'end';
  /** Of the anchor, and of the first baseline. */
  readonly x: number;
  readonly y: number;
}

const LINE = 15;
const MARGIN = 6;
const GAP = 5;

/**
 * @param labels the most important first
 * @param taken where none may be
 * @param widthOf of a text in pixels
 * @param reserved where not even a required label may be
 */
export function placeLabels(
  labels: readonly Label[],
  taken: readonly Box[],
  size: { readonly width: number; readonly height: number },
  widthOf: (text: string) => number,
  reserved: readonly Box[] = [],
): readonly PlacedLabel[] {
  const boxes = [...taken, ...reserved];
  const placed: PlacedLabel[] = [];
  for (const label of labels) {
    // Its name alone is better than nothing.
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
  readonly box: Box;
  readonly text: Pick<PlacedLabel, 'anchor' | 'x' | 'y'>;
}

function findSpot(
  { x, y, radius }: Label,
  lines: readonly string[],
  taken: readonly Box[],
  { width, height }: { readonly width: number; readonly height: number },
  widthOf: (text: string) => number,
): Spot | undefined {
  const w = Math.max(...lines.map(widthOf)) + 4;
  const h = lines.length * LINE + 1;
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

function overlap(a: Box, b: Box): boolean {
  return a.x < b.x + b.w && b.x < a.x + a.w && a.y < b.y + b.h && b.y < a.y + a.h;
}
