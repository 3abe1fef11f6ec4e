import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findImageWarnings } from '../../../../core/rollouts/image-warnings.ts';

/** The start of an ESP-IDF application: the image header, a segment header and the application description. */
function espImage(chipId: number, description = '3254cdab'): Buffer {
  const image = Buffer.alloc(288);
  image.write('e901', 'hex');
  image.writeUInt16LE(chipId, 12);
  image.write(description, 32, 'hex');
  return image;
}
const [page, elf] = [Buffer.from('\n<!DOCTYPE html><title>404</title>'), Buffer.from('\x7fELF\x02\x01')];

test('a file that its board cannot run gets a warning', () => {
  for (const [board, image, warning] of [
    ['esp32c3', espImage(9), /built for the esp32s3, not the esp32c3/],
    ['roof-esp32-c6.spi', espImage(20), /esp32c61, not the esp32c6/],
    ['esp32', espImage(99), /built for another chip/],
    ['esp32c3', espImage(5, '50000000'), /not an ESP-IDF application/],
    ['esp32c3', elf, /not an ESP-IDF application/],
    ['esp32c3', Buffer.from([0xe9]), /not an ESP-IDF application/],
    ['aarch64-linux-gnu', espImage(5), /not a Linux program/],
    ['my-board', page, /web page/],
  ] as const)
    assert.match(findImageWarnings({ board, version: '1.5.0' }, image).join(), warning, board);
});

test('a fitting file, or one for an unknown board or chip, gets none', () => {
  for (const [board, image] of [
    ['esp32c3', espImage(5)],
    ['esp32c61', espImage(20)],
    ['esp32', espImage(0)],
    ['esp32-cam', espImage(0)],
    ['esp32c9', espImage(99)],
    ['linux', elf],
    ['my-board', Buffer.from('<\x00\x01')],
  ] as const)
    assert.deepEqual(findImageWarnings({ board, version: '1.5.0' }, image), [], board);
});

function findVersionWarnings(board: string, version: string, built: string): string[] {
  const image = espImage(5);
  image.write(built, 48);
  image.write('seismic-node', 80);
  return findImageWarnings({ board, version }, image);
}

test('an ESP-IDF application that was built as another version gets a warning, whatever its board is called', () => {
  assert.match(findVersionWarnings('esp32c3', '9.9.9', '0.6.0').join(), /built as version 0\.6\.0, not 9\.9\.9/);
  assert.match(findVersionWarnings('roof', '1.5.1', '1.5.10').join(), /built as version 1\.5\.10, not 1\.5\.1/);
  assert.equal(findVersionWarnings('esp32s3', '9.9.9', '0.6.0').length, 2);
  assert.deepEqual(findVersionWarnings('esp32c3', '65535.65535.65535', '65535.65535.65535'), []);
});

test('the description that ESP-IDF writes by default is not taken for the version', () => {
  for (const built of ['1', '8fc7c286', '1234567', '8fc7c286-dirty', 'v0.5.0', '0.5.0-3-g8fc7c286', ''])
    assert.deepEqual(findVersionWarnings('esp32c3', '1.5.0', built), [], built);
});
