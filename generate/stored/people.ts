/** Accounts, and the channels and routes that reach them. */
import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { eventually } from '../../testbed/eventually.ts';
import { Authenticator } from '../../testbed/protocol/authenticator.ts';
import { PushKeys } from '../../testbed/load/push-keys.ts';
import type { Release } from '../../testbed/releases/releases.ts';
import type { Installation } from './installation.ts';

const OPERATOR = { handle: 'maria', name: 'María', email: 'maria@example.org', role: 'operator', zones: null };
const PASSWORD = 'a long and unusual passphrase';

export async function addAccounts(site: Installation): Promise<void> {
  const { admin } = site;
  await admin.call('POST', '/accounts', OPERATOR);
  const { code } = await admin.call('POST', '/accounts/maria/links');
  const session = await admin.signIn({ method: 'link', code });
  await session.call('PUT', '/me/password', { password: PASSWORD });
  const { secret: secondFactor } = await session.call<{ secret: string }>('POST', '/me/second-factor');
  await session.call('PUT', '/me/second-factor', { code: new Authenticator(secondFactor).code() });
  const token = { name: 'Export', account: 'maria' };
  const { secret: apiToken } = await admin.call<{ secret: string }>('POST', '/tokens', token);
  site.facts.logins = {
    admin: site.session,
    operator: { email: OPERATOR.email, password: PASSWORD, secondFactor, apiToken },
  };
  await admin.call('POST', '/invitations', { role: 'viewer', zones: null });
  await admin.call('POST', '/enrolment-tokens', { device: 'spare' });
  await admin.call('POST', '/blocks', { whom: '192.0.2.0/24', reason: 'Noise' });
  for (const path of ['/accounts', '/accounts/maria', '/tokens', '/invitations', '/blocks']) site.paths.add(path);
}

/** Each with its first release, and with a text in its requests that only its sealed fields have. */
function listChannels(url: string): readonly (readonly [Release, { id: string } & Record<string, unknown>, string?])[] {
  const hook = (id: string, more: object = {}) => ({ id, kind: 'webhook', url: `${url}/${id}-secret`, ...more });
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const serviceAccount = {
    type: 'service_account',
    project_id: 'town-app',
    private_key_id: 'key-1',
    private_key: privateKey.export({ type: 'pkcs8', format: 'pem' }),
    client_email: 'sender@town-app.iam.example',
    client_id: '1',
    token_uri: `${url}/token`,
  };
  const relay = { preset: 'shelly', url: url.replace('//', '//admin:relay-secret@') };
  const pinned = { preset: 'shelly', url: url.replace('http:', 'https:'), certificate_sha256: 'ab'.repeat(32) };
  return [
    ['0.2.0', hook('home', { preset: 'home-assistant' }), '/home-secret'],
    ['0.2.0', hook('ntfy', { preset: 'ntfy', token: 'tk_secret' }), 'Bearer tk_secret'],
    ['0.2.0', { id: 'push', kind: 'push', contact: 'mailto:admin@example.org' }],
    ['0.3.0', hook('slack', { preset: 'slack' }), '/slack-secret'],
    [
      '0.3.0',
      { id: 'telegram', kind: 'telegram', token: '123:secret', to: ['-1001'], api_url: url },
      '/bot123:secret/',
    ],
    ['0.4.0', hook('relay', relay), `Basic ${btoa('admin:relay-secret')}`],
    ['0.5.0', hook('follower', { follows_maintenance: true }), '/follower-secret'],
    ['0.5.0', hook('pinned', pinned)],
    // Only the private key can sign the request for a token.
    [
      '0.6.0',
      { id: 'app', kind: 'fcm', alert_topic: 'tanks', api_url: url, service_account: serviceAccount },
      '/token',
    ],
  ];
}

