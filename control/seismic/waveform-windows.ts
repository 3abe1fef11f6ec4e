/** Turns a selection into the time windows to export of each channel, and enforces the web service's limits. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { successResult } from '../../core/result.ts';
import type { SeismicChannel } from '../../core/seismic-formats/channel.ts';
import type { TimeWindow } from '../../core/seismic-formats/miniseed/channel-encoder.ts';
import { DAY_MS } from '../../core/time/units.ts';
import { errorOutcome, type Outcome } from '../outcome.ts';
import { matchesSelection, type ChannelFilter, type ChannelSelection } from './inventory.ts';

const MAX_DAYS = 31;
/** About 1.4 GB: eleven days of one three-channel station at 100 Hz. */
const MAX_SAMPLES = 300_000_000;
/** Each window takes at least one statement. */
const MAX_WINDOWS = 10_000;
const MATCHES_PER_TURN = 20_000;

export interface ChannelWindows {
  /** The first selected epoch. */
  readonly channel: SeismicChannel;
  /** Ascending and disjoint. */
  readonly windows: readonly TimeWindow[];
}

export function checkPeriods(filter: ChannelFilter): Outcome<null> {
  for (const { startMs = filter.startMs, endMs = filter.endMs } of filter.anyOf ?? [filter]) {
    if (startMs === undefined || endMs === undefined)
      return errorOutcome('schema-invalid', 'starttime and endtime are required');
    if (endMs - startMs > MAX_DAYS * DAY_MS)
      return errorOutcome('payload-too-large', `the period is longer than the limit of ${MAX_DAYS} days: split it`);
  }
  return successResult(null);
}

/** A sample that several lines of a bulk request select is exported once. */
export async function selectWindows(
  epochs: readonly SeismicChannel[],
  filter: ChannelFilter,
  isLimited: boolean,
): Promise<Outcome<ChannelWindows[]>> {
  const selections = filter.anyOf ?? [filter];
  const channels = new Map<string, ChannelWindows>();
  let [samples, count, matches] = [0, 0, 0];
  for (const epoch of epochs) {
    const windows = windowsOfEpoch(epoch, filter);
    count += windows.length;
    // Estimated as if there were no gaps, so that a refusal reads no samples.
    for (const { fromUs, toUs } of windows)
      samples += (Math.max(0, Math.min(toUs, Date.now() * 1000) - fromUs) * epoch.rateHz) / 1e6;
    if (isLimited && (samples > MAX_SAMPLES || count > MAX_WINDOWS)) {
      const limit = samples > MAX_SAMPLES ? `${MAX_SAMPLES} samples` : `${MAX_WINDOWS} channel time windows`;
      const detail = `the request selects more than the limit of ${limit}: choose fewer channels or a shorter period`;
      return errorOutcome('payload-too-large', detail);
    }
    const id = [epoch.network, epoch.station, epoch.location, epoch.channel].join('.');
    const { channel = epoch, windows: earlier = [] } = channels.get(id) ?? {};
    channels.set(id, { channel, windows: mergeWindows([...earlier, ...windows]) });
    matches += selections.length;
    if (matches > MATCHES_PER_TURN) matches = await nextTurn(0);
  }
  return successResult([...channels.values()]);
}

export function windowsOfEpoch(epoch: SeismicChannel, filter: ChannelFilter): TimeWindow[] {
  const selections = (filter.anyOf ?? [filter]).filter((each) => matchesSelection(each, epoch));
  return mergeWindows(selections.map((each) => intersect(epoch, filter, each)));
}

function intersect(epoch: SeismicChannel, ...periods: readonly ChannelSelection[]): TimeWindow {
  const starts = periods.map(({ startMs = -Infinity }) => Math.round(startMs * 1000));
  const ends = periods.map(({ endMs = Infinity }) => Math.round(endMs * 1000) + 1);
  return {
    fromUs: Math.max(epoch.startMs * 1000, ...starts),
    toUs: Math.min((epoch.endMs ?? Infinity) * 1000, ...ends),
  };
}

/** Returns the union as ascending, disjoint windows. */
export function mergeWindows(windows: readonly TimeWindow[]): TimeWindow[] {
  const merged: { fromUs: number; toUs: number }[] = [];
  for (const { fromUs, toUs } of windows.toSorted((a, b) => a.fromUs - b.fromUs)) {
    const last = merged.at(-1);
    if (last !== undefined && fromUs <= last.toUs) last.toUs = Math.max(last.toUs, toUs);
    else if (fromUs < toUs) merged.push({ fromUs, toUs });
  }
  return merged;
}
