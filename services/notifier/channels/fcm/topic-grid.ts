/** The cells of FCM topics. Installed apps compute the same grid with `fcmTopic` of the client, so it must never change. */
import type { BoundingBox } from '../../../../core/geo/box.ts';
import type { ResidentLanguage } from '../../../../core/residents/wording.ts';

/** The minimum intensities that a phone can choose. */
export const TOPIC_CLASSES = [3, 4, 5, 6, 7] as const;

export interface TopicCell {
  /** Minimum intensity, row and column. */
  readonly key: string;
  readonly minClass: number;
  readonly box: BoundingBox;
}

export const topicName = (language: ResidentLanguage, key: string): string => `quake-${language}-${key}`;

/** Cells widen towards the poles, so that their number for a given area stays about the same. */
function stretchAt(lat: number): number {
  const fromEquator = Math.abs(lat);
  return fromEquator < 60 ? 1 : fromEquator < 75 ? 2 : fromEquator < 85 ? 4 : 24;
}

/**
 * Classes III and IV reach hundreds of kilometres and change slowly with distance, so their cells are 56 km high; the
 * others have 28 km. Halving a size quadruples the requests.
 */
const heightOf = (minClass: number): number => (minClass < 5 ? 0.5 : 0.25);

const widthOf = (height: number, row: number): number => height * stretchAt((row + 0.5) * height - 90);

function cellAt(minClass: number, row: number, column: number): TopicCell {
  const height = heightOf(minClass);
  const width = widthOf(height, row);
  const [south, west] = [row * height - 90, column * width - 180];
  return {
    key: `${minClass}-${row}-${column}`,
    minClass,
    box: { west, south, east: west + width, north: south + height },
  };
}

/** Undefined if the name is not a cell's topic. */
export function cellOfTopic(name: string): TopicCell | undefined {
  const match = /^quake-\w+-(\d)-(\d+)-(\d+)$/.exec(name);
  return match ? cellAt(Number(match[1]), Number(match[2]), Number(match[3])) : undefined;
}

/** The cells of one minimum intensity that overlap a box. */
export function* cellsInBox(minClass: number, { west, south, east, north }: BoundingBox): Generator<TopicCell> {
  const height = heightOf(minClass);
  for (let row = Math.floor((south + 90) / height); row * height <= north + 90 && row * height < 180; row += 1) {
    const width = widthOf(height, row);
    for (
      let column = Math.floor((west + 180) / width);
      column * width <= east + 180 && column * width < 360;
      column += 1
    )
      yield cellAt(minClass, row, column);
  }
}
