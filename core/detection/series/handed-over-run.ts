/** A watch that ends while its series is beyond the limit leaves its run there, for the next watch on that side. */
import type { Severity } from '../../alerts/alert.ts';
import { isBeyond, sideOf, type Side } from '../../alerts/limit-side.ts';
import { converterBetween } from '../../telemetry/unit-conversion.ts';
import type { Peak } from '../state/breach.ts';
import type { ReadingColumns } from '../state/reading-columns.ts';
import type { NumericReading } from '../state/reading-evaluation.ts';

export interface HandedOverRun {
  readonly metric: string;
  /** `above`, `below`, or for a geofence `inside <zone>` or `outside <zone>`. */
  readonly side: string;
  /** Unix microseconds, by the device's clock. */
  readonly sinceUs: number;
  /** The run lasts while readings are beyond this limit. A geofence has none, so its run lasts until the next position. */
  readonly limit?: number | undefined;
  /** Absent in a run of release 0.6.0. */
  readonly peak?: Peak | undefined;
  /** Unit of `limit` and `peak`, if the rule had one. */
  readonly unit?: string | undefined;
}

/** The part of a rule that its runs depend on. A state keeps it, because an edit replaces the rule that began the run. */
export interface WatchedLimits {
  readonly version: number;
  readonly severity?: Severity | undefined;
  readonly when?: 'above' | 'below' | 'beyond' | 'inside' | 'outside' | undefined;
  readonly limit?: number | undefined;
  readonly or_below?: { readonly limit: number; readonly clear_limit: number } | undefined;
  readonly zone?: string | undefined;
}

/** The side of the limits that a value, in the rule's unit, is beyond or nearest to. */
export function runSideOf(limits: WatchedLimits, value: number): Pick<HandedOverRun, 'side' | 'limit'> {
  const { when, limit, or_below: lower, zone } = limits;
  if (limit === undefined || when === undefined || when === 'inside' || when === 'outside')
    return { side: `${when} ${zone}` };
  return sideOf({ when, limit, or_below: lower }, value);
}

/** A series keeps the earliest run of each side. */
export function withRun(runs: readonly HandedOverRun[], run: HandedOverRun): readonly HandedOverRun[] {
  const known = runs.find(({ metric, side }) => metric === run.metric && side === run.side);
  if (known !== undefined && known.sinceUs <= run.sinceUs) return runs;
  return [...runs.filter((each) => each !== known), run];
}

/** The runs that none of a message's readings of `metric` after `afterUs` ends, with their new peaks. */
export function runsLastingThrough(
  runs: readonly HandedOverRun[],
  readings: ReadingColumns,
  metric: string,
  afterUs: number,
): readonly HandedOverRun[] {
  return runs.flatMap((before) => {
    let run: HandedOverRun | undefined = before;
    for (let index = 0; index < readings.length && run?.metric === metric; index += 1) {
      const isNews = readings.metricAt(index) === metric && (readings.timesUs[index] ?? 0) > afterUs;
      if (isNews) run = continueRun(run, readings.at(index));
    }
    return run ?? [];
  });
}

/** Undefined if the reading ends the run. */
function continueRun(run: HandedOverRun, reading: NumericReading): HandedOverRun | undefined {
  const { limit, unit, peak } = run;
  const side: Side = run.side === 'above' ? 'above' : 'below';
  const isConverted = unit !== undefined && reading.unit !== undefined;
  const value = isConverted ? converterBetween(reading.unit, unit)?.convert(reading.value) : reading.value;
  if (limit === undefined || value === undefined || !isBeyond(side, value, limit)) return undefined;
  return isBeyond(side, value, peak?.value ?? limit) ? { ...run, peak: { value, timeUs: reading.timeUs } } : run;
}
