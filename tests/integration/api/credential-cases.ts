import assert from 'node:assert/strict';
import { newDeviceKey } from '../../../testbed/registry/registrations.ts';
import type { RouteCases } from './route-cases.ts';

/** Of one device, below `/v1/devices/{id}`. */
function ofDevice(suffix: string, right: Omit<RouteCases['right'], 'path'>, bad: object, pointer: string): RouteCases {
  const at = (device: string, body = right.body) => ({
    path: `/v1/devices/${device}${suffix}`,
    ...(body !== undefined && { body }),
  });
  return {
    needs: 'operator',
    right: { ...right, ...at('north-1') },
    elsewhere: { theirs: at('south-1'), missing: at('no-such') },
    bad: { ...at('north-1', bad), pointer },
  };
}

const calibration = {
  metric: 'probe',
  offset: 0.5,
  certificate: 'C-1',
  calibrated_on: '2025-01-10',
  due_on: '2099-01-10',
};
const key = { key_id: 'spare', public_key: Buffer.from(newDeviceKey('spare').publicKey).toString('base64url') };

export const CREDENTIAL_CASES: Readonly<Record<string, RouteCases>> = {
  'POST /v1/devices/{id}/keys': ofDevice(
    '/keys',
    { body: key, status: 201, check: (body) => assert.deepEqual(body, { device: 'north-1', key_id: 'spare' }) },
    { ...key, overlap_s: -1 },
    '/overlap_s',
  ),
  'DELETE /v1/devices/{id}/keys/{key}': {
    needs: 'operator',
    right: { path: '/v1/devices/north-1/keys/spare', status: 204 },
    elsewhere: { theirs: { path: '/v1/devices/south-1/keys/1' }, missing: { path: '/v1/devices/no-such/keys/1' } },
    bad: { path: `/v1/devices/north-1/keys/${'x'.repeat(65)}`, pointer: '/key' },
  },
  'POST /v1/devices/{id}/api-keys': ofDevice(
    '/api-keys',
    {
      body: { overlap_s: 60 },
      status: 201,
      check: ({ api_key: text }: { api_key: string }) => assert.match(text, /^tt_/),
    },
    { overlap_s: 'long' },
    '/overlap_s',
  ),
  'DELETE /v1/api-keys/{id}': {
    needs: 'operator',
    right: { path: '/v1/api-keys/{north-api-key}', status: 204 },
    elsewhere: { theirs: { path: '/v1/api-keys/{south-api-key}' }, missing: { path: '/v1/api-keys/000000000000' } },
    bad: { path: `/v1/api-keys/${'x'.repeat(65)}`, pointer: '/id' },
  },
  'POST /v1/enrolment-tokens': {
    needs: 'operator',
    right: {
      path: '/v1/enrolment-tokens',
      body: { device: 'north-9', position: { type: 'Point', coordinates: [-99.1, 19.4] } },
      status: 201,
      check: ({ token }: { token: string }) => assert.match(token, /^te_/),
    },
    bad: { path: '/v1/enrolment-tokens', body: { ttl_s: 0 }, pointer: '/ttl_s' },
  },
  'PUT /v1/devices/{id}/metrics/{metric}/unit': ofDevice(
    '/metrics/x/unit',
    { body: { unit: 'Cel' }, check: ({ unit }: { unit: string }) => assert.equal(unit, 'Cel') },
    { unit: 'Celsius' },
    '/unit',
  ),
  'PATCH /v1/devices/{id}/metrics/{metric}': ofDevice(
    '/metrics/x',
    { body: { label: 'Shelf' }, check: ({ label }: { label: string }) => assert.equal(label, 'Shelf') },
    { label: 'two\nlines' },
    '/label',
  ),
  'POST /v1/device-actions': {
    needs: 'operator',
    right: {
      path: '/v1/device-actions',
      body: { action: 'update', devices: ['north-1'], add_tags: ['checked'] },
    },
    elsewhere: {
      theirs: { path: '/v1/device-actions', body: { action: 'disable', devices: ['south-1'] } },
      missing: { path: '/v1/device-actions', body: { action: 'disable', devices: ['no-such'] } },
    },
    bad: { path: '/v1/device-actions', body: { action: 'disable', devices: [] }, pointer: '/devices' },
  },
  'POST /v1/devices/{id}/calibrations': ofDevice(
    '/calibrations',
    { body: calibration, status: 201, check: ({ offset }: { offset: number }) => assert.equal(offset, 0.5) },
    { ...calibration, due_on: '2025-01-09' },
    '/due_on',
  ),
  'POST /v1/devices/{id}/replacements/checks': ofDevice(
    '/replacements/checks',
    { body: {}, status: 200, check: ({ can_enrol: canEnrol }: { can_enrol: boolean }) => assert.ok(canEnrol) },
    { sensor: '' },
    '/sensor',
  ),
  // What ends it comes last.
  'POST /v1/devices/{id}/replacements': ofDevice(
    '/replacements',
    { body: {}, status: 201, check: ({ token }: { token: string }) => assert.match(token, /^te_/) },
    { ttl_s: 0 },
    '/ttl_s',
  ),
  // The device has the calibration of an earlier case.
  'POST /v1/devices/{id}/erasure': {
    ...ofDevice(
      '/erasure',
      {
        body: { reason: 'A test' },
        status: 409,
        check: ({ code }: { code: string }) => assert.equal(code, 'device-has-records'),
      },
      { reason: ' ' },
      '/reason',
    ),
    needs: 'admin',
  },
  'DELETE /v1/devices/{id}': {
    needs: 'operator',
    right: {
      path: '/v1/devices/north-1',
      check: ({ retired_at: at }: { retired_at: string }) => assert.ok(at),
    },
    elsewhere: { theirs: { path: '/v1/devices/south-1' }, missing: { path: '/v1/devices/no-such' } },
    bad: { path: '/v1/devices/no%20id', pointer: '/id' },
  },
};
