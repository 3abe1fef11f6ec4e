import assert from 'node:assert/strict';
import type { RouteCases } from './route-cases.ts';

const body = { metric: 'x', from: '2025-01-10T10:00:00Z', to: '2025-01-10T10:00:30Z', reason: 'Test' };

const posting = (suffix: string, status: 200 | 201): RouteCases => ({
  needs: 'admin',
  right: {
    path: `/v1/devices/north-1${suffix}`,
    body,
    status,
    check: ({ to }: { to: string }) => assert.equal(to, '2025-01-10T10:01:00.000Z'),
  },
  elsewhere: {
    theirs: { path: `/v1/devices/south-1${suffix}`, body },
    missing: { path: `/v1/devices/no-such${suffix}`, body },
  },
  bad: { path: `/v1/devices/north-1${suffix}`, body: { ...body, from: 'yesterday' }, pointer: '/from' },
});

export const VOID_CASES: Readonly<Record<string, RouteCases>> = {
  'POST /v1/devices/{id}/voids/checks': posting('/voids/checks', 200),
  'POST /v1/devices/{id}/voids': posting('/voids', 201),
  'GET /v1/devices/{id}/voids': {
    needs: 'viewer',
    right: { path: '/v1/devices/north-1/voids', check: ({ items }: { items: [] }) => assert.equal(items.length, 1) },
    elsewhere: { theirs: { path: '/v1/devices/south-1/voids' }, missing: { path: '/v1/devices/no-such/voids' } },
    bad: { path: '/v1/devices/no%20id/voids', pointer: '/id' },
  },
  'DELETE /v1/devices/{id}/voids/{void}': {
    needs: 'admin',
    right: { path: '/v1/devices/north-1/voids/1', check: ({ id }: { id: number }) => assert.equal(id, 1) },
    elsewhere: { theirs: { path: '/v1/devices/south-1/voids/1' }, missing: { path: '/v1/devices/no-such/voids/1' } },
    bad: { path: '/v1/devices/north-1/voids/first', pointer: '/void' },
  },
};
