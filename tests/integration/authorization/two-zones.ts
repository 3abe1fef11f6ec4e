import { ruleSchema } from '../../../core/detection/rules/rule.ts';
import type { Position } from '../../../core/geo/position.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { ObservedRegion, PLACES } from '../../support/observed-region.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { startRegistryWorker } from '../../support/registry-worker.ts';
import { seededUuid } from '../../support/seeded.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { shakingOfMagnitude } from '../../../testbed/alerts/shaking.ts';
import type { Platform } from './platform.ts';

export const MARKED_POSITION = { lat: 16.837_421, lon: -99.863_179 };

export const mailServerAt = (port: number) => ({
  kind: 'email',
  host: '127.0.0.1',
  port,
  security: 'none',
  from: 'alerts@example.org',
});

const rule = (id: string, scope: object = {}, more: object = {}) =>
  thresholdRule({ id, scope: { metrics: ['x'], ...scope }, limit: 10, clear_limit: 5, ...more });

const RULES = [
  rule('shared-rule', {}, { emits: 'trigger' }),
  rule('both-devices', { devices: ['north-1', 'canary-device'] }),
  rule('north-rule', { zones: ['north'] }),
  rule('canary-rule', { zones: ['south'] }),
  ruleSchema.parse({
    kind: 'quorum',
    id: 'quake',
    version: 1,
    headline: 'Earthquake',
    severity: 'Extreme',
    triggers: ['shared-rule'],
    k: 4,
    within_m: 40_000,
    window_s: 0.5,
    wave: { fast_m_s: 6000, slow_m_s: 3500, depths_m: [10_000] },
    clear_after_s: 10,
  }),
];

/**
 * Fills the zones `north` and `south`. Everything that `north` must not learn is named `canary-…`. Returns the access tokens of the
 * global admin and of each zone's admin.
 */
export async function seedTwoZones(platform: Platform) {
  await seedDevices(platform);
  const { api, succeed, hooks, sharedMail, northMail } = platform;
  const root = await api.signInAs({ handle: 'root', role: 'admin', email: 'root@example.org' });
  const north = await api.signInAs({ handle: 'north-admin', role: 'admin', zones: ['north'] });
  const south = await api.signInAs({
    handle: 'canary-account',
    name: 'canary-person',
    email: 'canary-address@example.org',
    role: 'admin',
    zones: ['south'],
  });
  await api.signInAs({ handle: 'northerner', email: 'northerner@example.org', zones: ['north'] });
  await api.signInAs({ handle: 'both-zones', zones: ['north', 'south'] });

  const hook = (id: string, more = {}) => ({ kind: 'webhook', url: `${hooks.url}/${id}`, ...more });
  for (const [token, name, channel] of [
    [root, 'mail', { ...mailServerAt(sharedMail.port), password: 'canary-password' }],
    [root, 'siren', hook('siren', { token: 'canary-bearer' })],
    [root, 'canary-siren', hook('canary-siren')],
    [south, 'canary-hook', hook('canary-hook')],
    [north, 'north-hook', hook('north-hook')],
    [north, 'north-spare', hook('north-spare')],
    // Sorts before the shared server, which makes it the first candidate for account and subscriber mail.
    [north, 'a-north-mail', mailServerAt(northMail.port)],
  ] as const)
    await succeed(token, 'POST /v1/channels', { name, ...channel });

  const to = { people: ['root', 'northerner', 'canary-account'] };
  for (const [token, id, route] of [
    [root, 'shared-route', { to, channels: ['mail', 'siren'], escalation: [{ after_s: 3600, to }] }],
    [root, 'canary-route', { zones: ['south'], channels: ['canary-siren'] }],
    [south, 'canary-own-route', { channels: ['canary-hook'] }],
    [north, 'north-route', { to: { roles: ['viewer'] }, channels: ['north-hook', 'a-north-mail'] }],
  ] as const)
    await succeed(token, 'POST /v1/routes', { id, every_channel: true, ...route });

  await succeed(root, 'POST /v1/rules/shared-rule/mutes', { for_s: 3600, devices: ['north-1', 'canary-device'] });
  await succeed(root, 'POST /v1/rules/shared-rule/mutes', { for_s: 3600, devices: ['canary-device'] });
  return { root, north, south };
}

async function seedDevices({ api: { stores }, own }: Platform): Promise<void> {
  const region = await ObservedRegion.open(stores, RULES);
  await stores.database.query(`UPDATE zones SET name = 'canary-zone' WHERE id = 'south'`);
  const facts = { name: 'canary-home', site: 'canary-site', owner: 'canary-owner', tags: ['canary-tag'] };
  await new Registry(stores.database).registerDevices([
    deviceRegistration('canary-device', { position: MARKED_POSITION, ...facts }),
  ]);
  await region.project();
  const reading = (metric: string) => numberReading(metric, Date.now() * 1000, 1);
  const waveform = [300, 200, 100].map((ms) => numberReading('acc_z', (Date.now() - ms) * 1000, 0));
  await region.send(
    { device: 'north-1', readings: [reading('x'), ...waveform, numberReading('probe', Date.now() * 1000, 4, 'Cel')] },
    { device: 'canary-device', readings: [reading('x'), reading('canary-metric'), ...waveform] },
  );
  await region.sumUp();
  own(startRegistryWorker(stores));
}

const readingOf = (device: string) => ({ device, metric: 'x', time_us: Date.now() * 1000, value: 11 });

export async function raiseDeviceAlert({ notifying }: Platform, zone: 'north' | 'south'): Promise<string> {
  const about =
    zone === 'north'
      ? { rule: 'north-rule', subject: 'north-1', position: PLACES.north }
      : { rule: 'canary-rule', subject: 'canary-device', position: MARKED_POSITION };
  const evidence = { rule_version: 1, limit: 10, readings: [readingOf(about.subject)] };
  return (await notifying.tell('raised', { ...about, zones: [zone], at_us: Date.now() * 1000, evidence })).alert_id;
}

interface Quake {
  /** Without one, the alert has the position of the marked device, as its first voter. */
  readonly origin?: Position;
  /** With an origin, the alert then has an estimate of shaking. */
  readonly magnitude?: number;
  readonly voters?: readonly string[];
  readonly zones?: string[];
}

/** By default with votes in both zones. */
export async function raiseQuake(
  { notifying }: Platform,
  { origin, magnitude, voters = ['canary-device', 'north-1'], zones = ['north', 'south'] }: Quake = {},
): Promise<string> {
  const atUs = Date.now() * 1000;
  const raised = await notifying.tell('raised', {
    rule: 'quake',
    rule_kind: 'quorum',
    subject: seededUuid(),
    headline: 'Earthquake',
    severity: 'Extreme',
    at_us: atUs,
    zones,
    position: origin ?? MARKED_POSITION,
    evidence: {
      rule_version: 1,
      limit: voters.length,
      measure: voters.length,
      readings: voters.map(readingOf),
      ...(origin && { origin: { ...origin, depth_m: 10_000, time_us: atUs, error_m: 5000 } }),
      ...(origin && magnitude !== undefined && { shaking: shakingOfMagnitude(origin, magnitude) }),
    },
  });
  return raised.alert_id;
}
