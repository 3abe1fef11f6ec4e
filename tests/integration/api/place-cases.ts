import assert from 'node:assert/strict';
import type { PlanBasis } from '../../../contracts/api/coverage.ts';
import type { RouteCases } from './route-cases.ts';

const SCHOOL = { name: 'Escuela Juárez', lat: 16.3, lon: -98.05 };

/** In this order: each uses what the one before has made. */
export const PLACE_CASES: Readonly<Record<string, RouteCases>> = {
  'POST /v1/named-places': {
    needs: 'operator',
    isGlobal: true,
    right: {
      path: '/v1/named-places',
      body: SCHOOL,
      status: 201,
      check: ({ id }: { id: string }) => assert.equal(id, 'escuela-juarez'),
    },
    bad: { path: '/v1/named-places', body: { ...SCHOOL, lat: -98.05 }, pointer: '/lat' },
  },
  'PUT /v1/named-places/{id}': {
    needs: 'operator',
    isGlobal: true,
    right: {
      path: '/v1/named-places/escuela-juarez',
      body: { ...SCHOOL, name: 'Primaria' },
      check: ({ id, name }: { id: string; name: string }) =>
        assert.deepEqual([id, name], ['escuela-juarez', 'Primaria']),
    },
    bad: { path: '/v1/named-places/escuela-juarez', body: { ...SCHOOL, name: 'two\nlines' }, pointer: '/name' },
  },
  'GET /v1/towns': {
    needs: 'viewer',
    right: {
      path: '/v1/towns?q=cdmx&language=es',
      check: ({ items }: { items: { name: string }[] }) => assert.equal(items[0]?.name, 'Ciudad de México'),
    },
    bad: { path: `/v1/towns?q=${'a'.repeat(101)}`, pointer: '/q' },
  },
  'GET /v1/nearby-towns': {
    needs: 'viewer',
    right: {
      path: '/v1/nearby-towns?lat=37.88&lon=-122.18',
      check: ({ items }: { items: { name: string }[] }) => assert.ok(items.some(({ name }) => name === 'Oakland')),
    },
    bad: { path: '/v1/nearby-towns?lat=98&lon=-122', pointer: '/lat' },
  },
  'GET /v1/plan': {
    needs: 'viewer',
    right: {
      path: '/v1/plan',
      check: ({ rule, stations }: PlanBasis) => {
        assert.deepEqual([rule.k, rule.adaptive], [3, true], 'the shipped rule');
        assert.ok(stations.length > 0, 'devices that have sent nothing count');
      },
    },
  },
  'GET /v1/named-places': {
    needs: 'viewer',
    // The school is outside the caller's zone.
    right: { path: '/v1/named-places', check: (body) => assert.deepEqual(body, { items: [], next: null }) },
  },
  'POST /v1/named-places/{id}/past-earthquakes': {
    needs: 'operator',
    isGlobal: true,
    right: { path: '/v1/named-places/escuela-juarez/past-earthquakes', status: 202 },
    bad: { path: '/v1/named-places/Escuela/past-earthquakes', pointer: '/id' },
  },
  'DELETE /v1/named-places/{id}': {
    needs: 'operator',
    isGlobal: true,
    right: { path: '/v1/named-places/escuela-juarez' },
    bad: { path: '/v1/named-places/Escuela', pointer: '/id' },
  },
};
