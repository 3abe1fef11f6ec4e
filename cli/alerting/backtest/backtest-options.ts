import { InvalidArgumentError, type Command } from 'commander';
import type { NamedPlace } from '../../../control/alerting/backtest/summarise-earthquakes.ts';
import { parseFdsnTime } from '../../../core/seismic-formats/fdsn-time.ts';
import type { Origin } from '../../../core/seismology/arrival.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import type { Assignment } from './readings/options.ts';

export interface BacktestOptions {
  /** Path of a JSON file with one rule or a list of rules. */
  readonly rule?: string;
  /** Start of the period in Unix microseconds: receive time for stored readings, sample time for miniSEED. */
  readonly from?: number;
  readonly to?: number;
  /** Folder to read instead of the stored readings. */
  readonly miniseed?: string;
  readonly place?: readonly NamedPlace[];
  readonly origin?: readonly Origin[];
  readonly catalogue?: string;
  readonly skip?: readonly string[];
  readonly feedDelay?: number;
  readonly json: boolean;
}

const TIME = /^\d{4}-\d{2}-\d{2}T\d{2}:\d{2}:\d{2}(?:\.\d+)?(?:Z|[+-]\d{2}:\d{2})$/;

export function parseTimestampUs(text: string): number {
  const ms = TIME.test(text) ? Date.parse(text) : NaN;
  if (Number.isNaN(ms)) {
    throw new InvalidArgumentError('It must be a time with its offset, such as 2026-11-22T10:00:00Z.');
  }
  return ms * 1000;
}

export function collectPlace(text: string, earlier: readonly NamedPlace[] = []): readonly NamedPlace[] {
  const [, name = '', ...degrees] = /^(?:(.*)[,=])?\s*([-+]?[\d.]+)\s*,\s*([-+]?[\d.]+)\s*$/.exec(text) ?? [];
  const [lat = NaN, lon = NaN] = degrees.map(Number);
  // A name that ends in a number after a comma means decimal commas, which would be read as another place.
  if (!(Math.abs(lat) <= 90 && Math.abs(lon) <= 180) || /[,=]\s*[-+]?\d+$/.test(name)) {
    throw new InvalidArgumentError('It must be a name, latitude and longitude, such as "Oakland,37.80,-122.27".');
  }
  return [...earlier, { name: name.trim() || `${lat}, ${lon}`, lat, lon }];
}

function collectOrigin(text: string, earlier: readonly Origin[] = []): readonly Origin[] {
  const [time = '', ...numbers] = text.split(',').map((part) => part.trim());
  const [lat = NaN, lon = NaN, depthKm = NaN, ...rest] = numbers.map((part) => (part === '' ? NaN : Number(part)));
  const timeMs = parseFdsnTime(time);
  if (Math.abs(depthKm) > 800)
    throw new InvalidArgumentError('The depth must be in kilometres, not metres, and at most 800.');
  const isPlausible = Math.abs(lat) <= 90 && Math.abs(lon) <= 180 && !Number.isNaN(depthKm);
  if (timeMs === undefined || !isPlausible || rest.length > 0) {
    throw new InvalidArgumentError(
      'It must be a time, latitude, longitude and depth in km, such as 2019-10-15T05:33:42.8Z,37.94,-122.06,14.',
    );
  }
  return [...earlier, { time_us: Math.round(timeMs * 1000), lat, lon, depth_m: depthKm * 1000 }];
}

function collectChannels(text: string, earlier: readonly string[] = []): readonly string[] {
  const patterns = text.split(',').map((pattern) => pattern.trim().toUpperCase());
  if (!patterns.every((pattern) => /^[\w?*-]{0,8}(?:\.[\w?*-]{0,8}){1,3}$/.test(pattern))) {
    throw new InvalidArgumentError('It must list stations or channels, such as NC.CRH,BK.BRIB.01.HN?.');
  }
  return [...earlier, ...patterns];
}

/** The name may contain `=` itself, as a heading with labels does. */
export function collectAssignment(text: string, earlier: readonly Assignment[] = []): readonly Assignment[] {
  const at = text.lastIndexOf('=');
  const name = text.slice(0, Math.max(at, 0)).trim();
  const value = text.slice(at + 1).trim();
  if (name === '' || value === '')
    throw new InvalidArgumentError('It must be a name and a value, with = between them.');
  return [...earlier, { name, value }];
}

export function parseFeedDelay(text: string): number {
  if (/^[\d.]+$/.test(text) && Number(text) <= 30) return Number(text);
  throw new InvalidArgumentError('It must be seconds from 0 to 30, such as 3.');
}

export function addBacktestOptions(command: Command): Command {
  return command
    .option('--rule <file>', 'JSON file with one rule or a list of rules; --miniseed defaults to the earthquake rules')
    .option('--from <time>', 'readings received at this time or later; optional with --miniseed', parseTimestampUs)
    .option(
      '--to <time>',
      'readings measured and received before this time; optional with --miniseed',
      parseTimestampUs,
    )
    .option('--miniseed <folder>', 'read miniSEED and StationXML from this folder; needs no running platform')
    .option('--place <name,lat,lon>', 'with --miniseed, print the seconds of warning there; repeatable', collectPlace)
    .option(
      '--origin <time,lat,lon,km>',
      'with --miniseed, measure errors and warning times against this catalogue origin; repeatable',
      collectOrigin,
    )
    .option('--catalogue <file>', 'with --miniseed, count hits, misses and false alerts by this FDSN text or QuakeML')
    .option(
      '--skip <codes>',
      'with --miniseed, leave out these NET.STA or NET.STA.LOC.CHA; wildcards work',
      collectChannels,
    )
    .option(
      '--feed-delay <s>',
      'with --miniseed, records arrive this long after they are full, as from a SeedLink feed',
      parseFeedDelay,
    );
}

export function validatePeriod({ from, to }: { readonly from: number; readonly to: number }): void {
  if (from >= to) throw new UsageFailure('--to must be later than --from');
}
