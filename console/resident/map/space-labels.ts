import type { MapLabel } from '../../../core/geo/place-labels.ts';

/** Each label hides the later ones around it, unless they are required, so that a suburb never stands in for its city. */
export function spaceLabels(labels: readonly MapLabel[], gapPxOf: (label: MapLabel) => number): MapLabel[] {
  const spaced: MapLabel[] = [];
  for (const label of labels) {
    const gapPx = gapPxOf(label);
    const isClear = spaced.every(({ x, y }) => Math.hypot(x - label.x, y - label.y) > gapPx);
    if (isClear || label.isRequired === true) spaced.push(label);
  }
  return spaced;
}
