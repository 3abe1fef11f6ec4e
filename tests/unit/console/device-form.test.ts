import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { deviceSetupCommands, EXAMPLE_READINGS } from '../../../console/pages/devices/commands.ts';
import { nextNameInSeries, splitPositionPair, toPoint } from '../../../console/pages/devices/device-form.ts';

test('an empty, half or out-of-range position is no position, and never 0, 0', () => {
  for (const [lat, lon] of [
    ['', ''],
    [' ', '13'],
    ['91', '13'],
    ['0x10', '13'],
    ['3 W', '13'],
    ['37', '-3 W'],
  ] as const)
    assert.equal(toPoint({ lat, lon }), null);
  assert.deepEqual(toPoint({ lat: '42,793', lon: '\u221213.1' })?.coordinates, [-13.1, 42.793]);
  assert.deepEqual(toPoint({ lat: '37.2° N', lon: '3,80 W' })?.coordinates, [-3.8, 37.2]);
  assert.deepEqual(splitPositionPair('42.793, 13.093'), { lat: '42.793', lon: '13.093' });
});

test('the next name counts up', () => {
  assert.deepEqual(['Fridge 9', 'S-09', 'Cellar'].map(nextNameInSeries), ['Fridge 10', 'S-10', '']);
});

test('the suggested command passes a name as text, and has no position unless one is given', () => {
  const name = `Ana's $(echo x) "fridge"`;
  const device = {
    id: 'a',
    name,
    site: null,
    owner: null,
    tags: [],
    position: null,
    example: EXAMPLE_READINGS.temperature,
  };
  const script = `npx() { printf '%s\\n' "$@"; }\n${deviceSetupCommands('esp32', device)}`;
  assert.deepEqual(execFileSync('sh', ['-c', script], { encoding: 'utf8' }).trim().split('\n').slice(7), [
    '--name',
    name,
  ]);
});