export async function addChannelsAndRoutes(site: Installation): Promise<void> {
  const { admin, facts } = site;
  const { outside } = site.options;
  const siren = { id: 'siren', kind: 'webhook', name: 'Siren', url: `${outside.url}/siren` };
  facts.webhookSecret = (await admin.call<{ secret: string }>('POST', '/channels', siren)).secret;
  outside.down = /^\/siren/;
  for (const [since, channel, secret] of listChannels(outside.url)) {
    if (!site.isSince(since)) continue;
    await admin.call('POST', '/channels', { name: channel.id, ...channel });
    if (secret !== undefined) facts.channelSecrets[channel.id] = secret;
  }
  const escalation = [{ after_s: 3600, to: { people: ['maria'] } }];
  const routes: readonly (readonly [Release, object])[] = [
    ['0.2.0', { id: 'town', rules: ['earthquake'], channels: ['siren'], escalation }],
    ['0.2.0', { id: 'home', rules: ['warm', 'frost'].slice(0, site.isSince('0.6.0') ? 2 : 1), channels: ['home'] }],
    ['0.3.0', { id: 'tagged', tags: ['range'], channels: ['slack'], all_clear: true, acknowledge_by_link: true }],
    ['0.3.0', { id: 'felt', rules: ['edited'], tags: ['edited'], min_intensity: 4, channels: ['telegram'] }],
    ['0.4.0', { id: 'relay', rules: ['edited'], channels: ['relay'], language: 'es', drills: false }],
    ['0.5.0', { id: 'probes', rules: ['probes'], channels: ['follower', 'pinned'], urgency_by_shaking: true }],
  ];
  for (const [since, route] of routes) if (site.isSince(since)) await admin.call('POST', '/routes', route);
  site.paths.add('/channels').add('/routes').add('/deliveries');
}

/** The channel is disabled at once, because no mail server listens. */
export async function addMail(site: Installation): Promise<void> {
  const { admin } = site;
  const server = { host: '127.0.0.1', port: site.options.outside.port, security: 'starttls' };
  const login = { user: 'alerts', password: 'mail-secret', from: 'alerts@example.org' };
  await admin.call('POST', '/channels', { id: 'mail', kind: 'email', name: 'Mail', ...server, ...login });
  if (site.isSince('0.4.0')) {
    const schedule = { tags: ['cellar'], channel: 'mail', recipients: [OPERATOR.email] };
    const { id } = await admin.call<{ id: string }>('POST', '/report-schedules', { ...schedule, period: 'weekly' });
    if (site.isSince('0.5.0')) await admin.call('PUT', `/report-schedules/${id}`, { ...schedule, period: 'monthly' });
    site.paths.add('/report-schedules');
  }
  await admin.call('PATCH', '/channels/mail', { disabled: true });
}

/** The siren is down, so the earthquake leaves a retry and an escalation. */
export async function untilDeliveriesWait({ admin }: Installation): Promise<void> {
  await eventually(async () => {
    type Delivery = { readonly purpose: string; readonly attempts: readonly unknown[] };
    const { items } = await admin.call<{ items: Delivery[] }>('GET', '/deliveries?route=town');
    const isPlanned = items.some(({ purpose }) => purpose === 'escalation');
    assert.ok(isPlanned && items.some(({ attempts }) => attempts.length > 0), JSON.stringify(items));
  });
}

export async function addResident(site: Installation): Promise<void> {
  await site.admin.call('PATCH', '/public-page', { enabled: true, name: 'Town', contact: 'Mayor', language: 'es' });
  const subscription = { endpoint: `${site.options.outside.url}/resident`, keys: new PushKeys().keys };
  const position = { type: 'Point', coordinates: [10.05, 0.05] };
  await eventually(async () => {
    await site.admin.call('GET', '/public/push/key');
    await site.admin.call('PUT', '/public/push/subscription', { subscription, position });
  });
  await eventually(async () =>
    assert.equal((await site.database.query('TABLE resident_push_subscribers')).rowCount, 1),
  );
  site.paths.add('/public-page').add('/public/push/key').add('/public-page/subscribers');
}
