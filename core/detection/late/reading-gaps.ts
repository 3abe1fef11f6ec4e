/**
 * Recent gaps between the readings that a rule has evaluated. A backlog that arrives behind live readings falls into
 * one of them, and its last value held until the reading that ended the gap.
 */
import type { ReadingColumns } from '../state/reading-columns.ts';
import type { NumericReading } from '../state/reading-evaluation.ts';
import { ownProperty, type HysteresisState } from '../state/hysteresis.ts';
import { NO_ALERTED_PERIODS } from './excursions.ts';
import type { LateReadingState, ReadingGap } from './late-state.ts';

const MIN_GAP_US = 10e6;
/** The newest gaps are always retained, older ones only if they are clearly longer than the newest. */
const RETAINED = { newest: 3, longerBy: 1.5, max: 8 };

const lengthOf = ({ fromUs, toUs }: ReadingGap): number => toUs - fromUs;

/**
 * Records the gap before each metric's first reading in a message. Returns `late` itself if there is none.
 *
 * @param before the rule's state before the message
 * @param readings in the rule's unit
 */
export function withReadingGaps(
  late: LateReadingState | undefined,
  before: HysteresisState,
  readings: ReadingColumns,
): LateReadingState | undefined {
  let result = late;
  for (const [id, metric] of readings.metrics.entries()) {
    const fromUs = ownProperty(before.metrics, metric)?.newestUs;
    if (fromUs === undefined || readings.newestUs - fromUs < MIN_GAP_US) continue;
    let index = 0;
    while (index < readings.length && (readings.metricIds[index] !== id || (readings.timesUs[index] ?? 0) <= fromUs))
      index += 1;
    if (index === readings.length) continue;
    const gap = { metric, fromUs, toUs: readings.timesUs[index] ?? 0, value: readings.values[index] ?? 0 };
    if (lengthOf(gap) < MIN_GAP_US) continue;
    const known = result?.gaps ?? [];
    const own = [...known.filter((each) => each.metric === metric), gap]
      .filter(
        (each, at, all) => at >= all.length - RETAINED.newest || lengthOf(each) > RETAINED.longerBy * lengthOf(gap),
      )
      .slice(-RETAINED.max);
    const gaps = [...known.filter((each) => each.metric !== metric), ...own];
    result = { reported: NO_ALERTED_PERIODS, ...result, gaps };
  }
  return result;
}

/** Splits a gap at the first reading of a backlog, because an older part of the backlog may still follow. */
export function splitGap(
  gaps: readonly ReadingGap[],
  { metric, timeUs, value }: NumericReading,
): readonly ReadingGap[] {
  if (gaps.filter((gap) => gap.metric === metric).length >= 4 * RETAINED.max) return gaps;
  return gaps.flatMap((gap) =>
    gap.metric === metric && gap.fromUs < timeUs - 1 && timeUs < gap.toUs
      ? [
          { ...gap, toUs: timeUs, value },
          { ...gap, fromUs: timeUs - 1 },
        ]
      : gap,
  );
}

/** The gaps that contain the newest reading of a metric in this state, in the order of their ends. */
export function gapsAfter(
  gaps: readonly ReadingGap[] | undefined,
  { metrics }: HysteresisState,
): readonly ReadingGap[] {
  return (gaps ?? [])
    .filter(({ metric, fromUs, toUs }) => {
      const newestUs = ownProperty(metrics, metric)?.newestUs ?? Infinity;
      return fromUs < newestUs && newestUs < toUs;
    })
    .sort((a, b) => a.toUs - b.toUs);
}
