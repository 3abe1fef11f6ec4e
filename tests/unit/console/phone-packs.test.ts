import assert from 'node:assert/strict';
import { test } from 'node:test';
import { generatePhoneKeyPair, signSamples } from '../../../console/live/phone-packs.ts';
import { parseJwsEnvelope } from '../../../contracts/protocol/jws-envelope.ts';
import { parsePack } from '../../../testbed/readings/parse-pack.ts';
import { parseDeviceId } from '../../../core/identity/ids.ts';

const AT_MS = 1_795_252_273_499;

test('what a phone signs in a browser is an envelope of the device protocol, with what was measured', async () => {
  const { signer, publicKey } = await generatePhoneKeyPair();
  const samples = [0, 32].map((after) => ({ atMs: AT_MS - 100 + after, values: [0.12345, -1, 9.81] as const }));
  const nonce = 1_795_252_273 * 2 ** 20 + 1;
  const envelope = await signSamples(samples, { device: 'phone-1', signer, nonce, atMs: AT_MS });
  const claim = parseJwsEnvelope(Buffer.from(envelope));
  assert.ok(claim.ok, JSON.stringify(claim));
  const { keyName, createdS, signed, signature, content } = claim.value;
  assert.deepEqual([String(keyName.deviceId), createdS, Number(claim.value.nonce)], ['phone-1', 1_795_252_273, nonce]);

  const point = await crypto.subtle.importKey(
    'raw',
    Buffer.from(publicKey, 'base64url'),
    { name: 'ECDSA', namedCurve: 'P-256' },
    false,
    ['verify'],
  );
  const isSigned = await crypto.subtle.verify(
    { name: 'ECDSA', hash: 'SHA-256' },
    point,
    Uint8Array.from(signature),
    Uint8Array.from(signed),
  );
  assert.ok(isSigned);

  const deviceId = parseDeviceId('phone-1')!;
  const context = { deviceId, createdUs: createdS * 1e6, maxAgeUs: 60e6, maxAheadUs: 30e6 };
  const pack = parsePack(JSON.parse(Buffer.from(content).toString()), context);
  assert.ok(pack.ok, JSON.stringify(pack));
  assert.deepEqual(
    pack.value.map(({ metric, unit, value }) => [metric, unit, value]),
    [
      ['acc_x', 'm/s2', 0.1235],
      ['acc_y', 'm/s2', -1],
      ['acc_z', 'm/s2', 9.81],
    ].flatMap((reading) => [reading, reading]),
  );
});
