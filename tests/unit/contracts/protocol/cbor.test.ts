import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Tagged } from 'cborg';
import { parseCbor, type CborParseOptions } from '../../../../contracts/protocol/cbor.ts';

const LOOSE: CborParseOptions = { floats: true, loose: true };
const STRICT: CborParseOptions = { floats: false, loose: false };

const read = (hex: string, strictness = LOOSE): unknown => parseCbor(Buffer.from(hex, 'hex'), strictness)?.value;

test('one item is read, maps as Map', () => {
  assert.deepEqual(read('83010203'), [1, 2, 3]);
  assert.deepEqual(
    read('a201020304'),
    new Map([
      [1, 2],
      [3, 4],
    ]),
  );
  assert.deepEqual(
    read('a2206161626161f5'),
    new Map<unknown, unknown>([
      [-1, 'a'],
      ['aa', true],
    ]),
  );
  assert.deepEqual(read('80', STRICT), []);
  for (const hex of ['', '8301', '0101', 'a101']) assert.equal(read(hex), undefined, hex);
});

test('what two readers could read differently is refused', () => {
  for (const [what, hex] of [
    ['a key twice', 'a201020103'],
    ['a float as a key', 'a1f9400002'],
    ['bytes as a key', 'a1410102'],
    ['an array as a key', 'a18002'],
    ['a key of a map within an array', '81a1f9400002'],
    ['a key behind an array as a value', 'a2018102f9400002'],
    ['text that is not UTF-8', '61ff'],
    ['an integer beyond 2^53', '1b0020000000000000'],
    ['undefined', 'f7'],
    ['a tag that nobody knows', 'c101'],
  ] as const) {
    assert.equal(read(hex), undefined, what);
  }
  assert.equal(read('64efbbbf61'), '\ufeffa', 'a byte order mark is part of a text');
});

test('indefinite lengths end where an item does, and only where they are allowed', () => {
  assert.deepEqual(read('9f01ff'), [1]);
  assert.deepEqual(read('bf0102ff'), new Map([[1, 2]]));
  assert.deepEqual(read('829f01ff02'), [[1], 2]);
  assert.deepEqual(
    read('bf019f02ff0304ff'),
    new Map<unknown, unknown>([
      [1, [2]],
      [3, 4],
    ]),
  );
  assert.equal(read('bf01ff'), undefined, 'in place of a value');
  assert.equal(read('8201ff'), undefined, 'in an array of known length');
  assert.equal(read('ff'), undefined);
  assert.equal(read('9f01ff', STRICT), undefined);
});

test('floats and longer spellings are taken or refused as the reader wants it', () => {
  assert.deepEqual([read('f93e00'), read('f93e00', STRICT)], [1.5, undefined]);
  assert.deepEqual([read('1801'), read('1801', STRICT)], [1, undefined]);
});

test('a tag that is known holds one item, which is no key', () => {
  const tags = Tagged.preserve(18);
  const tagged = parseCbor(Buffer.from('a201d28103f602', 'hex'), { ...LOOSE, tags });
  assert.equal(tagged, undefined, 'null is a key of another type');
  const good = parseCbor(Buffer.from('a201d281030402', 'hex'), { ...LOOSE, tags });
  assert.deepEqual(
    good?.value,
    new Map<unknown, unknown>([
      [1, new Tagged(18, [3])],
      [4, 2],
    ]),
  );
  assert.equal(parseCbor(Buffer.from('a1d20102', 'hex'), { ...LOOSE, tags }), undefined, 'a tag as a key');
});

test('a break is no value of a key, in a map of any length', () => {
  for (const hex of ['a101ff', 'bf01ffff']) assert.equal(read(hex), undefined, hex);
});

test('a key is known for one behind arrays that end together', () => {
  assert.notEqual(read('81a2018181020202'), undefined);
  assert.equal(read('81a201818102f9400002'), undefined, 'the key 2.0');
});

test('a break does not stand for the value of a key, whether or not the map has a length', () => {
  assert.deepEqual(read('bf0102ff'), new Map([[1, 2]]));
  for (const hex of ['a101ff', 'bf01ffff', '9fbf01ffffff']) assert.equal(read(hex), undefined, hex);
});
