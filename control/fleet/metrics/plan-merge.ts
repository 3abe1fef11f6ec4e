import type { PoolClient } from 'pg';
import { successResult } from '../../../core/result.ts';
import { readLatestReadings, type SeriesAs } from '../../../platform/postgres/readings/read-series.ts';
import { fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import { listCalibrations } from '../calibrations/list-calibrations.ts';
import { mergeOf, type ConfiguredSeries, type MetricSettings } from './metric-settings.ts';
import { loadSeriesAs } from '../readings/series-views.ts';

export type PlannedMerge = Pick<MetricSettings, 'mergedInto' | 'mergedAtUs'>;

const refuse = (detail: string) => fieldErrorOutcome('merged_into', detail);
const describeUnit = ({ name, unit }: ConfiguredSeries): string =>
  unit === null ? `${name} has no unit` : `${name} is in ${unit}`;

/**
 * Checks that the source's readings can be shown as the target's.
 * @param all the series of the source's device
 */
export async function planMerge(
  client: PoolClient,
  all: readonly ConfiguredSeries[],
  source: ConfiguredSeries,
  targetName: string,
): Promise<Outcome<PlannedMerge>> {
  const target = all.find(({ name }) => name === targetName);
  if (target === undefined || target === source) {
    const others = all.flatMap((each) => (each === source ? [] : each.name)).join(', ');
    const fix = others === '' ? 'it has sent no other' : `choose one of ${others}`;
    return refuse(`must be another metric of ${source.device}: ${fix}`);
  }
  if (target.unit !== source.unit)
    return refuse(`must have the same unit: ${describeUnit(source)}, but ${describeUnit(target)}`);
  const onward = mergeOf(target, all);
  if (onward !== undefined)
    return refuse(`cannot be ${target.name}, which is merged into ${onward.merged_into}: undo that merge first`);
  const earlier = all.find(({ mergedInto }) => mergedInto === source.metricId);
  if (earlier !== undefined)
    return refuse(`cannot be set, because ${earlier.name} is merged into ${source.name}: undo that merge first`);
  if ((await listCalibrations(client, [source.device])).some(({ metric }) => metric === source.name))
    return refuse(`cannot be set, because ${source.name} has a calibration: hide it instead`);
  const pair = await loadSeriesAs(client, [source, target], 'stored');
  const [ofSource, ofTarget] = await readLatestReadings(client, pair);
  const types = [ofSource?.value, ofTarget?.value].flatMap((value) => ((value ?? null) === null ? [] : typeof value));
  if (source.isNumber !== target.isNumber || new Set(types).size > 1)
    return refuse(`must have the same type of value as ${source.name}: numbers, on/off states or texts`);
  if (await areTwoSensors(client, pair, Math.min(ofSource?.timeUs ?? 0, ofTarget?.timeUs ?? 0)))
    return refuse(
      `cannot be ${target.name}, which has readings at the same times as ${source.name}: label or hide a second sensor instead`,
    );
  // The device's clock may be ahead.
  const atMs = Math.floor(Math.max(Date.now(), (ofSource?.timeUs ?? 0) / 1000)) + 1;
  return successResult({ mergedInto: target.metricId, mergedAtUs: atMs * 1000 });
}

/** A chart has one value at a time, so it would lose the readings of one of them. */
async function areTwoSensors(client: PoolClient, pair: readonly SeriesAs<'stored'>[], lastSharedUs: number) {
  const [one, other] = await readLatestReadings(client, pair, { toUs: lastSharedUs + 1 });
  return one !== undefined && one.timeUs === other?.timeUs;
}
