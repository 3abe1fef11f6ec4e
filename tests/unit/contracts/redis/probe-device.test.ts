import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deviceIdSchema } from '../../../../contracts/protocol/enrolment.ts';
import { deviceIdInputSchema } from '../../../../contracts/operations/fields.ts';
import { PROBE_DEVICE_ID } from '../../../../contracts/redis/probe-device.ts';

test('no device enrols under the name of the platform', () => {
  assert.equal(deviceIdSchema.safeParse(PROBE_DEVICE_ID).success, false);
  assert.equal(deviceIdSchema.safeParse(`${PROBE_DEVICE_ID}2`).success, true);
});

test('an operator is told whether an id is that of the platform or none at all', () => {
  assert.throws(() => deviceIdInputSchema.parse(PROBE_DEVICE_ID), /is reserved for the platform/);
  assert.throws(() => deviceIdInputSchema.parse('gauge 1'), /is not a device id/);
});
