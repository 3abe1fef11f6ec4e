import assert from 'node:assert/strict';
import { createECDH, createHash, createPublicKey, verify } from 'node:crypto';
import { test } from 'node:test';
import { p256 } from '@noble/curves/nist.js';
import { lacks, PYTHONS, startInterpreter } from '../../../support/python/interpreter.ts';

/** RFC 6979, A.2.5, with SHA-256: r and s. */
const RFC_SECRET = 'c9afa9d845ba75166b5c215767b1d6934e50c3db36e89b127b8a622b120f6721';
const RFC_SIGNATURES = {
  sample:
    'efd48b2aacb6a8fd1140dd9cd45e81d69d2c877b56aaf991c34d0ea84eaf3716' +
    'f7cb1c942d657c41d436c7a1b6e29f65f3e900dbb9aff4064dc4ab2f843acda8',
  test:
    'f1abb023518351cd71d881567b1ea663ed3efcf6c5132b354f28d3b0b7d38367' +
    '019f4113742a2b14bd25926b49c649155f267e60d3814b4c0cc84250e46f0083',
};
const ORDER = p256.Point.Fn.ORDER;
/** The last two lie on either side of where the ladder adds the order once instead of twice. */
const EDGE_SECRETS = [1n, 2n, 3n, ORDER - 2n, ORDER - 1n, 2n ** 255n, 2n ** 256n - ORDER - 1n, 2n ** 256n - ORDER];
const SECRETS = [
  ...EDGE_SECRETS.map((secret) => secret.toString(16).padStart(64, '0')),
  ...Array.from({ length: 16 }, (_, index) => createHash('sha256').update(String(index)).digest('hex')),
];

const sign = (secret: string, message: string): string =>
  `telltale.binascii.hexlify(telltale._BuiltInKey(0x${secret}).sign(b"${message}")).decode()`;

for (const python of PYTHONS) {
  const skip = lacks(python);

  test(`${python}: the built-in signer gives the signatures of RFC 6979`, { skip }, async () => {
    await using device = startInterpreter(python, '.');
    for (const [message, signature] of Object.entries(RFC_SIGNATURES)) {
      assert.equal(await device.evaluate(sign(RFC_SECRET, message)), signature);
    }
  });

  test(`${python}: OpenSSL has the same public keys, and accepts the signatures`, { skip }, async () => {
    await using device = startInterpreter(python, '.');
    for (const [index, secret] of SECRETS.entries()) {
      const pair = createECDH('prime256v1');
      pair.setPrivateKey(secret, 'hex');
      const point = pair.getPublicKey();
      const [x, y] = [point.subarray(1, 33), point.subarray(33)].map((half) => half.toString('base64url'));
      const own = `[telltale._base64url(telltale._bytes_of(n)) for n in telltale._BuiltInKey(0x${secret}).public_point()]`;
      assert.deepEqual(await device.evaluate(own), [x, y]);
      const message = 'm'.repeat(index * 9);
      const signature = Buffer.from(String(await device.evaluate(sign(secret, message))), 'hex');
      const key = createPublicKey({ format: 'jwk', key: { kty: 'EC', crv: 'P-256', x: x ?? '', y: y ?? '' } });
      assert.ok(verify('sha256', Buffer.from(message), { key, dsaEncoding: 'ieee-p1363' }, signature), secret);
    }
  });
}

test('the built-in signer takes the same steps for every scalar', async () => {
  await using device = startInterpreter('CPython', '.');
  await device.run(`
add_points = telltale._add_points
def count_steps(scalar):
    steps = []
    telltale._add_points = lambda *points: steps.append(1) or add_points(*points)
    telltale._multiply_base(scalar)
    return len(steps)`);
  const counts = await device.evaluate(`list({count_steps(n) for n in [${EDGE_SECRETS.join()}]})`);
  assert.deepEqual(counts, [513]);
});
