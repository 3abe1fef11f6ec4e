import assert from 'node:assert/strict';
import { PUSH_KEYS } from '../../support/told-people.ts';
import type { RouteCases } from './route-cases.ts';

interface Items {
  readonly items: readonly { readonly id: string }[];
}
const ids = ({ items }: Items): readonly string[] => items.map(({ id }) => id);
const is =
  (id: string) =>
  (body: { readonly id: string }): void =>
    assert.equal(body.id, id);

const ROUTE = { name: 'Night', to: { roles: ['operator'] }, channels: ['mail'], zones: ['north'] };
const DRILL = { name: 'Drill', to: { people: ['viewer'] }, channels: ['mail'], time_zone: 'UTC', at_night: true };

export const NOTIFICATION_CASES: Readonly<Record<string, RouteCases>> = {
  'GET /v1/channels': {
    needs: 'operator',
    right: {
      path: '/v1/channels',
      check: (body: Items) => assert.deepEqual(ids(body), ['mail', 'siren', 'spare']),
    },
    bad: { path: '/v1/channels?limit=0', pointer: '/limit' },
  },
  'GET /v1/channels/{id}': {
    needs: 'operator',
    right: { path: '/v1/channels/mail', check: is('mail') },
    bad: { path: '/v1/channels/No%20id', pointer: '/id' },
  },
  'GET /v1/channel-preview': {
    needs: 'operator',
    right: {
      path: '/v1/channel-preview?language=es',
      // There is no notifier here.
      status: 503,
      check: ({ detail }: { detail: string }) => assert.match(detail, /^no notifier answered/),
    },
    bad: { path: '/v1/channel-preview?language=xx', pointer: '/language' },
  },
  'POST /v1/channels': {
    needs: 'admin',
    right: {
      path: '/v1/channels',
      body: { kind: 'webhook', name: 'Display', url: 'https://display.example.org' },
      status: 201,
      check: ({ secret }: { secret: string }) => assert.match(secret, /^whsec_/),
    },
    bad: { path: '/v1/channels', body: { kind: 'webhook', name: 'Display', url: 'ftp://x' }, pointer: '/url' },
  },
  'PATCH /v1/channels/{id}': {
    needs: 'admin',
    isGlobal: true,
    right: { path: '/v1/channels/siren', body: { name: 'Big siren' }, check: is('siren') },
    bad: { path: '/v1/channels/siren', body: { name: '' }, pointer: '/name' },
  },
  'POST /v1/channels/{id}/secret': {
    needs: 'admin',
    isGlobal: true,
    right: {
      path: '/v1/channels/siren/secret',
      body: { overlap_s: 60 },
      check: ({ secret }: { secret: string }) => assert.match(secret, /^whsec_/),
    },
    bad: { path: '/v1/channels/siren/secret', body: { overlap_s: -1 }, pointer: '/overlap_s' },
  },
  'POST /v1/channels/{id}/test': {
    needs: 'admin',
    isGlobal: true,
    right: { path: '/v1/channels/siren/test', status: 202 },
    bad: { path: '/v1/channels/No%20id/test', pointer: '/id' },
  },
  'DELETE /v1/channels/{id}': {
    needs: 'admin',
    isGlobal: true,
    right: { path: '/v1/channels/spare', status: 204 },
    bad: { path: '/v1/channels/No%20id', pointer: '/id' },
  },
  'GET /v1/routes': {
    needs: 'operator',
    right: { path: '/v1/routes', check: (body: Items) => assert.deepEqual(ids(body), ['to-north']) },
    bad: { path: '/v1/routes?limit=0', pointer: '/limit' },
  },
  'GET /v1/routes/{id}': {
    needs: 'operator',
    right: { path: '/v1/routes/to-north', check: is('to-north') },
    elsewhere: { theirs: { path: '/v1/routes/to-south' }, missing: { path: '/v1/routes/no-such' } },
    bad: { path: '/v1/routes/No%20id', pointer: '/id' },
  },
  'GET /v1/route-coverage': {
    needs: 'operator',
    right: {
      path: '/v1/route-coverage?from=2027-01-04T00:00:00Z&to=2027-01-11T00:00:00Z',
      check: ({ routes }: { routes: Items['items'] }) => assert.deepEqual(ids({ items: routes }), ['to-north']),
    },
    bad: { path: '/v1/route-coverage?from=2027-01-04T00:00:00Z&to=2027-02-04T00:00:00Z', pointer: '/to' },
  },
  'POST /v1/routes/preview': {
    needs: 'operator',
    right: {
      path: '/v1/routes/preview',
      body: { ...ROUTE, status: ['Test'] },
      check: ({ alerts }: { alerts: number }) => assert.equal(alerts, 1, 'that of the south is not counted'),
    },
    bad: { path: '/v1/routes/preview', body: { ...ROUTE, channels: [] }, pointer: '/channels' },
  },
  'POST /v1/routes': {
    needs: 'admin',
    right: { path: '/v1/routes', body: ROUTE, status: 201, check: is('night') },
    bad: { path: '/v1/routes', body: { ...ROUTE, channels: ['no-such'] }, pointer: '/channels' },
  },
  'PATCH /v1/routes/{id}': {
    needs: 'admin',
    right: { path: '/v1/routes/to-north', body: { disabled: true }, check: is('to-north') },
    elsewhere: {
      theirs: { path: '/v1/routes/to-south', body: { disabled: true } },
      missing: { path: '/v1/routes/no-such', body: { disabled: true } },
    },
    bad: { path: '/v1/routes/to-north', body: { disabled: 'yes' }, pointer: '/disabled' },
  },
  'DELETE /v1/routes/{id}': {
    needs: 'admin',
    right: { path: '/v1/routes/to-north', status: 204 },
    elsewhere: { theirs: { path: '/v1/routes/to-south' }, missing: { path: '/v1/routes/no-such' } },
    bad: { path: '/v1/routes/No%20id', pointer: '/id' },
  },
  'GET /v1/deliveries': {
    needs: 'viewer',
    right: {
      path: '/v1/deliveries?state=failed',
      check: ({ items }: Items) => assert.equal(items.length, 1, 'that of the south is not there'),
    },
    bad: { path: '/v1/deliveries?state=lost', pointer: '/state' },
  },
  'GET /v1/deliveries/{id}': {
    needs: 'viewer',
    right: { path: '/v1/deliveries/{north-delivery}' },
    elsewhere: {
      theirs: { path: '/v1/deliveries/{south-delivery}' },
      missing: { path: '/v1/deliveries/00000000-0000-4000-8000-000000000000' },
    },
    bad: { path: `/v1/deliveries/${'x'.repeat(65)}`, pointer: '/id' },
  },
  'POST /v1/deliveries/{id}/repeat': {
    needs: 'operator',
    right: { path: '/v1/deliveries/{north-delivery}/repeat', status: 202 },
    elsewhere: {
      theirs: { path: '/v1/deliveries/{south-delivery}/repeat' },
      missing: { path: '/v1/deliveries/00000000-0000-4000-8000-000000000000/repeat' },
    },
    bad: { path: `/v1/deliveries/${'x'.repeat(65)}/repeat`, pointer: '/id' },
  },
  'GET /v1/drills': {
    needs: 'operator',
    right: { path: '/v1/drills', check: ({ items }: Items) => assert.equal(items.length, 1) },
    bad: { path: '/v1/drills?limit=0', pointer: '/limit' },
  },
  'GET /v1/drills/{id}': {
    needs: 'operator',
    right: { path: '/v1/drills/{north-drill}' },
    elsewhere: {
      theirs: { path: '/v1/drills/{south-drill}' },
      missing: { path: '/v1/drills/00000000-0000-4000-8000-000000000000' },
    },
    bad: { path: `/v1/drills/${'x'.repeat(65)}`, pointer: '/id' },
  },
  'POST /leave/{token}': {
    needs: 'nobody',
    right: { path: '/leave/{mail-token}', status: 204 },
    bad: { path: `/leave/${'x'.repeat(201)}`, pointer: '/token' },
  },
  'DELETE /leave/{token}': {
    needs: 'nobody',
    right: { path: '/leave/{mail-token}', status: 204 },
    bad: { path: `/leave/${'x'.repeat(201)}`, pointer: '/token' },
  },
  // A valid link is tested in console/cold-store-setup.test.ts.
  'POST /v1/acknowledgements': {
    needs: 'nobody',
    right: { path: '/v1/acknowledgements', body: { token: '{mail-token}' }, status: 404 },
    bad: { path: '/v1/acknowledgements', body: { token: 1 }, pointer: '/token' },
  },
  'POST /v1/acknowledgements/preview': {
    needs: 'nobody',
    right: { path: '/v1/acknowledgements/preview', body: { token: '{mail-token}' }, status: 404 },
    bad: { path: '/v1/acknowledgements/preview', body: { token: 1 }, pointer: '/token' },
  },
  'POST /v1/drills/answers': {
    needs: 'nobody',
    right: {
      path: '/v1/drills/answers',
      body: { receipt: '{receipt}' },
      check: ({ name }: { name: string }) => assert.equal(name, 'Drill'),
    },
    bad: { path: '/v1/drills/answers', body: { receipt: 1 }, pointer: '/receipt' },
  },
  'GET /v1/drills/public': {
    needs: 'admin',
    isGlobal: true,
    right: { path: '/v1/drills/public', check: ({ items }: Items) => assert.deepEqual(items, []) },
  },
  'GET /v1/drills/public/plan': {
    needs: 'admin',
    isGlobal: true,
    right: { path: '/v1/drills/public/plan' },
    bad: { path: '/v1/drills/public/plan?place=nowhere', pointer: '/place' },
  },
  'POST /v1/drills/public': {
    needs: 'admin',
    isGlobal: true,
    right: { path: '/v1/drills/public', body: { at_night: true }, status: 201 },
    bad: { path: '/v1/drills/public', body: { time_zone: 'Mars' }, pointer: '/time_zone' },
  },
  'DELETE /v1/drills/public': { needs: 'admin', isGlobal: true, right: { path: '/v1/drills/public', status: 204 } },
  'POST /v1/drills': {
    needs: 'operator',
    right: { path: '/v1/drills', body: DRILL, status: 201 },
    bad: { path: '/v1/drills', body: { ...DRILL, time_zone: 'Mars' }, pointer: '/time_zone' },
  },
  'DELETE /v1/drills/{id}': {
    needs: 'operator',
    right: { path: '/v1/drills/{north-drill}', status: 204 },
    elsewhere: {
      theirs: { path: '/v1/drills/{south-drill}' },
      missing: { path: '/v1/drills/00000000-0000-4000-8000-000000000000' },
    },
    bad: { path: `/v1/drills/${'x'.repeat(65)}`, pointer: '/id' },
  },
  'GET /v1/proof': {
    needs: 'viewer',
    right: { path: '/v1/proof', check: (body) => assert.deepEqual(body, { proved_at: null, broken: null }) },
  },
  'POST /v1/me/phones': {
    needs: 'operator',
    right: {
      path: '/v1/me/phones',
      body: { app: 'ntfy', name: 'Phone', url: 'https://ntfy.example.org/topic' },
      status: 201,
      makes: 'phone',
      check: ({ owner, zones }: { owner: string; zones: string[] }) =>
        assert.deepEqual([owner, zones], ['operator', ['north']]),
    },
    bad: {
      path: '/v1/me/phones',
      body: { app: 'ntfy', name: 'Phone', url: 'https://ntfy.example.org/a/b' },
      pointer: '/url',
    },
  },
  'PATCH /v1/me/phones/{id}': {
    needs: 'operator',
    right: { path: '/v1/me/phones/{phone}', body: { name: 'Work phone' } },
    elsewhere: {
      theirs: { path: '/v1/me/phones/mail', body: { disabled: true } },
      missing: { path: '/v1/me/phones/no-such', body: { disabled: true } },
    },
    bad: { path: '/v1/me/phones/{phone}', body: { name: '' }, pointer: '/name' },
  },
  'POST /v1/me/phones/{id}/test': {
    needs: 'operator',
    right: { path: '/v1/me/phones/{phone}/test', status: 202 },
    bad: { path: '/v1/me/phones/No%20id/test', pointer: '/id' },
  },
  'DELETE /v1/me/phones/{id}': {
    needs: 'operator',
    right: { path: '/v1/me/phones/{phone}', status: 204 },
    elsewhere: { theirs: { path: '/v1/me/phones/mail' }, missing: { path: '/v1/me/phones/no-such' } },
    bad: { path: '/v1/me/phones/No%20id', pointer: '/id' },
  },
  'GET /v1/me/push': {
    needs: 'viewer',
    right: {
      path: '/v1/me/push',
      check: ({ devices }: { devices: readonly unknown[] }) => assert.equal(devices.length, 1),
    },
  },
  'POST /v1/me/push': {
    needs: 'viewer',
    right: {
      path: '/v1/me/push',
      body: { endpoint: 'https://push.example.org/2', keys: PUSH_KEYS, label: 'Laptop' },
      status: 201,
    },
    bad: {
      path: '/v1/me/push',
      body: { endpoint: 'https://push.example.org/2', keys: PUSH_KEYS, label: '' },
      pointer: '/label',
    },
  },
  'DELETE /v1/me/push/{id}': {
    needs: 'viewer',
    right: { path: '/v1/me/push/{push}', status: 204 },
    bad: { path: `/v1/me/push/${'x'.repeat(65)}`, pointer: '/id' },
  },
  'POST /v1/accounts/{handle}/invitation': {
    needs: 'admin',
    right: { path: '/v1/accounts/{viewer}/invitation', status: 202 },
    bad: { path: `/v1/accounts/${'x'.repeat(65)}/invitation`, pointer: '/handle' },
  },
  'POST /v1/recoveries': {
    needs: 'nobody',
    right: { path: '/v1/recoveries', body: { email: 'nobody@example.org' }, status: 204 },
    bad: { path: '/v1/recoveries', body: { email: 'nobody' }, pointer: '/email' },
  },
};
