import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createApiKey, parseApiKey } from '../../../../core/identity/api-key.ts';
import { createEnrolmentToken, parseEnrolmentToken } from '../../../../core/identity/enrolment-token.ts';
import {
  parseDeviceId,
  parseDeviceKeyId,
  parseKeyThumbprint,
  parseQualifiedKeyId,
} from '../../../../core/identity/ids.ts';
import { isKeyActiveOrPending } from '../../../../core/identity/key-validity.ts';

test('names are of their characters and lengths, from the first to the last', () => {
  for (const [parse, names, others] of [
    [parseDeviceId, ['a', '7:b._-', 'a'.repeat(128)], ['', '-a', ':a', 'a b', 'a/b', ' a', 'a ', 'a'.repeat(129)]],
    [parseDeviceKeyId, ['-', '_a7', 'a'.repeat(32)], ['', 'a:b', ' a', 'a ', 'a'.repeat(33)]],
    [parseKeyThumbprint, ['-'.repeat(43)], ['a'.repeat(42), 'a'.repeat(44), '='.repeat(43)]],
    [
      parseEnrolmentToken,
      [`te_${'-'.repeat(43)}`],
      [`te_${'a'.repeat(42)}`, `te_${'a'.repeat(44)}`, `xte_${'a'.repeat(43)}`],
    ],
  ] as const) {
    for (const name of names) assert.equal(parse(name), name);
    for (const other of others) assert.equal(parse(other), undefined, other);
  }
});

test('the name of a signing key is split at its only slash', () => {
  assert.deepEqual(parseQualifiedKeyId('dev:1/k1'), { deviceId: 'dev:1', keyId: 'k1' });
  for (const text of ['dev-1', '/k1', 'dev-1/', 'dev-1/k1/x', ''])
    assert.equal(parseQualifiedKeyId(text), undefined, text);
});

test('a key has a future until its last millisecond, and none from the one in which it was revoked', () => {
  const key = { not_before_ms: 5000, not_after_ms: 1000, revoked_at_ms: null };
  assert.deepEqual([isKeyActiveOrPending(key, 1000), isKeyActiveOrPending(key, 1001)], [true, false]);
  const revoked = { ...key, not_after_ms: null, revoked_at_ms: 1000 };
  assert.deepEqual([isKeyActiveOrPending(revoked, 999), isKeyActiveOrPending(revoked, 1000)], [true, false]);
  assert.equal(isKeyActiveOrPending({ ...revoked, revoked_at_ms: null }, 1e15), true);
});

/** Bytes from 246 on, around from 255 to 0. */
const counting = (length: number) => Uint8Array.from({ length }, (_, index) => 246 + index);

test('a key of known bytes has a known text: bytes above 247 are passed over, and the end is the CRC-32', () => {
  const text = 'tt_yz01yz01yz01_yz0123456789ABCDEFGHIJyz01234548Bcjk';
  assert.deepEqual(createApiKey(counting), { id: text.slice(3, 15), text });
  assert.equal(parseApiKey(text)?.id, text.slice(3, 15));
  for (const other of [`x${text}`, `${text}x`, text.slice(1)]) assert.equal(parseApiKey(other), undefined);
});

test('a token of known bytes has a known text', () => {
  assert.equal(
    createEnrolmentToken((length) => new Uint8Array(length).fill(255)),
    `te_${'_'.repeat(42)}8`,
  );
});
