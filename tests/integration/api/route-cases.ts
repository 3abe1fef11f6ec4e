import assert from 'node:assert/strict';
import type { Role } from '../../../control/actor.ts';

const UNKNOWN_ID = 'ffffffff-ffff-4fff-8fff-ffffffffffff';

interface AskedFor {
  readonly path: string;
  /** A string is sent as it is. */
  readonly body?: object | string;
}

/**
 * What a route answers to whom; a route of the server without cases fails the suite. Whoever asks sees the zone `north`. Names in
 * braces, such as `{north-alert}`, stand for what the test has made: see routes.test.ts.
 */
export interface RouteCases {
  /** `nobody` has to sign in for it. */
  readonly needs: Role | 'nobody' | 'gateway';
  /** Requested by a global admin, after checking that the admin of `north` is refused. */
  readonly isGlobal?: true;
  /** Right use, and what it answers. `by` somebody who may do more than is needed. */
  readonly right: AskedFor & {
    readonly by?: Role;
    readonly status?: number;
    /** The name by which later cases refer to the id in the response. */
    readonly makes?: string;
    readonly check?: (body: never) => void;
  };
  /** The same of something in another zone, and of something that there is not: one answer for both. */
  readonly elsewhere?: { readonly theirs: AskedFor; readonly missing: AskedFor };
  /** Input that is refused with its member; left out where a route takes none. */
  readonly bad?: AskedFor & { readonly pointer: string };
}

const ids = (body: { readonly items: readonly { readonly id: string }[] }): readonly string[] =>
  body.items.map(({ id }) => id);

/** The hour around the readings that the test sends. */
const RANGE = '{range}';

/** Of one device, below `/v1/devices/{id}`. */
const ofDevice = (suffix: string, check: (body: never) => void): RouteCases => ({
  needs: 'viewer',
  right: { path: `/v1/devices/north-1${suffix}`, check },
  elsewhere: { theirs: { path: `/v1/devices/south-1${suffix}` }, missing: { path: `/v1/devices/no-such${suffix}` } },
  bad: { path: `/v1/devices/no%20id${suffix}`, pointer: '/id' },
});

const ofLimit = (path: string, metric: string): RouteCases => ({
  needs: 'operator',
  right: {
    path,
    body: { metric, device: 'north-1', above: 3 },
    check: ({ rule }: { rule: string }) => assert.equal(rule, `limit-${metric}-north-1`),
  },
  bad: { path, body: { metric, device: 'south-1', above: 3 }, pointer: '/device' },
});

const ofLimits = (suffix: string, body: object): RouteCases => {
  const of = (device: string) => ({ path: `/v1/devices/${device}/limits${suffix}`, body });
  return {
    needs: 'operator',
    right: {
      ...of('north-1'),
      check: ({ changes }: { changes: { change: string }[] }) =>
        assert.deepEqual(
          changes.map(({ change }) => change),
          ['created'],
        ),
    },
    elsewhere: { theirs: of('south-1'), missing: of('no-such') },
    bad: { ...of('north-1'), body: { ...body, range: { min: 8, max: 2 } }, pointer: '/range/min' },
  };
};

/** Around the device in the north. */
const SQUARE = {
  type: 'Polygon',
  coordinates: [
    [
      [-100.1, 18.4],
      [-98.1, 18.4],
      [-98.1, 20.4],
      [-100.1, 20.4],
      [-100.1, 18.4],
    ],
  ],
};

const SHAKING = {
  kind: 'threshold',
  id: 'shaking',
  headline: 'Shaking',
  scope: { metrics: ['x'] },
  severity: 'Severe',
  when: 'above',
  limit: 10,
  clear_limit: 5,
};

const IN_NORTH = { ...SHAKING, scope: { metrics: ['x'], zones: ['north'] } };

/** Jobs that there are have tests of their own, in tests/integration/jobs. */
const ofNoJob = (suffix: string): RouteCases => ({
  needs: 'viewer',
  right: {
    path: `/v1/jobs/${UNKNOWN_ID}${suffix}`,
    status: 404,
    check: ({ code }: { code: string }) => assert.equal(code, 'not-found'),
  },
  bad: { path: `/v1/jobs/mine${suffix}`, pointer: '/id' },
});

