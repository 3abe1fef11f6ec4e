import assert from 'node:assert/strict';
import type { RouteCases } from './route-cases.ts';

type Right = Pick<RouteCases['right'], 'body' | 'status' | 'check'>;

/** Of one alert, below `/v1/alerts/{id}`. */
function ofAlert(suffix: string, needs: 'viewer' | 'operator', right: Right, bad?: object): RouteCases {
  const at = (alert: string, body = right.body) => ({
    path: `/v1/alerts/${alert}${suffix}`,
    ...(body !== undefined && { body }),
  });
  const pointer = `/${Object.keys(bad ?? {})[0] ?? 'id'}`;
  return {
    needs,
    right: { ...right, ...at('{north-alert}') },
    elsewhere: { theirs: at('{south-alert}'), missing: at('00000000-0000-8000-8000-000000000000') },
    bad: bad === undefined ? { ...at('x'.repeat(65)), pointer: '/id' } : { ...at('{north-alert}', bad), pointer },
  };
}

function ofOutage(suffix: string, needs: 'viewer' | 'operator', right: Right, bad?: object): RouteCases {
  const text = JSON.stringify(ofAlert(suffix, needs, right, bad));
  const cases = JSON.parse(text.replaceAll('/alerts/', '/outages/').replaceAll('-alert}', '-outage}')) as RouteCases;
  return { ...cases, right: { ...cases.right, ...right } };
}

interface Told {
  readonly id: string;
  readonly state: string;
  readonly acknowledged: object | null;
  readonly cause: { readonly text: string } | null;
}

export const ALERT_CASES: Readonly<Record<string, RouteCases>> = {
  'GET /v1/alerts': {
    needs: 'viewer',
    right: {
      path: '/v1/alerts',
      check: ({ items }: { items: readonly { zones: readonly { id: string }[] }[] }) =>
        assert.deepEqual(
          items.map(({ zones }) => zones.map(({ id }) => id)),
          [['north']],
        ),
    },
    bad: { path: '/v1/alerts?state=gone', pointer: '/state' },
  },
  'GET /v1/alerts/days': {
    needs: 'viewer',
    right: {
      path: '/v1/alerts/days?time_zone=America/Mexico_City',
      check: ({ items }: { items: readonly { alerts: object }[] }) =>
        assert.deepEqual(
          items.map(({ alerts }) => alerts),
          [{ Severe: 1 }],
        ),
    },
    bad: { path: '/v1/alerts/days?time_zone=Mars', pointer: '/time_zone' },
  },
  'GET /v1/alerts/timeline': {
    needs: 'viewer',
    right: {
      path: '/v1/alerts/timeline?from=2000-01-01T00:00:00Z',
      check: ({ totals }: { totals: { incidents: number } }) => assert.equal(totals.incidents, 1),
    },
    bad: { path: '/v1/alerts/timeline?from=2020-01-02T00:00:00Z&to=2020-01-01T00:00:00Z', pointer: '/from' },
  },
  'GET /v1/alerts/{id}': ofAlert('', 'viewer', {
    check: ({ state }: Told) => assert.equal(state, 'active'),
  }),
  'GET /v1/alerts/{id}/waveforms': ofAlert('/waveforms', 'viewer', {
    check: (body) => assert.deepEqual(body, { complete: false, items: [] }),
  }),
  'GET /v1/alerts/{id}/notifications': ofAlert('/notifications', 'viewer', {}),
  'GET /v1/alerts/{id}/cap': ofAlert('/cap', 'viewer', {
    check: (text: string) => assert.match(text, /<msgType>Alert<\/msgType>/),
  }),
  'POST /v1/alerts/{id}/export': ofAlert(
    '/export',
    'viewer',
    // Not an earthquake: earthquake-exports.test.ts has those.
    { body: { format: 'quakeml' }, status: 422 },
    { format: 'sac' },
  ),
  'PUT /v1/alerts/{id}/cause': ofAlert(
    '/cause',
    'operator',
    { body: { text: 'Lorry' }, check: ({ cause }: Told) => assert.equal(cause?.text, 'Lorry') },
    { text: '' },
  ),
  'PUT /v1/alerts/{id}/acknowledgement': ofAlert(
    '/acknowledgement',
    'operator',
    { body: { note: 'On my way.' }, check: ({ acknowledged }: Told) => assert.ok(acknowledged) },
    { until: '2001-01-01T00:00:00Z' },
  ),
  'DELETE /v1/alerts/{id}/acknowledgement': ofAlert('/acknowledgement', 'operator', {
    check: ({ acknowledged }: Told) => assert.equal(acknowledged, null),
  }),
  'POST /v1/alerts/{id}/comments': ofAlert(
    '/comments',
    'operator',
    { body: { text: 'Hello' }, status: 201, check: ({ text }: { text: string }) => assert.equal(text, 'Hello') },
    { text: 'two\nlines' },
  ),
  'GET /v1/outages': {
    needs: 'viewer',
    right: {
      path: '/v1/outages?ended=false',
      check: ({ items }: { items: readonly { devices: readonly { id: string }[] }[] }) =>
        assert.deepEqual(
          items.map(({ devices }) => devices.map(({ id }) => id)),
          [['north-1']],
        ),
    },
    bad: { path: '/v1/outages?after=x', pointer: '/after' },
  },
  'GET /v1/outages/{id}': ofOutage('', 'viewer', { check: ({ state }: Told) => assert.equal(state, 'active') }),
  'PUT /v1/outages/{id}/acknowledgement': ofOutage(
    '/acknowledgement',
    'operator',
    { body: { note: 'Power cut.' }, check: ({ acknowledged }: Told) => assert.ok(acknowledged) },
    { note: '' },
  ),
  'DELETE /v1/outages/{id}/acknowledgement': ofOutage('/acknowledgement', 'operator', {
    check: ({ acknowledged }: Told) => assert.equal(acknowledged, null),
  }),
  // What ends it comes last.
  'POST /v1/alerts/{id}/cancellation': ofAlert(
    '/cancellation',
    'operator',
    { body: { reason: 'A lorry.' }, check: ({ state }: Told) => assert.equal(state, 'cancelled') },
    { reason: '' },
  ),
};
