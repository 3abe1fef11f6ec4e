import type { AdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import {
  countReadings,
  expandChunks,
  compressIntoChunks,
  pickReadings,
  type PackChunk,
} from '../../../core/telemetry/chunk/pack-columns.ts';
import type { OverlappingReadings, SampleIndex } from './find-overlaps.ts';
import type { PackWithMetricIds } from './key-order.ts';

/** @param reading index in the pack with its chunks expanded */
export type ReadingConflictHandler = (packPosition: number, reading: number) => void;

/**
 * Removes from one device's packs every reading whose metric and time are already taken, by stored data or by an
 * earlier pack, and reports those with a different value. Rows that collide only with rows are left to the primary key.
 *
 * @param overlaps is extended with the readings that remain
 */
export function deduplicateReadings(
  packs: readonly PackWithMetricIds[],
  overlaps: OverlappingReadings,
  onConflict: ReadingConflictHandler,
): PackWithMetricIds[] {
  const remaining: PackWithMetricIds[] = [];
  for (const resolved of packs) {
    const { pack } = resolved;
    let firstIndex = 0;
    for (const chunk of pack.chunks ?? []) {
      remaining.push(deduplicateChunk(resolved, chunk, firstIndex, overlaps, onConflict));
      firstIndex += chunk.samples * chunk.metrics.length;
    }
    const rows = { ...resolved, pack: { ...pack, chunks: undefined } };
    const kept = selectNew(rows, [overlaps.inChunks], firstIndex, onConflict);
    remaining.push(register(keep(rows, kept, firstIndex), overlaps.inRows));
  }
  return remaining;
}

function deduplicateChunk(
  resolved: PackWithMetricIds,
  chunk: PackChunk,
  firstIndex: number,
  { inChunks, inRows }: OverlappingReadings,
  onConflict: ReadingConflictHandler,
): PackWithMetricIds {
  const alone: AdmittedPack = { ...resolved.pack, metric: [], time_us: [], value: [], sum: undefined, chunks: [chunk] };
  const samples = { ...resolved, pack: expandChunks(alone) };
  const kept = selectNew(samples, [inChunks, inRows], firstIndex, onConflict);
  const rest = keep(samples, kept, firstIndex);
  // Packing the rest again keeps a device whose messages always overlap a little from filling the table of rows.
  const packed = kept.length === countReadings(alone) ? alone : compressIntoChunks(rest.pack);
  if (packed.metric.length > 0) return register(rest, inRows);
  register(rest, inChunks);
  return { ...resolved, pack: packed };
}

/** Returns the indexes of the single readings that are in none of `taken`. */
function selectNew(
  { pack, metricIds, position }: PackWithMetricIds,
  taken: readonly SampleIndex[],
  firstIndex: number,
  onConflict: ReadingConflictHandler,
): number[] {
  const kept: number[] = [];
  for (const [index, metric] of pack.metric.entries()) {
    let known: number | undefined;
    for (const samples of taken) known ??= samples.get(metricIds[metric] ?? 0, pack.time_us[index] ?? 0);
    if (known === undefined) kept.push(index);
    else if (known !== comparableValue(pack, index)) onConflict(position, firstIndex + index);
  }
  return kept;
}

function keep(resolved: PackWithMetricIds, kept: readonly number[], firstIndex: number): PackWithMetricIds {
  const originalIndexes = kept.map((index) => firstIndex + index);
  return { ...resolved, pack: pickReadings(resolved.pack, kept), originalIndexes };
}

function register(resolved: PackWithMetricIds, samples: SampleIndex): PackWithMetricIds {
  const { pack, metricIds } = resolved;
  for (const [index, metric] of pack.metric.entries()) {
    samples.add(metricIds[metric] ?? 0, pack.time_us[index] ?? 0, comparableValue(pack, index));
  }
  return resolved;
}

function comparableValue({ value, sum }: AdmittedPack, index: number): number {
  const own = value[index];
  return typeof own === 'number' && (sum?.[index] ?? null) === null ? own : NaN;
}
