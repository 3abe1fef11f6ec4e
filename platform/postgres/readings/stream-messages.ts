import type { SampleBlock } from './sample-blocks.ts';
import { querySeries, unixMicrosecondsSql, type Queryable, type ViewedSeries } from './series-query.ts';

const DEFAULT_PAGE_SAMPLES = 10_000;

/** The numbers of one series that arrived together, in ascending time order. */
export type StoredMessage = Pick<SampleBlock, 'timesUs' | 'values'>;

interface NumberRow {
  readonly time_us: number;
  readonly value: number;
  readonly received_us: number;
}

const SELECT_ROWS = `
  SELECT ${unixMicrosecondsSql('time')} AS time_us, value, ${unixMicrosecondsSql('received_at')} AS received_us
  FROM scanned`;

/**
 * Streams the numbers of one series by message, in the order of their first timestamps, with one statement per page.
 * Unlike `streamReadings`, it makes no object per sample and does not interleave messages that overlap in time.
 */
export async function* streamMessages(
  database: Queryable,
  series: ViewedSeries<'stored'>,
  limit = DEFAULT_PAGE_SAMPLES,
): AsyncGenerator<StoredMessage[]> {
  // Every chunk that starts before this time, and every row before it, has been yielded.
  for (let doneUs = -Infinity; doneUs !== Infinity;) {
    const filter = { fromUs: doneUs, limit, numbersOnly: true };
    const [page] = await querySeries<NumberRow>(database, [series], filter, SELECT_ROWS);
    if (page === undefined) return;
    const rows = page.rows.sort((a, b) => a.time_us - b.time_us);
    const blocks = page.blocks.filter(({ chunkFirstUs, timesUs }) => chunkFirstUs >= doneUs && timesUs.length > 0);
    const endUs = Math.min(endOfRows(rows, limit), endOfBlocks(blocks, limit));
    const messages = [
      ...blocks.filter(({ chunkFirstUs }) => chunkFirstUs < endUs),
      ...groupRows(rows.filter(({ time_us: timeUs }) => timeUs < endUs)),
    ];
    doneUs = endUs;
    yield splitAroundHoles(messages.sort(byFirstTime));
  }
}

/** The time before which a page has all rows. Its last message may be incomplete, and is left to the next page. */
function endOfRows(rows: readonly NumberRow[], limit: number): number {
  const last = rows[limit - 1];
  if (last === undefined) return Infinity;
  const start = rows.findLastIndex((row) => row.received_us !== last.received_us) + 1;
  return start === 0 ? last.time_us + 1 : (rows[start] ?? last).time_us;
}

/** The time before which a page has the start of every chunk and packed message. */
function endOfBlocks(blocks: readonly SampleBlock[], limit: number): number {
  let samples = 0;
  const inOrder = blocks.toSorted((a, b) => a.chunkFirstUs - b.chunkFirstUs);
  return (inOrder.find(({ timesUs }) => (samples += timesUs.length) >= limit)?.chunkFirstUs ?? Infinity) + 1;
}

function groupRows(rows: readonly NumberRow[]): StoredMessage[] {
  const groups = new Map<number, NumberRow[]>();
  for (const row of rows) {
    const group = groups.get(row.received_us);
    if (group === undefined) groups.set(row.received_us, [row]);
    else group.push(row);
  }
  return [...groups.values()].map((group) => ({
    timesUs: Float64Array.from(group, (row) => row.time_us),
    values: Float64Array.from(group, (row) => row.value),
  }));
}

const byFirstTime = (a: StoredMessage, b: StoredMessage): number => (a.timesUs[0] ?? 0) - (b.timesUs[0] ?? 0);

/** Storage drops the samples that an earlier message delivered. Splits a message where another fills such a hole. */
function splitAroundHoles(messages: StoredMessage[]): StoredMessage[] {
  for (const [index, { timesUs, values }] of messages.entries()) {
    const inner = messages[index + 1]?.timesUs;
    const innerLastUs = inner?.[inner.length - 1] ?? Infinity;
    if (innerLastUs > (timesUs[timesUs.length - 1] ?? 0)) continue;
    const cut = timesUs.findIndex((timeUs) => timeUs > (inner?.[0] ?? 0));
    if (cut < 1 || (timesUs[cut] ?? 0) < innerLastUs) continue;
    const tail = { timesUs: timesUs.subarray(cut), values: values.subarray(cut) };
    messages[index] = { timesUs: timesUs.subarray(0, cut), values: values.subarray(0, cut) };
    const next = messages.findIndex((other) => byFirstTime(other, tail) > 0);
    messages.splice(next === -1 ? messages.length : next, 0, tail);
  }
  return messages;
}
