/** Decodes a channel once before the replay, to find data that would give a misleading result. */
import { isSameRate } from '../../core/seismic-formats/sample-rate.ts';
import { CommandFailure } from '../lifecycle/command-failure.ts';
import type { CalibratedChannel, CalibratedRecord } from './calibrate-channel.ts';
import { findSampleConflict } from './metadata-conflicts.ts';
import { readRecordSamples } from './miniseed-file.ts';
import { recordEndUs, TEAR_SAMPLES } from './record-header.ts';

export interface ChannelInspection {
  readonly id: string;
  readonly startUs: number;
  readonly endUs: number;
  /** Largest distance from the mean, in m/s² or m/s. */
  readonly peak: number;
  readonly peakUs: number;
  readonly problems: ReadonlySet<SampleProblem>;
  /** By channel id, because a channel may be joined from several: how the samples contradict the description. */
  readonly conflicts: ReadonlyMap<string, string>;
}

export type SampleProblem = 'gap' | 'duplicate' | 'overlap' | 'nan' | 'zeroFill' | 'corrected';

interface DecodedRecord extends CalibratedRecord {
  readonly counts: readonly number[];
}

/** A quiet channel can rest at zero, but does not jump there by many times its smallest step. */
const ZERO_FILL = { samples: 10, steps: 20 };
/** Fractions this small are physical units, if the response expects more counts per unit than this. */
const CORRECTED = { maxValue: 50, minSensitivity: 1000 };
/** A shorter overlap between two files is a clock correction. */
const CONFLICT_US = 1e6;
/** Relative; covers a copy as 32-bit floats. */
const VALUE_TOLERANCE = 1e-6;

export function inspectSamples({ id, records, epoch }: CalibratedChannel): ChannelInspection {
  const problems = new Set<SampleProblem>();
  const conflicts = new Map<string, string>();
  const startUs = records[0]?.header.startUs ?? 0;
  let [sum, samples, maxCount, hasFraction] = [0, 0, 0, false];
  let [lowest, lowestUs, highest, highestUs] = [Infinity, startUs, -Infinity, startUs];
  let [zeros, jump, maxJump, minStep, lastCount] = [0, 0, 0, Infinity, 0];
  let latest: DecodedRecord | undefined;
  for (const stored of records) {
    const record = { ...stored, counts: readRecordSamples(stored) };
    const conflict = record.header.isCalibration ? undefined : findSampleConflict(record.epoch, record.counts);
    if (conflict !== undefined) conflicts.set(record.header.channel, conflict);
    const problem = latest && compareRecords(latest, record);
    if (problem !== undefined) problems.add(problem);
    if (latest === undefined || recordEndUs(record.header) > recordEndUs(latest.header)) latest = record;
    for (const [index, count] of record.counts.entries()) {
      if (!Number.isFinite(count)) {
        problems.add('nan');
        continue;
      }
      const value = count * record.scale;
      const timeUs = record.header.startUs + (index * 1e6) / record.header.rateHz;
      if (value < lowest) [lowest, lowestUs] = [value, timeUs];
      if (value > highest) [highest, highestUs] = [value, timeUs];
      sum += value;
      samples += 1;
      maxCount = Math.max(maxCount, Math.abs(count));
      hasFraction ||= !Number.isInteger(count);
      if (count === 0) zeros += 1;
      if (count !== 0 || lastCount !== 0) jump = Math.abs(count - lastCount);
      if (jump > 0) minStep = Math.min(minStep, jump);
      if (zeros >= ZERO_FILL.samples) maxJump = Math.max(maxJump, jump);
      if (count !== 0) zeros = 0;
      lastCount = count;
    }
  }
  if (maxJump >= ZERO_FILL.steps * Math.max(1, minStep)) problems.add('zeroFill');
  if (hasFraction && maxCount < CORRECTED.maxValue && Math.abs(epoch.sensitivity ?? 0) > CORRECTED.minSensitivity)
    problems.add('corrected');
  const mean = samples === 0 ? 0 : sum / samples;
  const peak = Math.max(0, highest - mean, mean - lowest);
  const peakUs = highest - mean >= mean - lowest ? highestUs : lowestUs;
  const endUs = latest === undefined ? startUs : recordEndUs(latest.header);
  return { id, startUs, endUs, peak, peakUs, problems, conflicts };
}

function compareRecords(earlier: DecodedRecord, later: DecodedRecord): SampleProblem | undefined {
  const { channel, startUs, rateHz } = later.header;
  const stepUs = startUs - recordEndUs(earlier.header);
  const stepSamples = (stepUs * rateHz) / 1e6;
  if (Math.abs(stepSamples) < TEAR_SAMPLES) return undefined;
  if (stepSamples > 0) return 'gap';
  // After a change to a higher rate, the next sample comes before the old period is over.
  if (!isSameRate(rateHz, earlier.header.rateHz) && -stepUs < 1e6 / earlier.header.rateHz) return undefined;
  // Two exports of the same samples can differ in time by up to a sample.
  const shift = Math.round(((startUs - earlier.header.startUs) * rateHz) / 1e6);
  if ([0, -1, 1].some((slack) => repeats(earlier.counts, later.counts, shift + slack))) return 'duplicate';
  const overlapUs = Math.min(-stepUs, recordEndUs(later.header) - startUs);
  const isMostOfRecord = 2 * -stepSamples > Math.max(earlier.counts.length, later.counts.length);
  if (earlier.file === later.file || (overlapUs < CONFLICT_US && !isMostOfRecord)) return 'overlap';
  throw new CommandFailure(
    `${earlier.file} and ${later.file} have different samples for channel ${channel} at ${new Date(startUs / 1000).toISOString()}. Keep only the file with the raw counts`,
  );
}

/** Whether `later` repeats `earlier` from its index `shift` on. */
function repeats(earlier: readonly number[], later: readonly number[], shift: number): boolean {
  const differs = (count: number, index: number): boolean =>
    Math.abs(count - (earlier[shift + index] ?? count)) > VALUE_TOLERANCE * Math.abs(count);
  return shift < earlier.length && shift + later.length > 0 && !later.some(differs);
}
