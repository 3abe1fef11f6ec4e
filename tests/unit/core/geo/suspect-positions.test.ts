import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPositionCheck } from '../../../../core/geo/suspect-positions.ts';

const BUDAPEST = [
  { lat: 47.49, lon: 19.04 },
  { lat: 47.51, lon: 19.08 },
  { lat: 47.3, lon: 19.2 },
];
const swapped = BUDAPEST.map(({ lat, lon }) => ({ lat: lon, lon: lat }));

test('an outlier in a file is named with its likely cause', () => {
  const file = [...BUDAPEST, { lat: 19.06, lon: 47.5 }, { lat: 0, lon: 0 }, { lat: 60, lon: 25 }];
  const causes = file.map(createPositionCheck(file, [])).map((warning) => warning?.split(': ')[1]);
  assert.deepEqual(causes, [
    ...[undefined, undefined, undefined, 'are lat and lon swapped?'],
    ...['leave lat and lon empty if the position is unknown', 'check its position'],
  ]);
});

test('registered devices reveal a file that is swapped throughout, but a new site is not suspect', () => {
  for (const warning of swapped.map(createPositionCheck(swapped, BUDAPEST))) assert.match(warning ?? '', /swapped/);
  assert.deepEqual(BUDAPEST.map(createPositionCheck(BUDAPEST, [{ lat: 19.4, lon: -99.1 }])).filter(Boolean), []);
});
