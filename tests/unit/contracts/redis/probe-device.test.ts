import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deviceIdSchema } from '../../../../contracts/protocol/enrolment.ts';
import { deviceSchema } from '../../../../contracts/operations/members.ts';
import { PROVER } from '../../../../contracts/redis/probe-device.ts';

test('no device enrols under the name of the platform', () => {
  assert.equal(deviceIdSchema.safeParse(PROVER).success, false);
  assert.equal(deviceIdSchema.safeParse(`${PROVER}2`).success, true);
});

test('an operator is told whether an id is that of the platform or none at all', () => {
  assert.throws(() => deviceSchema.parse(PROVER), /is the platform itself/);
  assert.throws(() => deviceSchema.parse('gauge 1'), /is not a device id/);
});
