import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import type { ReplayDevice } from '../../../core/detection/engine/detection-replay.ts';
import type { Position } from '../../../core/geo/position.ts';
import { CommandFailure } from '../../../runtime/process/failure.ts';

const devicesSchema = z.array(z.object({ device_id: z.string(), latitude: z.number(), longitude: z.number() })).min(1);

const catalogueEntrySchema = z.object({
  origin: z.iso.datetime({ offset: true }),
  latitude: z.number(),
  longitude: z.number(),
  depth_km: z.number().nullish(),
  magnitude: z.number(),
});

const eventsSchema = z
  .array(
    catalogueEntrySchema.extend({
      recording: z.string().regex(/^[A-Za-z0-9_-][A-Za-z0-9._-]{0,63}$/),
      expect: z.enum(['alert', 'silence']).default('alert'),
    }),
  )
  .min(1);

const observedSiteSchema = z.object({
  device: z.string(),
  /** The highest instrumental intensity, by acceleration or velocity. */
  mmi_both: z.number(),
  /** Seconds after the origin at which each intensity, such as "4.0", was first reached. */
  first_both_s: z.record(z.string(), z.number().nullable()),
  scored: z.boolean().default(true),
});
export type SiteIntensityObservation = z.infer<typeof observedSiteSchema>;

const observedSchema = z.object({
  recordings: z.array(z.object({ recording: z.string(), devices: z.array(observedSiteSchema) })),
});

/** Depth assumed if the catalogue gives none. */
const DEFAULT_DEPTH_KM = 20;

export interface CataloguedQuake extends Position {
  readonly originUs: number;
  readonly depthM: number;
  readonly magnitude: number;
}

export interface RecordedQuake extends CataloguedQuake {
  readonly recording: string;
  readonly path: string;
  /** The recording has no earthquake; origin and magnitude are placeholders. */
  readonly expectsSilence: boolean;
  readonly aftershocks: readonly CataloguedQuake[];
  /** Further real earthquakes in the recording. An alert for one of them is not false. */
  readonly others: readonly CataloguedQuake[];
  readonly observed: readonly SiteIntensityObservation[] | undefined;
}

export interface RecordedDataset {
  readonly devices: readonly ReplayDevice[];
  readonly quakes: readonly RecordedQuake[];
}

/**
 * Reads one network's recordings: `devices.json`, `events.json` (ground truth) and a `<recording>.jsonl.gz` per event.
 * Optional: `observed.json` with the intensity at each device, and `<recording>.aftershocks.json`.
 */
export function readRecordedDataset(folder: string): RecordedDataset {
  const devices = readJson(join(folder, 'devices.json'), devicesSchema);
  const events = readJson(join(folder, 'events.json'), eventsSchema);
  const observed = readOptionalJson(join(folder, 'observed.json'), observedSchema)?.recordings;
  return {
    devices: devices.map(({ device_id: device, latitude: lat, longitude: lon }) => ({
      device,
      site: null,
      owner: null,
      position: { lat, lon },
      zones: [],
      tags: [],
      status: 'Actual' as const,
    })),
    quakes: events.map((event) => {
      const { recording } = event;
      const aftershocks = readOptionalJson(
        join(folder, `${recording}.aftershocks.json`),
        z.array(catalogueEntrySchema),
      );
      return {
        ...toQuake(event),
        recording,
        path: join(folder, `${recording}.jsonl.gz`),
        expectsSilence: event.expect === 'silence',
        aftershocks: (aftershocks ?? []).map(toQuake),
        others: events
          .filter((other) => other !== event && other.recording === recording && other.expect === 'alert')
          .map(toQuake),
        observed: observed?.find((entry) => entry.recording === recording)?.devices.filter(({ scored }) => scored),
      };
    }),
  };
}

/** The folder itself or, if it has no recordings of its own, its subfolders that have. */
export function findDatasets(folder: string): string[] {
  const isDataset = (path: string): boolean => existsSync(join(path, 'events.json'));
  const inside = isDataset(folder) || !existsSync(folder) ? [] : readdirSync(folder).map((name) => join(folder, name));
  return inside.some(isDataset) ? inside.filter(isDataset).sort() : [folder];
}

function toQuake(entry: z.infer<typeof catalogueEntrySchema>): CataloguedQuake {
  return {
    originUs: Date.parse(entry.origin) * 1000,
    lat: entry.latitude,
    lon: entry.longitude,
    depthM: (entry.depth_km ?? DEFAULT_DEPTH_KM) * 1000,
    magnitude: entry.magnitude,
  };
}

function readOptionalJson<T>(path: string, schema: z.ZodType<T>): T | undefined {
  return existsSync(path) ? readJson(path, schema) : undefined;
}

export function readJson<T>(path: string, schema: z.ZodType<T>): T {
  let input: unknown;
  try {
    input = JSON.parse(readFileSync(path, 'utf8'));
  } catch (error) {
    throw new CommandFailure(`${path} cannot be read: ${error instanceof Error ? error.message : String(error)}`);
  }
  const parsed = schema.safeParse(input);
  if (!parsed.success) throw new CommandFailure(`${path}: ${z.prettifyError(parsed.error)}`);
  return parsed.data;
}
