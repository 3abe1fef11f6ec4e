import assert from 'node:assert/strict';
import { test } from 'node:test';
import { totpCode, verifyTotpCode, otpauthUri, totpStepAt, toBase32 } from '../../../../core/access/totp.ts';

const SECRET = new TextEncoder().encode('12345678901234567890');

test('codes are those of RFC 6238, appendix B', () => {
  for (const [seconds, code] of [
    [59, '287082'],
    [1_111_111_109, '081804'],
    [1_111_111_111, '050471'],
    [1_234_567_890, '005924'],
    [2_000_000_000, '279037'],
    [20_000_000_000, '353130'],
  ] as const) {
    assert.equal(totpCode(SECRET, totpStepAt(seconds * 1000)), code);
  }
});

test('a code is good for a step before and after its own, and once', () => {
  const nowMs = 1_234_567_890_000;
  const step = totpStepAt(nowMs);
  const find = (offset: number, usedStep: number | null = null) =>
    verifyTotpCode(SECRET, totpCode(SECRET, step + offset), { nowMs, usedStep });
  assert.deepEqual(
    [-3, -2, -1, 0, 1, 2].map((offset) => find(offset)),
    [...[undefined, undefined, step - 1, step, step + 1, undefined]],
  );
  assert.equal(find(0, step), undefined);
  assert.equal(find(-1, step), undefined);
  assert.equal(find(1, step), step + 1);
});

test('authenticators read the secret', () => {
  assert.equal(toBase32(SECRET), 'GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ');
  assert.equal(toBase32(new TextEncoder().encode('foob')), 'MZXW6YQ');
  assert.equal(
    otpauthUri(SECRET, { issuer: 'Telltale', account: 'maría' }),
    'otpauth://totp/Telltale:mar%C3%ADa?secret=GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ&issuer=Telltale',
  );
});
