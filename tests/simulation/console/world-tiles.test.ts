import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readWorldLayers } from '../../../console/build/world-tiles.ts';

test('no coast or border of the world map jumps across the globe', async () => {
  const { land, coast, border } = await readWorldLayers();
  for (const line of [...land.coordinates.flat(), ...coast.coordinates, ...border.coordinates]) {
    const jump = line.find(
      ([lon = 0, lat = 0], index) => lat > -90 && Math.abs(lon - (line[index - 1]?.[0] ?? lon)) > 180,
    );
    assert.equal(jump, undefined);
  }
});
