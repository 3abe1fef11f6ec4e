import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseHttpEnvelope, parseSignedRequest, signatureBase } from '../../../contracts/protocol/http-signature.ts';
import { envelopeVector } from '../../../testbed/protocol/vectors.ts';

const { http } = envelopeVector;
const REQUEST = {
  signatureInput: http.signatureInput,
  signature: http.signature,
  contentDigest: http.contentDigest,
  contentType: http.contentType,
};
const KEY = { deviceId: 'urn:dev:mac:0024befffe804ff1', keyId: '1' };
const CREATED_S = 1734567891;

/** What is known of a request that is refused, with a change of its Signature-Input. */
function originAfter(change: (text: string) => string): unknown {
  const parsed = parseSignedRequest({ ...REQUEST, signatureInput: change(REQUEST.signatureInput) }, '/v1/telemetry');
  assert.ok(!parsed.ok);
  assert.equal(parsed.error.code, 'signature-invalid');
  return parsed.error.origin;
}

test('a signed request has the bytes that were signed, for its own path', () => {
  const parsed = parseSignedRequest(REQUEST, '/v1/keys');
  assert.ok(parsed.ok);
  const { signed, signature, ...claim } = parsed.value;
  assert.equal(Buffer.from(signed).toString(), http.signatureBase.replace('/v1/telemetry', '/v1/keys'));
  assert.equal(signature.length, 64);
  assert.deepEqual(claim.keyName, KEY);
  assert.equal(signatureBase('a', 'b', 'c', '/d').split('\n')[1], '"@path": /d');
});

test('an envelope of HTTP has its content beside the claim', () => {
  const content = Buffer.from(http.body);
  const parsed = parseHttpEnvelope(REQUEST, 'application/senml+json', content);
  assert.ok(parsed.ok);
  assert.equal(parsed.value.content, content);
  assert.equal(parsed.value.mediaType, 'application/senml+json');
  assert.equal(Buffer.from(parsed.value.signed).toString(), http.signatureBase);
  assert.equal(parseHttpEnvelope({ ...REQUEST, signature: '' }, 'application/senml+json', content).ok, false);
});

test('of a claim that breaks a rule, key and times are known as far as they are said once', () => {
  const known = { keyName: KEY, createdS: CREATED_S, expiresS: undefined };
  assert.deepEqual(
    originAfter((text) => `${text};extra`),
    known,
  );
  assert.deepEqual(
    originAfter((text) => `${text};extra;expires=1734567999`),
    { ...known, expiresS: 1734567999 },
  );
  assert.deepEqual(
    originAfter((text) => `${text};created=7`),
    { ...known, createdS: undefined },
  );
  assert.deepEqual(
    originAfter((text) => text.replace(/keyid="[^"]*"/, 'keyid=7')),
    { ...known, keyName: undefined },
  );
  const nothing = { keyName: undefined, createdS: undefined, expiresS: undefined };
  assert.deepEqual(
    originAfter((text) => `${text}, ${text.replace('sig1', 'sig2')}`),
    nothing,
    'two signatures, and nobody knows which one counts',
  );
  assert.deepEqual(
    originAfter((text) => `${text};created=7;expires=1, ${text.replace('sig1', 'sig2')}`),
    nothing,
  );
  assert.deepEqual(
    originAfter(() => '('),
    nothing,
  );
});

test('the signature of a proxy does not hide whose request was refused', () => {
  assert.deepEqual(
    originAfter((text) => `proxy=("@method");created=1;tag="proxy", ${text};extra`),
    { keyName: KEY, createdS: CREATED_S, expiresS: undefined },
  );
});
