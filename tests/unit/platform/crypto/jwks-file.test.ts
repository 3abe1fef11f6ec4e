import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { readJwksFile } from '../../../../platform/crypto/jwks-file.ts';

const folder = mkdtempSync(join(tmpdir(), 'telltale-jwks-'));
after(() => rmSync(folder, { recursive: true }));

const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
const ours = { ...publicKey.export({ format: 'jwk' }), kid: 'a1', use: 'sig', alg: 'ES256' };
const rsa = { kty: 'RSA', kid: 'r1', use: 'sig', alg: 'RS256', n: 'AQAB', e: 'AQAB' };

function read(keys: readonly object[], start = ''): readonly (string | undefined)[] {
  const path = join(folder, 'jwks.json');
  writeFileSync(path, `${start}${JSON.stringify({ keys })}`);
  return readJwksFile(path).keys.map(({ kid }) => kid);
}

test('of the key set of an identity provider those keys are read that sign by ES256', () => {
  const { kid: _kid, ...nameless } = ours;
  const others = [rsa, { ...ours, kid: 'e1', use: 'enc' }, { ...ours, kid: 'x1', crv: 'P-384' }, nameless];
  assert.deepEqual(read([...others, ours], '\ufeff'), ['a1']);
  assert.throws(() => read(others), /none of its 4 keys is one for ES256 with a kid/);
  assert.throws(() => read([]), /"keys" is empty/);
});

test('private keys, two keys of one kid and a point that is none are refused', () => {
  assert.throws(
    () => read([ours, { ...privateKey.export({ format: 'jwk' }), kid: 'p' }]),
    /a private key, which must not be shared/,
  );
  assert.throws(() => read([ours, ours]), /two keys have the same kid/);
  assert.throws(() => read([{ ...ours, x: ours.y }]), /the key "a1" is not a point on P-256/);
});
