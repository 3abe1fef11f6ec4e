import assert from 'node:assert/strict';
import { test } from 'node:test';
import { REGISTRY_REQUEST_MEDIA_TYPE } from '../../../contracts/protocol/enrolment.ts';
import { JWS_MEDIA_TYPE } from '../../../contracts/protocol/jws-envelope.ts';
import { probeStatusPath } from '../../../contracts/redis/probe-device.ts';
import { REGISTRY_REQUEST_FIELD } from '../../../contracts/redis/registry-request.ts';
import { SECURITY_EVENT_FIELD } from '../../../contracts/redis/security-event.ts';
import { SOURCE_BLOCK_CHANGE_FIELD } from '../../../contracts/redis/source-block.ts';
import { TRIGGER_FIELD } from '../../../contracts/redis/trigger.ts';

test('media types stay those that devices in the field send', () => {
  assert.equal(JWS_MEDIA_TYPE, 'application/jose');
  assert.equal(REGISTRY_REQUEST_MEDIA_TYPE, 'application/json');
});

test('services of two versions find the entries and proofs of each other under the same names', () => {
  assert.equal(REGISTRY_REQUEST_FIELD, 'request');
  assert.equal(SECURITY_EVENT_FIELD, 'event');
  assert.equal(SOURCE_BLOCK_CHANGE_FIELD, 'block');
  assert.equal(TRIGGER_FIELD, 'trigger');
  assert.equal(probeStatusPath('7'), '/v1/proofs/7');
});
