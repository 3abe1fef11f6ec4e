/** Places the bars of one lane. This module must not use the DOM. */
import type { TimelineIncident, TimelineLane } from '../../../../contracts/api/alert-timeline.ts';
import type { Period } from '../../../app/period-link.ts';
import {
  boxOf,
  bySeverity,
  spanOf,
  timeAt,
  xOf,
  type Box,
  type Level,
  type Scale,
} from '../../../components/timeline/scale.ts';

/** The least distance from one bar's start to the next, so that each can be pressed. */
const PITCH_PX = 24;
const GAP_PX = 2;
/** So few incidents always get a bar each, since zooming would not separate simultaneous ones. */
const FEW_BARS = 12;
const MAX_ROWS = 3;
const CELL_PX = 32;

export interface Bar extends Box {
  readonly incident: TimelineIncident;
  readonly row: number;
  /** The free width on each side, in which a label may stand. */
  readonly room: { readonly before: number; readonly after: number };
}

/** Stands for the incidents of a stretch of a crowded lane. */
export interface Cell extends Box {
  readonly index: number;
  readonly period: Period;
  readonly count: number;
  readonly worst: Level;
  readonly isUnacknowledged: boolean;
}

interface LaneLayout {
  readonly rows: number;
  readonly bars: readonly Bar[];
  readonly cells: readonly Cell[];
}

type Lane = Pick<TimelineLane, 'incidents' | 'crowd'>;

/** Gives each incident a bar, below those that it would touch. A lane that is too crowded for that gets cells instead. */
export function layOutLane(lane: Lane, scale: Scale, nowMs: number): LaneLayout {
  const rows = packRows(lane.incidents, scale, nowMs);
  if (lane.crowd.length > 0 || (rows.length > MAX_ROWS && lane.incidents.length > FEW_BARS)) {
    return { rows: 1, bars: [], cells: countInCells(spansOf(lane, nowMs), scale) };
  }
  const bars = rows.flatMap((boxes, row) =>
    boxes.map((box, index): Bar => {
      const after = (boxes[index + 1]?.left ?? scale.widthPx) - box.left - box.width;
      // The room between two bars is the earlier one's.
      return { ...box, row, room: { before: index === 0 ? box.left : 0, after } };
    }),
  );
  return { rows: rows.length, bars: bars.sort((a, b) => a.left - b.left), cells: [] };
}

/** A device's line starts when the device was added. */
export const lineStartOf = ({ added_at: addedAt }: Pick<TimelineLane, 'added_at'>, scale: Scale): number =>
  addedAt === null ? 0 : xOf(scale, Date.parse(addedAt));

type IncidentBox = Box & Pick<Bar, 'incident'>;

const endOf = (box: Box | undefined): number => (box ? box.left + Math.max(PITCH_PX, box.width + GAP_PX) : 0);

function packRows(incidents: readonly TimelineIncident[], scale: Scale, nowMs: number): IncidentBox[][] {
  const rows: IncidentBox[][] = [];
  for (const incident of incidents) {
    const box = { ...boxOf(scale, spanOf(incident, nowMs)), incident };
    const free = rows.find((row) => endOf(row.at(-1)) <= box.left);
    if (free === undefined) rows.push([box]);
    else free.push(box);
  }
  return rows;
}

/** The stretches into which every crowded lane is divided. */
export function cellsOf(scale: Scale): Pick<Cell, 'index' | 'left' | 'width' | 'period'>[] {
  const count = Math.max(2, Math.floor(scale.widthPx / CELL_PX));
  const pitch = scale.widthPx / count;
  return Array.from({ length: count }, (_, index) => {
    const left = index * pitch;
    const period = { fromMs: timeAt(scale, left), toMs: timeAt(scale, left + pitch) };
    return { index, left, width: pitch - GAP_PX, period };
  });
}

type Span = Period & Level & Pick<Cell, 'isUnacknowledged'>;

function spansOf({ incidents, crowd }: Lane, nowMs: number): Span[] {
  if (crowd.length === 0) {
    return incidents.map((each) => ({
      ...each,
      ...spanOf(each, nowMs),
      isUnacknowledged: each.unacknowledged === true,
    }));
  }
  return crowd.map(([fromMs, endedMs, severity, status, isUnacknowledged]) => {
    return { fromMs, toMs: endedMs ?? nowMs, severity, status, isUnacknowledged };
  });
}

function countInCells(spans: readonly Span[], scale: Scale): Cell[] {
  const worstFirst = spans.toSorted(bySeverity);
  return cellsOf(scale).flatMap((cell) => {
    const inside = worstFirst.filter(({ fromMs, toMs }) => fromMs < cell.period.toMs && toMs >= cell.period.fromMs);
    const [worst] = inside;
    const isUnacknowledged = inside.some((span) => span.isUnacknowledged);
    return worst ? { ...cell, count: inside.length, worst, isUnacknowledged } : [];
  });
}
