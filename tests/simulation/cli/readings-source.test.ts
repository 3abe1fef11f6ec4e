import assert from 'node:assert/strict';
import { truncateSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { readReadings } from '../../../cli/alerting/backtest/readings/read-readings.ts';
import { openTextSource } from '../../../cli/alerting/backtest/readings/text-source.ts';
import { temporaryFolderWith } from '../../support/miniseed-folder.ts';

const read = (path: string) => readReadings(openTextSource(path), { wanted: new Map([['temperature', 'Cel']]) });

/** Over a megabyte, with a cell of several lines in each row, so that a chunk would end inside one. */
const REMARK = `"${'a remark\r\n'.repeat(9)}${'.'.repeat(900)}\r\n1,2,3"`;
const ROWS = Array.from({ length: 1100 }, (_, row) => `${1_795_000_000 + row},${row % 50},${REMARK}\r\n`);
const TABLE = `Time,Temp (°C),Remark\r\n${ROWS.join('')}`;

test('a file that is read in chunks, compressed or in UTF-16 gives the same readings and line numbers', () => {
  using folder = temporaryFolderWith({
    plain: TABLE,
    latin: Buffer.from(TABLE, 'latin1'),
    compressed: gzipSync(TABLE),
    wide: Buffer.from(`\ufeff${TABLE}`, 'utf16le'),
    damaged: `${TABLE}1795002000,>70,\r\n`,
  });
  for (const name of ['plain', 'latin', 'compressed', 'wide']) {
    const values = [...read(join(folder.path, name)).readings].map(({ value, unit }) => `${value} ${unit}`);
    assert.deepEqual(
      values,
      ROWS.map((_, row) => `${row % 50} Cel`),
      name,
    );
  }
  assert.throws(() => read(join(folder.path, 'damaged')), new RegExp(`line ${2 + 11 * ROWS.length}: invalid reading`));
});

test('a file over its limit is refused from its first megabyte, which is all that these have', () => {
  for (const [start, bytes, why] of [
    [TABLE, 251e6, /over 250 MB, the limit for a table whose rows do not name their sensor: export a shorter period/],
    [TABLE.replace('Remark', 'Sensor'), 4001e6, /over 4000 MB/],
    [`[${'{},'.repeat(400_000)}`, 251e6, /over 250 MB, the limit for a JSON array/],
  ] as const) {
    using folder = temporaryFolderWith({ large: start });
    truncateSync(join(folder.path, 'large'), bytes);
    assert.throws(() => read(join(folder.path, 'large')), { name: 'CommandFailure', message: why });
  }
});
