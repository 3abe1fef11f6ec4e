import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PROBLEM_CODES, createProblemDetails } from '../../../contracts/protocol/problem.ts';

test('each code has the status that devices know it by, in the order in which problems are looked for', () => {
  assert.deepEqual(
    PROBLEM_CODES.map((code) => `${createProblemDetails(code).status} ${code}`),
    [
      '400 malformed-request',
      '404 not-found',
      '405 method-not-allowed',
      '408 request-timeout',
      '431 headers-too-large',
      '413 payload-too-large',
      '415 unsupported-media-type',
      '401 unauthorized',
      '401 enrolment-token-invalid',
      '403 blocked',
      '403 device-disabled',
      '403 key-not-yet-valid',
      '403 key-expired',
      '403 key-revoked',
      '403 timestamp-skew',
      '429 quota-exceeded',
      '401 signature-invalid',
      '400 malformed-body',
      '422 schema-invalid',
      '422 key-invalid',
      '409 device-exists',
      '409 key-exists',
      '409 too-many-keys',
      '409 replay-detected',
      '409 nonce-too-old',
      '503 temporary-reduced-capacity',
    ],
  );
});

test('a problem has a title, and the type that is registered for it or one of our own', () => {
  for (const code of PROBLEM_CODES) assert.match(createProblemDetails(code).title, /^[A-Z][a-z ]+/);
  const registered = 'https://iana.org/assignments/http-problem-types#';
  assert.equal(createProblemDetails('blocked').type, 'urn:telltale:problem:blocked');
  for (const code of ['quota-exceeded', 'temporary-reduced-capacity'] as const) {
    assert.equal(createProblemDetails(code).type, `${registered}${code}`);
  }
});
