import assert from 'node:assert/strict';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { z } from 'zod';
import type { Position } from '../../core/geo/position.ts';
import type { AcknowledgedReading } from '../../runtime/audit/ledger.ts';
import { findRecording } from './find-recording.ts';
import { skipWithout } from './outside-data.ts';

const FOLDER = join('..', 'shared', 'data', 'openeew');
/** The one with the fewest samples. */
const RECORDING = '2017_12_25';
const findPath = (): string => findRecording(`openeew/${RECORDING}`);
/** Quiet before the origin, and the shaking near the epicentre after it. */
const EXCERPT_S = { before: 15, after: 25 };

const recordSchema = z.object({
  device_id: z.string(),
  device_t: z.number(),
  cloud_t: z.number(),
  sr: z.number(),
  x: z.array(z.number()),
  y: z.array(z.number()),
  z: z.array(z.number()),
});
const eventsSchema = z.array(
  z.object({ recording: z.string(), origin: z.iso.datetime(), latitude: z.number(), longitude: z.number() }),
);

/** For tests of the real recordings themselves, which a simulated one cannot replace. */
export const missingRecording = skipWithout(FOLDER);

/** When the simulator says that it replayed what. */
export interface Replay {
  readonly origin_us: number;
  readonly start_us: number;
  readonly speed: number;
}

function linesOf(path: string): readonly string[] {
  const bytes = readFileSync(path);
  return (path.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString('utf8').trim().split('\n');
}

/** Writes the part of the recording around the origin into the folder, and returns its path. */
export function writeExcerpt(folder: string): string {
  const originS = loadTruth().originUs / 1e6;
  const excerpt = linesOf(findPath()).filter((line) => {
    const sinceS = recordSchema.parse(JSON.parse(line)).cloud_t - originS;
    return sinceS >= -EXCERPT_S.before && sinceS <= EXCERPT_S.after;
  });
  const path = join(folder, `${RECORDING}.jsonl`);
  writeFileSync(path, excerpt.join('\n'));
  copyFileSync(join(dirname(findPath()), 'devices.json'), join(folder, 'devices.json'));
  return path;
}

/** What the recording says, in m/s2, at the times of this replay. */
export function* recordedReadings(replay: Replay, path = findPath()): Generator<AcknowledgedReading> {
  for (const line of linesOf(path)) {
    const record = recordSchema.parse(JSON.parse(line));
    const lastUs = Math.round(record.device_t * 1e6);
    for (const axis of ['x', 'y', 'z'] as const) {
      for (const [index, gal] of record[axis].entries()) {
        const recordedUs = lastUs - Math.round(((record[axis].length - 1 - index) * 1e6) / record.sr);
        const timeUs = replay.start_us + Math.round((recordedUs - replay.origin_us) / replay.speed);
        yield { device: `openeew-${record.device_id}`, metric: `acc_${axis}`, timeUs, value: Number(`${gal}e-2`) };
      }
    }
  }
}

/** When and where it quaked. */
export function loadTruth(): { readonly originUs: number; readonly epicentre: Position } {
  const events = eventsSchema.parse(JSON.parse(readFileSync(join(dirname(findPath()), 'events.json'), 'utf8')));
  const event = events.find(({ recording }) => recording === RECORDING);
  assert.ok(event !== undefined);
  return { originUs: Date.parse(event.origin) * 1000, epicentre: { lat: event.latitude, lon: event.longitude } };
}
