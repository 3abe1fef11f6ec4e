/** Reads channel epochs from the text format of the FDSN station service. It has neither output units nor stages. */
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { failureResult, successResult, type Result } from '../../core/result.ts';
import { parseFdsnTime } from '../../core/seismic-formats/fdsn-time.ts';
import { readTextTable, type TextRow } from '../../core/seismic-formats/read-text-table.ts';
import { decodeLeniently } from './xml.ts';
import { TEST_MARK, type ChannelEpoch } from './station-xml.ts';

interface StationText {
  readonly epochs: readonly ChannelEpoch[];
  /** Names the lines that were skipped, if any. */
  readonly problem: string | undefined;
}

const NUMBER_COLUMNS = ['latitude', 'longitude', 'depth', 'dip', 'scale', 'samplerate'];
const REQUIRED_COLUMNS = [
  'network',
  'station',
  'channel',
  'latitude',
  'longitude',
  'scale',
  'scaleunits',
  'samplerate',
];
/** What some services write for a missing value. */
const MISSING = /^(?:|nan|null|none)$/i;
/** Rows parsed before yielding to the event loop: a few milliseconds of work. */
const ROWS_PER_TURN = 500;

/**
 * Yields to the event loop between batches. An error continues the sentence "the answer …".
 * @param file the source's name, used in conflict messages
 */
export async function parseStationText(bytes: Uint8Array, file: string): Promise<Result<StationText, string>> {
  const table = readTextTable(decodeLeniently(bytes), REQUIRED_COLUMNS);
  if (!table.ok) return table;
  const epochs: ChannelEpoch[] = [];
  let skipped = 0;
  let firstProblem: string | undefined;
  for (const [index, row] of table.value.entries()) {
    if (index % ROWS_PER_TURN === 0) await yieldToEventLoop();
    const epoch = toEpoch(row, file);
    if (epoch.ok) epochs.push(epoch.value);
    else {
      skipped += 1;
      firstProblem ??= `line ${row.line} ${epoch.error}`;
    }
  }
  if (firstProblem === undefined) return successResult({ epochs, problem: undefined });
  if (epochs.length === 0) return failureResult(`has no readable channel: ${firstProblem}`);
  return successResult({ epochs, problem: `has unreadable lines, which were skipped (${skipped}): ${firstProblem}` });
}

function toEpoch(row: TextRow, file: string): Result<ChannelEpoch, string> {
  const invalid = (column: string) => failureResult(`has the ${column} "${row.text(column).slice(0, 40)}"`);
  if (!row.fitsHeader()) return failureResult('has another number of fields than the header');
  const notNumber = NUMBER_COLUMNS.find(
    (column) => row.number(column) === undefined && !MISSING.test(row.text(column)),
  );
  if (notNumber !== undefined) return invalid(notNumber);
  const lat = row.number('latitude');
  const lon = row.number('longitude');
  const startUs = parseTimeUs(row.text('starttime'), -Infinity);
  const endUs = parseTimeUs(row.text('endtime'), Infinity);
  if (lat === undefined || Math.abs(lat) > 90) return invalid('latitude');
  if (lon === undefined || Math.abs(lon) > 180) return invalid('longitude');
  if (startUs === undefined) return invalid('starttime');
  if (endUs === undefined) return invalid('endtime');
  const location = row.text('location').replace('--', '');
  return successResult({
    file,
    channel: [row.text('network'), row.text('station'), location, row.text('channel')].join('.'),
    startUs,
    endUs,
    position: { lat, lon },
    depthM: row.number('depth') ?? 0,
    dip: row.number('dip'),
    rateHz: row.number('samplerate') || undefined,
    sensitivity: row.number('scale') || undefined,
    inputUnit: row.text('scaleunits'),
    isTest: row.text('sensordescription').startsWith(TEST_MARK),
  });
}

function parseTimeUs(text: string, ifMissing: number): number | undefined {
  if (MISSING.test(text)) return ifMissing;
  const ms = parseFdsnTime(text.replace(' ', 'T'));
  return ms === undefined ? undefined : ms * 1000;
}
