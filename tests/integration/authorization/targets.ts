import { createOptOutToken } from '../../../control/notifications/routes/email-opt-out.ts';
import { PLACES } from '../../support/observed-region.ts';
import { seedOutage } from '../../support/seed-outage.ts';
import { seedRollout } from '../../support/seed-rollout.ts';
import { PUSH_KEYS } from '../../support/told-people.ts';
import type { Platform } from './platform.ts';
import type { seedTwoZones } from './two-zones.ts';

/** Ids as seen from `north`. */
export interface Ids {
  readonly own?: readonly string[];
  /** Visible, but not to be changed. */
  readonly shared?: readonly string[];
  /** Invisible. */
  readonly foreign?: readonly string[];
}

/** By the path segment that precedes an id. */
export type Targets = Readonly<Record<string, Ids>>;

/** Adds the remaining kinds of resource to both zones, and lists all ids. */
export async function seedTargets(
  { api, succeed, hooks }: Platform,
  { root, north, south }: Awaited<ReturnType<typeof seedTwoZones>>,
  alerts: Ids,
): Promise<Targets> {
  for (const [token, name, zones, people] of [
    [north, 'north', ['north'], ['northerner']],
    [south, 'canary', ['south'], ['canary-account']],
    [root, 'shared', null, ['northerner', 'canary-account']],
  ] as const) {
    await succeed(token, 'POST /v1/tokens', { name: token === north ? 'north-token' : 'canary-token' });
    await succeed(token, 'POST /v1/invitations', { zones });
    await succeed(token, 'POST /v1/me/push', {
      endpoint: `${hooks.url}/${name}`,
      keys: PUSH_KEYS,
      label: `${name}-phone`,
    });
    await succeed(token, 'POST /v1/me/phones', { app: 'ntfy', name: `${name}-phone`, url: `${hooks.url}/${name}` });
    await succeed(token, 'POST /v1/report-schedules', {
      period: 'weekly',
      channel: 'mail',
      recipients: [token === north ? 'north@example.org' : 'canary-address@example.org'],
    });
    await succeed(token, 'POST /v1/drills', {
      name: `${name}-drill`,
      to: { people },
      channels: ['mail'],
      time_zone: 'UTC',
      at_night: true,
    });
  }
  await succeed(root, 'POST /v1/named-places', { name: 'north-school', ...PLACES.north });
  await succeed(root, 'POST /v1/named-places', { name: 'canary-school', ...PLACES.south });
  await succeed(root, 'POST /v1/gateways', { id: 'canary-gateway' });
  await succeed(root, 'POST /v1/blocks', { whom: '192.0.2.99', for_s: 3600 });
  await succeed(south, `POST /v1/alerts/${alerts.foreign?.[0]}/comments`, { text: 'canary-comment' });
  // A short id would match unrelated rows in `snapshotOutside`.
  await api.stores.database.query('ALTER TABLE reading_voids ALTER id RESTART 770077001');
  const voidOf = async (device: string, reason: string) => {
    const { rows } = await api.stores.database.query<{ name: string }>(
      'SELECT name FROM metrics WHERE device_id = $1',
      [device],
    );
    const time = '2025-01-10T10:00:00Z';
    const added = await succeed(root, `POST /v1/devices/${device}/voids`, {
      metric: rows[0]?.name,
      from: time,
      to: time,
      reason,
    });
    return String(added['id']);
  };
  const job = await succeed(south, 'POST /v1/devices/imports', { name: 'canary-file', content: btoa('id\n') });

  const ids = async (from: string) =>
    (await api.stores.database.query<{ id: string }>(`SELECT id FROM ${from}`)).rows.map(({ id }) => id);
  const split = async (table: string, isOwn: string) => ({
    own: await ids(`${table} WHERE ${isOwn}`),
    foreign: await ids(`${table} WHERE (${isOwn}) IS NOT TRUE`),
  });
  const ofNorth = `account_id IN (SELECT id FROM accounts WHERE zones = '{north}')`;
  const [northerner = ''] = await ids(`accounts WHERE handle = 'northerner'`);
  return {
    alerts,
    earthquakes: alerts,
    devices: { own: ['north-1'], foreign: ['canary-device', 'nowhere-1'] },
    'named-places': { shared: ['north-school'], foreign: ['canary-school'] },
    gateways: { foreign: ['canary-gateway'] },
    outages: {
      own: [await seedOutage(api.stores, 'north-1', 'north')],
      foreign: [await seedOutage(api.stores, 'canary-device', 'south')],
    },
    rollouts: {
      own: [await seedRollout(api.stores, 'north-1')],
      shared: [await seedRollout(api.stores, 'north-1', 'canary-device')],
      foreign: [await seedRollout(api.stores, 'canary-device')],
    },
    'firmware-images': { foreign: ['0'.repeat(64)] },
    keys: { own: ['spare', '1'] },
    metrics: { own: ['x'] },
    voids: { own: [await voidOf('north-1', 'Test')], foreign: [await voidOf('canary-device', 'canary-reason')] },
    zones: { own: ['north'], foreign: ['south'] },
    sites: { own: ['north'], foreign: ['south'] },
    rules: { own: ['shaking'], shared: ['shared-rule', 'both-devices', 'quake'], foreign: ['canary-rule'] },
    accounts: { own: ['northerner'], foreign: ['canary-account', 'root', 'both-zones'] },
    channels: { own: ['north-spare'], shared: ['mail', 'siren'], foreign: ['canary-siren', 'canary-hook'] },
    routes: { own: ['night'], shared: ['shared-route'], foreign: ['canary-route', 'canary-own-route'] },
    leave: { own: [createOptOutToken(api.accounts.keyRing, 'north-route', northerner, null)] },
    jobs: { foreign: [String(job['id'])] },
    blocks: { foreign: await ids('api_blocks') },
    'api-keys': await split('api_keys', `device_id = 'north-1'`),
    tokens: await split('machine_tokens', ofNorth),
    sessions: await split('sessions', ofNorth),
    push: await split('push_subscriptions', ofNorth),
    phones: await split('(SELECT * FROM channels WHERE owner IS NOT NULL) phones', `owner = 'north-admin'`),
    addresses: { shared: ['192.168.1.30'] },
    '192.168.1.30': { own: ['2586'] },
    'report-schedules': await split('report_schedules', `zones = '{north}'`),
    invitations: await split('invitations', `zones = '{north}'`),
    drills: {
      own: await ids(`drills WHERE name = 'north-drill'`),
      shared: await ids(`drills WHERE name = 'shared-drill'`),
      foreign: await ids(`drills WHERE name = 'canary-drill'`),
    },
    deliveries: {
      own: await ids(`deliveries WHERE channel_id = 'north-hook'`),
      shared: await ids(`deliveries WHERE channel_id = 'siren' AND severity = 'Extreme'`),
      foreign: await ids(`deliveries WHERE route_id = 'canary-route'`),
    },
  };
}
