import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { createApiKey } from '../../../core/identity/api-key.ts';
import { parsePublicKey } from '../../../platform/crypto/p256-key.ts';
import type { DeviceRegistration } from '../../../control/fleet/devices/register-devices.ts';
import { openIngestPlatform } from '../../support/ingest-platform.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { envelopeVector } from '../../../testbed/protocol/vectors.ts';

const SCRIPT = 'examples/worked-example.sh';
const DEVICE = 'urn:dev:mac:0024befffe804ff1';

/** The device of the vectors, as an operator would register it. */
function vectorDevice(apiKey: { readonly id: string; readonly text: string }): DeviceRegistration {
  const key = parsePublicKey(Buffer.from(envelopeVector.publicKeySpkiBase64, 'base64'));
  assert.ok(key.ok);
  return deviceRegistration(DEVICE, {
    keys: [{ id: '1', publicKey: key.value.bytes, thumbprint: key.value.thumbprint }],
    apiKeys: [{ id: apiKey.id, hash: createHash('sha256').update(apiKey.text).digest() }],
  });
}

test('the worked example prints the output in its comments, including the responses of ingest', async () => {
  await using platform = await openIngestPlatform();
  const apiKey = createApiKey(randomBytes);
  await platform.registry.register({ registration: () => vectorDevice(apiKey) });
  const script = readFileSync(SCRIPT, 'utf8');
  assert.ok([...script.matchAll(/(?:^#> .*\n)+/gm)].length >= 15, 'the script has lost some of its expected output');
  // Rejects unless the exit code is 0.
  const { stdout, stderr } = await promisify(execFile)(SCRIPT, {
    env: { ...process.env, INGEST_URL: `http://127.0.0.1:${platform.port}`, API_KEY: apiKey.text },
  });
  assert.equal(stderr, '');
  assert.equal(stdout, [...script.matchAll(/^#> (.*\n)/gm)].map(([, line]) => line).join(''));
});
