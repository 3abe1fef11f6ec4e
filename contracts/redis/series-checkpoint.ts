/** The fields of a shard's checkpoint hash that hold its series. */
import { z } from 'zod';
import type { DeviceSeries } from '../../core/detection/series/series-store.ts';
import { parseJsonWithSchema } from '../../core/text/parse-json-with.ts';

/** Followed by the device's id. */
export const SERIES_PREFIX = 'series:';
/**
 * The position up to which the series are current, or `ALWAYS_CURRENT`. Release 0.5.0 and earlier leave it behind.
 *
 * Remove in 0.9.0 from each checkpoint, and write `ALWAYS_CURRENT` on takeover and restore instead: 0.7.0 and 0.6.0 trust
 * the series only if this field equals the checkpoint's position.
 */
export const SERIES_POSITION_FIELD = 'series-position';
const ALWAYS_CURRENT = 'current';
/** Exists until the series that lack a value have been filled from the database. */
const UNFILLED_FIELD = 'series-unfilled';
/** Ingest's clock dates a device's last message, and that of Redis a position. */
const CLOCK_TOLERANCE_US = 5e6;

/** Tuples, because every message rewrites its device's record. Later releases may append to them. */
const valueSchema = z
  .tuple([z.string(), z.int(), z.number(), z.number(), z.number(), z.string().nullable()])
  .rest(z.unknown());
export const peakSchema = z.object({ value: z.number(), timeUs: z.int() });
const runSchema = z.object({
  metric: z.string(),
  side: z.string(),
  sinceUs: z.int(),
  limit: z.number().optional(),
  peak: peakSchema.optional(),
  unit: z.string().optional(),
});
const positionSchema = z.object({ lat: z.number(), lon: z.number() });
const seriesSchema = z.object({ values: z.array(valueSchema), runs: z.array(runSchema).default([]) });

/** An empty text deletes the field. */
export function serialiseDeviceSeries(series: DeviceSeries | undefined): string {
  if (series === undefined) return '';
  const values = series.values.map(({ metric, timeUs, arrivedUs, ageUs, value, unit, position, hasText }) => {
    const fields = [metric, timeUs, arrivedUs - timeUs, ageUs, value, unit ?? null];
    if (hasText === true) return [...fields, position ?? null, true];
    return position === undefined ? fields : [...fields, position];
  });
  return JSON.stringify(series.runs.length === 0 ? { values } : { values, runs: series.runs });
}

/** Returns undefined for a corrupt record. The device's next readings restore it. */
export function parseDeviceSeries(json: string): DeviceSeries | undefined {
  const series = parseJsonWithSchema(seriesSchema, json);
  if (series === undefined) return undefined;
  const values = series.values.map(([metric, timeUs, delayUs, ageUs, value, unit, position, hasText]) => ({
    metric,
    timeUs,
    arrivedUs: timeUs + delayUs,
    ageUs,
    value,
    unit: unit ?? undefined,
    position: position === undefined ? undefined : positionSchema.safeParse(position).data,
    ...(hasText === true && { hasText: true as const }),
  }));
  return { values, runs: series.runs };
}

/** Fields and values to write with every position. */
export function seriesProgressFields(position: string, isUnfilled: boolean): readonly string[] {
  return [SERIES_POSITION_FIELD, position, UNFILLED_FIELD, isUnfilled ? '1' : ''];
}

interface SeriesProgress {
  /** The records of devices that were heard from this time on are stale; Infinity if none is. Unix microseconds. */
  readonly staleFromUs: number;
  readonly isUnfilled: boolean;
}

/** False if a worker of release 0.5.0 or earlier has evaluated entries. */
export const areSeriesCurrent = (seriesPosition: unknown, position: unknown): boolean =>
  seriesPosition === ALWAYS_CURRENT || seriesPosition === position;

export function parseSeriesProgress(hash: Readonly<Record<string, string>>, position: string): SeriesProgress {
  const seriesPosition = hash[SERIES_POSITION_FIELD] ?? '0';
  if (areSeriesCurrent(seriesPosition, position))
    return { staleFromUs: Infinity, isUnfilled: hash[UNFILLED_FIELD] !== undefined };
  return { staleFromUs: Number.parseInt(seriesPosition, 10) * 1000 - CLOCK_TOLERANCE_US, isUnfilled: true };
}
