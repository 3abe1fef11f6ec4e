import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import type { RouteCases } from './route-cases.ts';

const PATH = '/v1/gateways/town-hall';
const BAD_ID = { path: '/v1/gateways/Town', pointer: '/id' };
const SECRET = `tgs_${randomBytes(32).toString('base64url')}`;

/** In this order: each uses what the one before has made. See gateways.test.ts for a gateway's own requests. */
export const GATEWAY_CASES: Readonly<Record<string, RouteCases>> = {
  'POST /v1/gateways': {
    needs: 'operator',
    isGlobal: true,
    right: { path: '/v1/gateways', body: { id: 'town-hall' }, status: 201 },
    bad: { path: '/v1/gateways', body: { id: 'Town hall' }, pointer: '/id' },
  },
  'GET /v1/gateways': {
    needs: 'viewer',
    isGlobal: true,
    right: {
      path: '/v1/gateways',
      check: ({ items }: { items: { state: string }[] }) => assert.equal(items[0]?.state, 'pending'),
    },
  },
  'GET /v1/gateways/{id}': { needs: 'operator', isGlobal: true, right: { path: PATH }, bad: BAD_ID },
  'POST /v1/gateways/{id}/adoptions': {
    needs: 'operator',
    isGlobal: true,
    right: { path: `${PATH}/adoptions`, body: { sensor: 'never-heard' }, status: 404 },
    bad: {
      path: `${PATH}/adoptions`,
      body: { sensor: 'a', fields: { t: ['temperature', 'C'] } },
      pointer: '/fields/t',
    },
  },
  'GET /v1/new-sensors': {
    needs: 'operator',
    isGlobal: true,
    right: { path: '/v1/new-sensors' },
    bad: { path: '/v1/new-sensors?gateway=Town', pointer: '/gateway' },
  },
  'POST /v1/gateways/{id}/ignored-sensors': {
    needs: 'operator',
    isGlobal: true,
    right: { path: `${PATH}/ignored-sensors`, body: { sensors: ['never-heard'], ignored: false } },
    bad: { path: `${PATH}/ignored-sensors`, body: { sensors: ['never-heard'] }, pointer: '/sensors' },
  },
  'PUT /v1/gateways/{id}/trust': {
    needs: 'admin',
    isGlobal: true,
    right: { path: `${PATH}/trust`, body: { accept_unauthenticated_inputs: true } },
    bad: { path: `${PATH}/trust`, body: {}, pointer: '/accept_unauthenticated_inputs' },
  },
  'DELETE /v1/gateways/{id}/trust': {
    needs: 'admin',
    isGlobal: true,
    right: { path: `${PATH}/trust` },
    bad: { ...BAD_ID, path: `${BAD_ID.path}/trust` },
  },
  'DELETE /v1/gateways/{id}': { needs: 'operator', isGlobal: true, right: { path: PATH }, bad: BAD_ID },
  'POST /v1/gateway/enrol': {
    needs: 'nobody',
    right: { path: '/v1/gateway/enrol', body: { token: 'unknown', secret: SECRET }, status: 401 },
    bad: { path: '/v1/gateway/enrol', body: { token: 'unknown', secret: 'short' }, pointer: '/secret' },
  },
  'POST /v1/gateway/sync': {
    needs: 'gateway',
    right: {
      path: '/v1/gateway/sync',
      body: {
        revision: null,
        status: {
          version: '1',
          inputs: [],
          ingest_error: null,
          notes: [],
          queue: {
            readings: 0,
            bytes: 0,
            max_bytes: 1,
            backlog_hours: 0,
            capacity_hours: null,
            dropped: 0,
            last_dropped_at: null,
          },
        },
      },
    },
    bad: { path: '/v1/gateway/sync', body: { revision: null }, pointer: '/status' },
  },
  'POST /v1/gateway/keys': {
    needs: 'gateway',
    right: {
      path: '/v1/gateway/keys',
      body: { keys: [{ device: 'north-1', key_id: 'a', public_key: '', api_key: '' }] },
      check: ({ rejected }: { rejected: { code: string }[] }) => assert.equal(rejected[0]?.code, 'not-found'),
    },
    bad: { path: '/v1/gateway/keys', body: { keys: [] }, pointer: '/keys' },
  },
};