export const ROUTE_CASES: Readonly<Record<string, RouteCases>> = {
  'GET /v1/platform': {
    needs: 'viewer',
    right: {
      path: '/v1/platform',
      check: ({ devices, demo }: { devices: object; demo: null }) => {
        assert.deepEqual(devices, { total: 1, online: 1, late: 0, silent: 0, disabled: 0 });
        assert.equal(demo, null);
      },
    },
  },
  'GET /v1/health': {
    needs: 'viewer',
    right: {
      path: '/v1/health',
      check: (body) => assert.match(JSON.stringify(body), /"code":"not-probed","level":"unknown"/),
    },
    bad: { path: '/v1/health?language=xx', pointer: '/language' },
  },
  'GET /v1/troubles': {
    needs: 'viewer',
    right: { path: '/v1/troubles', check: (body) => assert.deepEqual(body, { items: [] }) },
  },
  'GET /v1/ingest-address': {
    needs: 'operator',
    right: {
      path: '/v1/ingest-address',
      check: (body) => assert.deepEqual(body, { url: 'http://127.0.0.1:8080', is_configured: false }),
    },
  },
  'GET /v1/devices': {
    needs: 'viewer',
    right: { path: '/v1/devices', check: (body) => assert.deepEqual(ids(body), ['north-1']) },
    bad: { path: '/v1/devices?state=well', pointer: '/state' },
  },
  'GET /v1/devices/map': {
    needs: 'viewer',
    right: { path: '/v1/devices/map', check: (body) => assert.deepEqual(ids(body), ['north-1']) },
    bad: { path: '/v1/devices/map?limit=0', pointer: '/limit' },
  },
  'GET /v1/devices/activity': {
    needs: 'viewer',
    right: {
      path: '/v1/devices/activity?device=north-1&device=south-1',
      check: ({ items }: { items: readonly { device: string }[] }) =>
        assert.deepEqual(
          items.map(({ device }) => device),
          ['north-1'],
        ),
    },
    bad: { path: '/v1/devices/activity', pointer: '/device' },
  },
  'GET /v1/device-scope': {
    needs: 'viewer',
    right: {
      path: '/v1/device-scope?device=north-1&device=south-1',
      check: ({ devices, sending, metrics }: { devices: number; sending: number; metrics: { devices: number }[] }) =>
        assert.deepEqual([devices, sending, new Set(metrics.map((metric) => metric.devices))], [1, 1, new Set([1])]),
    },
    bad: { path: `/v1/device-scope?tag=${'x'.repeat(129)}`, pointer: '/tag' },
  },
  'GET /v1/devices/export': {
    needs: 'viewer',
    right: { path: '/v1/devices/export', check: () => undefined },
    bad: { path: '/v1/devices/export?format=xlsx', pointer: '/format' },
  },
  'POST /v1/devices/imports': {
    needs: 'operator',
    right: {
      path: '/v1/devices/imports',
      body: { name: 'devices.csv', content: Buffer.from('id\nnorth-9\n').toString('base64') },
      status: 202,
      check: ({ kind, about }: { kind: string; about: string }) =>
        assert.deepEqual([kind, about], ['device-import', 'devices.csv']),
    },
    bad: { path: '/v1/devices/imports', body: { name: 'devices.csv', content: 'id,name' }, pointer: '/content' },
  },
  'POST /v1/packs': {
    needs: 'operator',
    right: {
      path: '/v1/packs',
      body: { api_key: 'tt_x_y', envelope: 'a.b.c' },
      // There is no ingest here.
      check: ({ refused }: { refused: { status: number } }) => assert.equal(refused.status, 503),
    },
    bad: { path: '/v1/packs', body: { api_key: 'tt_x_y', envelope: 'a.b' }, pointer: '/envelope' },
  },
  'GET /v1/devices/{id}': ofDevice('', ({ id, state }: { id: string; state: string }) =>
    assert.deepEqual([id, state], ['north-1', 'online']),
  ),
  'GET /v1/devices/{id}/readings': {
    ...ofDevice(
      `/readings?${RANGE}`,
      ({ resolution, series }: { resolution: string; series: readonly { at_ms: readonly number[] }[] }) => {
        assert.equal(resolution, 'raw');
        assert.equal(series[0]?.at_ms.length, 60);
      },
    ),
    bad: { path: '/v1/devices/north-1/readings?from=yesterday&to=today', pointer: '/from' },
  },
  'GET /v1/devices/{id}/metrics/{metric}/states': ofDevice(`/metrics/x/states?${RANGE}`, (body) =>
    assert.deepEqual(body, { items: [], truncated: false }),
  ),
  'GET /v1/devices/{id}/metrics/{metric}/consumption': ofDevice('/metrics/x/consumption', ({ items }: { items: [] }) =>
    assert.equal(items.length, 30),
  ),
  'POST /v1/devices/{id}/metrics/{metric}/restarts': {
    needs: 'operator',
    right: { path: '/v1/devices/north-1/metrics/x/restarts', body: { at: '2025-01-10T10:00:00Z' }, status: 201 },
    elsewhere: {
      theirs: { path: '/v1/devices/south-1/metrics/x/restarts', body: {} },
      missing: { path: '/v1/devices/no-such/metrics/x/restarts', body: {} },
    },
    bad: { path: '/v1/devices/north-1/metrics/x/restarts', body: { at: 'yesterday' }, pointer: '/at' },
  },
  'DELETE /v1/devices/{id}/metrics/{metric}/restarts': {
    needs: 'operator',
    right: { path: '/v1/devices/north-1/metrics/x/restarts?at=2025-01-10T10:00:00Z', status: 204 },
    elsewhere: {
      theirs: { path: '/v1/devices/south-1/metrics/x/restarts?at=2025-01-10T10:00:00Z' },
      missing: { path: '/v1/devices/no-such/metrics/x/restarts?at=2025-01-10T10:00:00Z' },
    },
    bad: { path: '/v1/devices/north-1/metrics/x/restarts?at=yesterday', pointer: '/at' },
  },
  'GET /v1/devices/{id}/clock': ofDevice('/clock', ({ samples }: { samples: readonly unknown[] }) =>
    assert.equal(samples.length, 1),
  ),
  'GET /v1/devices/{id}/refusals': ofDevice('/refusals', (body) => assert.deepEqual(body, { items: [], accepted: 1 })),
  'GET /v1/devices/{id}/calibrations': ofDevice('/calibrations', (body) => assert.deepEqual(body, { items: [] })),
  'GET /v1/devices/{id}/erasure': {
    ...ofDevice('/erasure', ({ running }: { running: boolean }) => assert.equal(running, false)),
    needs: 'admin',
  },
  'GET /v1/maintenance-periods': {
    needs: 'viewer',
    right: { path: '/v1/maintenance-periods' },
    bad: { path: '/v1/maintenance-periods?from=yesterday', pointer: '/from' },
  },

  'GET /v1/zones': {
    needs: 'viewer',
    right: {
      path: '/v1/zones',
      check: (body) =>
        assert.deepEqual(body, { items: [{ id: 'north', name: 'The north', is_site: false, devices: 1 }], next: null }),
    },
    bad: { path: '/v1/zones?after=x', pointer: '/after' },
  },
  'GET /v1/zones/{id}': {
    needs: 'viewer',
    right: {
      path: '/v1/zones/north',
      check: ({ area }: { area: { type: string } }) => assert.equal(area.type, 'MultiPolygon'),
    },
    elsewhere: { theirs: { path: '/v1/zones/south' }, missing: { path: '/v1/zones/no-such' } },
    bad: { path: '/v1/zones/North!', pointer: '/id' },
  },
  'GET /v1/blind-spots': {
    needs: 'viewer',
    right: { path: '/v1/blind-spots', check: ({ rule }: { rule: null }) => assert.equal(rule, null) },
  },
  'GET /v1/audit': {
    needs: 'admin',
    isGlobal: true,
    right: { path: '/v1/audit' },
    bad: { path: '/v1/audit?action=rule.eat', pointer: '/action' },
  },
  'GET /v1/places': {
    needs: 'viewer',
    right: {
      path: '/v1/places?limit=1',
      check: ({ items, next }: { items: readonly { name: string }[]; next: string }) => {
        assert.equal(items[0]?.name, 'Mexico City');
        assert.ok(next);
      },
    },
    bad: { path: '/v1/places?limit=many', pointer: '/limit' },
  },
  'GET /v1/rules': {
    needs: 'viewer',
    right: { path: '/v1/rules', check: (body) => assert.deepEqual(ids(body), ['everywhere', 'of-north']) },
    bad: { path: '/v1/rules?limit=2001', pointer: '/limit' },
  },
  'GET /v1/rules/{id}': {
    needs: 'viewer',
    right: {
      path: '/v1/rules/of-north',
      check: ({ version, definition }: { version: number; definition: { scope: object } }) => {
        assert.equal(version, 1);
        assert.deepEqual(definition.scope, { metrics: ['x'], zones: ['north'] });
      },
    },
    elsewhere: { theirs: { path: '/v1/rules/of-south' }, missing: { path: '/v1/rules/no-such' } },
    bad: { path: '/v1/rules/Of_North', pointer: '/id' },
  },
  'GET /v1/rules/{id}/versions': {
    needs: 'viewer',
    right: {
      path: '/v1/rules/of-north/versions',
      check: ({ items }: { items: readonly { version: number }[] }) =>
        assert.deepEqual(
          items.map(({ version }) => version),
          [1],
        ),
    },
    elsewhere: { theirs: { path: '/v1/rules/of-south/versions' }, missing: { path: '/v1/rules/no-such/versions' } },
    bad: { path: '/v1/rules/of-north/versions?after=x', pointer: '/after' },
  },
  'GET /v1/rule-templates': {
    needs: 'viewer',
    right: {
      path: '/v1/rule-templates',
      check: (body) => assert.ok(ids(body).includes('cold-chain')),
    },
  },
  'GET /v1/devices/{id}/limits': ofDevice('/limits', ({ items }: { items: { metric: string; band: unknown }[] }) =>
    assert.notEqual(items.find(({ metric }) => metric === 'x')?.band ?? null, null),
  ),
  'PUT /v1/devices/{id}/limits': ofLimits('', { metric: 'set', range: null }),
  'POST /v1/devices/{id}/limits/checks': ofLimits('/checks', { metric: 'checked', range: null }),
  'GET /v1/devices/{id}/metrics/{metric}/alerting': ofDevice(
    '/metrics/x/alerting',
    ({ levels }: { levels: { limit_for: string }[] }) =>
      assert.deepEqual(
        levels.map((level) => level.limit_for),
        ['device', 'all'],
      ),
  ),
  'GET /v1/limits': {
    needs: 'viewer',
    right: { path: '/v1/limits?device=north-1&metric=none', check: (body) => assert.deepEqual(ids(body), []) },
    bad: { path: '/v1/limits?device=south-1', pointer: '/device' },
  },
  'PUT /v1/limits': ofLimit('/v1/limits', 'depth'),
  'POST /v1/limits/checks': ofLimit('/v1/limits/checks', 'height'),
  'POST /v1/rule-sets': {
    needs: 'operator',
    right: {
      path: '/v1/rule-sets',
      body: {
        rules: ['set-a', 'set-b'].map((id) => ({ ...SHAKING, id, scope: { metrics: ['x'], zones: ['north'] } })),
      },
      status: 201,
      check: ({ applied }: { applied: string[] }) => assert.deepEqual(applied, ['set-a', 'set-b']),
    },
    bad: { path: '/v1/rule-sets', body: { rules: [{ ...SHAKING, limit: 'much' }] }, pointer: '/rules/0/limit' },
  },
  'POST /v1/rule-sets/checks': {
    needs: 'operator',
    right: {
      path: '/v1/rule-sets/checks',
      body: { rules: [{ ...SHAKING, limit: 'much' }] },
      check: ({ items }: { items: { errors: { pointer: string }[] }[] }) =>
        assert.equal(items[0]?.errors[0]?.pointer, '/limit'),
    },
    bad: { path: '/v1/rule-sets/checks', body: { rules: [] }, pointer: '/rules' },
  },
  'POST /v1/rules/checks': {
    needs: 'operator',
    right: {
      path: '/v1/rules/checks',
      body: { ...SHAKING, limit: 'much', scope: { metrics: ['x'], devices: ['dev 1'] } },
      check: ({ errors }: { errors: readonly { pointer: string }[] }) =>
        assert.deepEqual(
          errors.map(({ pointer }) => pointer),
          ['/limit'],
        ),
    },
    bad: { path: '/v1/rules/checks', body: [], pointer: '' },
  },
  'POST /v1/rules/backtests': {
    needs: 'operator',
    right: {
      path: '/v1/rules/backtests',
      body: { rule: SHAKING },
      status: 202,
      check: ({ kind, about, state }: { kind: string; about: string; state: string }) =>
        assert.deepEqual([kind, about, state], ['rule-backtest', 'shaking', 'waiting']),
    },
    bad: { path: '/v1/rules/backtests', body: { rule: { ...SHAKING, limit: 'much' } }, pointer: '/rule/limit' },
  },
  'GET /v1/jobs': {
    needs: 'viewer',
    right: { path: '/v1/jobs', check: (body) => assert.deepEqual(body, { items: [], next: null }) },
  },
  'GET /v1/jobs/{id}': ofNoJob(''),
  'POST /v1/jobs/{id}/cancellation': ofNoJob('/cancellation'),
  'POST /v1/jobs/queues': { needs: 'admin', isGlobal: true, right: { path: '/v1/jobs/queues', status: 204 } },
  'GET /v1/statistics': {
    needs: 'viewer',
    right: {
      path: `/v1/statistics?${RANGE}&time_zone=America/Mexico_City`,
      check: ({ totals, availability }: { totals: { readings: number; packs: number }; availability: number }) => {
        assert.deepEqual([totals.readings, totals.packs], [64, 1]);
        assert.equal(availability, 1);
      },
    },
    elsewhere: {
      theirs: { path: `/v1/statistics?${RANGE}&zone=south` },
      missing: { path: `/v1/statistics?${RANGE}&zone=no-such` },
    },
    bad: { path: `/v1/statistics?${RANGE}&time_zone=Mars`, pointer: '/time_zone' },
  },
  'GET /v1/demo': { isGlobal: true, needs: 'admin', right: { path: '/v1/demo', status: 404 } },
  'DELETE /v1/demo': { isGlobal: true, needs: 'admin', right: { path: '/v1/demo', status: 404 } },
  'POST /v1/demo/quakes': {
    isGlobal: true,
    needs: 'operator',
    right: {
      path: '/v1/demo/quakes',
      status: 404,
      check: ({ code }: { code: string }) => assert.equal(code, 'not-found'),
    },
  },
  'POST /v1/demo/door-openings': {
    isGlobal: true,
    needs: 'operator',
    right: {
      path: '/v1/demo/door-openings',
      status: 404,
      check: ({ detail }: { detail: string }) => assert.match(detail, /the demo is not running/),
    },
  },
  // What changes something comes last.
  'POST /v1/devices': {
    needs: 'operator',
    right: {
      path: '/v1/devices',
      body: { id: 'north-2', name: 'Roof', position: { type: 'Point', coordinates: [-99.2, 19.3] } },
      status: 201,
      check: ({
        device,
        enrolment_token: token,
      }: {
        device: { name: string; state: string };
        enrolment_token: string;
      }) => {
        assert.deepEqual([device.name, device.state], ['Roof', 'silent']);
        assert.match(token, /^te_/);
      },
    },
    bad: { path: '/v1/devices', body: { id: 'north-3', class: 'flying' }, pointer: '/class' },
  },
  'PATCH /v1/devices/{id}': {
    needs: 'operator',
    right: {
      path: '/v1/devices/north-1',
      body: { name: 'Town hall', tags: ['b', 'a'] },
      check: ({ name, tags }: { name: string; tags: readonly string[] }) =>
        assert.deepEqual([name, tags], ['Town hall', ['a', 'b']]),
    },
    elsewhere: {
      theirs: { path: '/v1/devices/south-1', body: { name: 'Mine' } },
      missing: { path: '/v1/devices/no-such', body: { name: 'Mine' } },
    },
    bad: { path: '/v1/devices/north-1', body: { status: 'Real' }, pointer: '/status' },
  },
  'POST /v1/rules': {
    needs: 'operator',
    right: {
      path: '/v1/rules',
      body: IN_NORTH,
      status: 201,
      check: ({ id, version, warnings }: { id: string; version: number; warnings: readonly string[] }) =>
        assert.deepEqual([id, version, warnings], ['shaking', 1, []]),
    },
    bad: { path: '/v1/rules', body: { ...IN_NORTH, clear_limit: 11 }, pointer: '/clear_limit' },
  },
  'PUT /v1/rules/{id}': {
    needs: 'operator',
    right: {
      path: '/v1/rules/shaking',
      body: { ...IN_NORTH, limit: 12 },
      check: ({ version, definition }: { version: number; definition: { limit: number } }) =>
        assert.deepEqual([version, definition.limit], [2, 12]),
    },
    elsewhere: {
      theirs: { path: '/v1/rules/of-south', body: IN_NORTH },
      missing: { path: '/v1/rules/no-such', body: IN_NORTH },
    },
    bad: { path: '/v1/rules/shaking', body: { ...IN_NORTH, id: 'another' }, pointer: '/id' },
  },
  'PATCH /v1/rules/{id}': {
    needs: 'operator',
    right: {
      path: '/v1/rules/shaking',
      body: { enabled: false },
      check: ({ version, enabled }: { version: number; enabled: boolean }) =>
        assert.deepEqual([version, enabled], [3, false]),
    },
    elsewhere: {
      theirs: { path: '/v1/rules/of-south', body: { enabled: false } },
      missing: { path: '/v1/rules/no-such', body: { enabled: false } },
    },
    bad: { path: '/v1/rules/shaking', body: { enabled: 'no' }, pointer: '/enabled' },
  },
  'POST /v1/rules/{id}/mutes': {
    needs: 'operator',
    right: {
      path: '/v1/rules/shaking/mutes',
      body: { for_s: 60, devices: ['north-1'] },
      status: 201,
      check: ({ devices, muted_until: until }: { devices: readonly string[]; muted_until: string }) => {
        assert.deepEqual(devices, ['north-1']);
        assert.ok(Date.parse(until) > Date.now());
      },
    },
    elsewhere: {
      theirs: { path: '/v1/rules/of-south/mutes', body: { for_s: 60 } },
      missing: { path: '/v1/rules/no-such/mutes', body: { for_s: 60 } },
    },
    bad: { path: '/v1/rules/shaking/mutes', body: { for_s: 0 }, pointer: '/for_s' },
  },
  'DELETE /v1/rules/{id}/mutes': {
    needs: 'operator',
    right: {
      path: '/v1/rules/shaking/mutes',
      check: ({ muted_until: until }: { muted_until: null }) => assert.equal(until, null),
    },
    elsewhere: { theirs: { path: '/v1/rules/of-south/mutes' }, missing: { path: '/v1/rules/no-such/mutes' } },
    bad: { path: '/v1/rules/Shaking/mutes', pointer: '/id' },
  },
  'POST /v1/zones/imports': {
    needs: 'admin',
    right: {
      path: '/v1/zones/imports',
      body: { name: 'north.geojson', content: Buffer.from(JSON.stringify(SQUARE)).toString('base64') },
      check: (body) => assert.deepEqual(body, { imported: ['north'], changes: [] }),
    },
    bad: {
      path: '/v1/zones/imports',
      body: { name: 'north.geojson', content: Buffer.from('{"type": "Topology"}').toString('base64') },
      pointer: '/content',
    },
  },
  'PUT /v1/zones/{id}': {
    needs: 'admin',
    right: {
      path: '/v1/zones/north',
      body: { name: 'The north', area: SQUARE },
      check: ({ name, version, changes }: { name: string; version: number; changes: readonly string[] }) =>
        assert.deepEqual([name, version, changes], ['The north', 3, []]),
    },
    bad: { path: '/v1/zones/north', body: { name: '', area: SQUARE }, pointer: '/name' },
  },
  'GET /v1/sites': {
    needs: 'viewer',
    right: { path: '/v1/sites', check: (body) => assert.deepEqual(body, { items: [], next: null }) },
    bad: { path: '/v1/sites?after=x', pointer: '/after' },
  },
  'PUT /v1/sites/{id}': {
    needs: 'admin',
    isGlobal: true,
    right: {
      path: '/v1/sites/depot',
      body: { name: 'Depot' },
      check: (body) => assert.deepEqual(body, { id: 'depot', name: 'Depot', version: 1, devices: [] }),
    },
    bad: { path: '/v1/sites/depot', body: { name: ' ' }, pointer: '/name' },
  },
  'DELETE /v1/zones/{id}': {
    needs: 'admin',
    right: {
      path: '/v1/zones/north',
      status: 409,
      check: ({ detail }: { detail: string }) => assert.match(detail, /rules use the zone north: change of-north/),
    },
    elsewhere: { theirs: { path: '/v1/zones/south' }, missing: { path: '/v1/zones/no-such' } },
    bad: { path: '/v1/zones/North', pointer: '/id' },
  },
  'DELETE /v1/rules/{id}': {
    needs: 'operator',
    right: {
      path: '/v1/rules/shaking',
      check: (body) => assert.deepEqual(body, { rule: 'shaking', cancelled: 0 }),
    },
    elsewhere: { theirs: { path: '/v1/rules/of-south' }, missing: { path: '/v1/rules/no-such' } },
    bad: { path: '/v1/rules/Shaking', pointer: '/id' },
  },
};
