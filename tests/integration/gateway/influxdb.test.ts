import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { startProcess } from '../../../runtime/process/running-process.ts';
import { parseLines, PRECISIONS } from '../../../services/gateway/sources/line-protocol.ts';
import { endWithTests } from '../../support/end-with-tests.ts';
import { eventually } from '../../support/eventually.ts';
import { temporaryFolderWith } from '../../support/miniseed-folder.ts';

const CASES = 300;
const SEED = Number(process.env['TELLTALE_TEST_SEED'] ?? 1);
const START_NS = 1_700_000_000_000_000_000n;

interface Series {
  readonly name: string;
  readonly tags?: Record<string, string>;
  readonly columns: string[];
  readonly values: unknown[][];
}

async function startInfluxDb() {
  const folder = temporaryFolderWith({});
  const address = `127.0.0.1:${await findFreePort()}`;
  const env = {
    INFLUXDB_REPORTING_DISABLED: 'true',
    INFLUXDB_MONITOR_STORE_ENABLED: 'false',
    INFLUXDB_BIND_ADDRESS: `127.0.0.1:${await findFreePort()}`,
    INFLUXDB_HTTP_BIND_ADDRESS: address,
    INFLUXDB_META_DIR: join(folder.path, 'meta'),
    INFLUXDB_DATA_DIR: join(folder.path, 'data'),
    INFLUXDB_DATA_WAL_DIR: join(folder.path, 'wal'),
    PATH: process.env['PATH'],
  };
  const server = await startProcess({ name: 'influxd', command: 'influxd', args: ['-config', '/dev/null'], env });
  endWithTests(server);
  const post = (path: string, body: BodyInit) => fetch(`http://${address}${path}`, { method: 'POST', body });
  const query = async (q: string): Promise<Series[]> => {
    const response = await post('/query?db=test&epoch=u', new URLSearchParams({ q }));
    return ((await response.json()) as { results: { series?: Series[] }[] }).results[0]?.series ?? [];
  };
  await eventually(() => query('CREATE DATABASE test'));
  const stop = async () => {
    await server.stop(5000);
    folder[Symbol.dispose]();
  };
  return { post, query, [Symbol.asyncDispose]: stop };
}

const textOf = (...pieces: string[]) =>
  fc.array(fc.constantFrom(...pieces), { maxLength: 3 }).map((chosen) => chosen.join(''));
const NAME_PIECES = ['a', 'é', '°', '#', "'", '.', '\\ ', '\\,', '\\=', '\\n', '\\\\x'];
const name = textOf(...NAME_PIECES);
const tagText = fc.oneof({ weight: 15, arbitrary: textOf(...NAME_PIECES, '"', '\\"') }, textOf(' ', ',', '='));
const value = fc.oneof(
  fc.double({ noNaN: true, noDefaultInfinity: true }).map(String),
  fc.bigInt({ min: -(2n ** 63n) - 2n, max: 2n ** 63n + 2n }).map((integer) => `${integer}i`),
  fc.constantFrom('t', 'T', 'true', 'True', 'TRUE', 'f', 'F', 'false', 'False', 'FALSE', 'tRUE', 'yes', ''),
  fc.constantFrom(
    '1.',
    '.5',
    '-.5',
    '007',
    '1E3',
    '1e+3',
    '+1',
    '1e',
    '1.5i',
    '1e3i',
    '0x1',
    'NaN',
    'inf',
    '1e999',
    '-',
  ),
  textOf('a', ' ', ',', '=', '\n', '\\"', '\\\\', '\\n', '\\,', 'é').map((text) => `"${text}"`),
);
const cases = fc.record({
  measurement: textOf(...NAME_PIECES, '=', '"', '\\"'),
  tags: fc.array(fc.tuple(name, tagText), { maxLength: 2 }),
  fields: fc.array(fc.tuple(textOf(...NAME_PIECES, '\\"'), value), { minLength: 1, maxLength: 2 }),
  gap: fc.constantFrom(' ', ' ', '  '),
  precision: fc.constantFrom('n', 'ns', 'u', 'ms', 's', 'm', 'h'),
  offsetNs: fc.bigInt({ min: 0n, max: 10n ** 13n }),
  timeSuffix: fc.oneof({ weight: 15, arbitrary: fc.constant('') }, fc.constantFrom(' ', '.5', ' 1', '0000000000')),
});

test('the parser accepts the lines that InfluxDB accepts, and reads the same names, values and times', async () => {
  await using influx = await startInfluxDb();
  let accepted = 0;
  for (const [index, each] of (await fc.sample(cases, { seed: SEED, numRuns: CASES })).entries()) {
    const nsPerUnit = PRECISIONS.get(each.precision) ?? assert.fail();
    const series = [`m${index}_${each.measurement}`, ...each.tags.map(([key, text]) => `t${key}=v${text}`)].join();
    const fields = each.fields.map(([key, text], position) => `f${position}${key}=${text}`).join();
    const line = [series, fields, `${(START_NS + each.offsetNs) / nsPerUnit}${each.timeSuffix}`].join(each.gap);
    const response = await influx.post(`/write?db=test&precision=${each.precision}`, line);
    const verdict = `${JSON.stringify(line)}: ${await response.text()}`;
    const [parsed] = parseLines(line, nsPerUnit);
    assert.equal(parsed !== undefined && parsed.error === undefined, response.ok, verdict);
    if (parsed?.point === undefined || parsed.error !== undefined) continue;
    accepted += 1;
    const { measurement, tags, fields: values, time = NaN } = parsed.point;
    const [stored] = await influx.query(`SELECT * FROM /^m${index}_/ GROUP BY *`);
    const row = stored?.columns.map((column, position) => [column, stored.values[0]?.[position]] as const);
    assert.deepEqual(
      [line, measurement, Object.fromEntries(tags), new Map([['time', Math.round(time * 1e6)], ...values])],
      [line, stored?.name, stored?.tags ?? {}, new Map(row)],
    );
  }
  assert.ok(accepted > CASES / 4 && accepted < CASES, `${accepted} lines were accepted`);
});
