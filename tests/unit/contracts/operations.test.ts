import { accountUpdateSchema, emailSchema, newAccountSchema } from '../../../contracts/operations/account.ts';
import { alertNoteSchema } from '../../../contracts/operations/alerts.ts';
import { newIpBlockSchema } from '../../../contracts/operations/blocks.ts';
import {
  channelUpdateSchema,
  newChannelSchema,
  newWebPushSubscriptionSchema,
  slugSchema,
} from '../../../contracts/operations/channels.ts';
import { deviceUpdateSchema, newDeviceSchema } from '../../../contracts/operations/device.ts';
import { newDrillSchema } from '../../../contracts/operations/drills.ts';
import { newEnrolmentTokenSchema } from '../../../contracts/operations/enrolment.ts';
import { apiKeyRotationSchema, keyRotationSchema } from '../../../contracts/operations/keys.ts';
import { newRouteSchema } from '../../../contracts/operations/routes.ts';
import { muteRequestSchema } from '../../../contracts/operations/rules.ts';
import { newEmailSubscriptionSchema } from '../../../contracts/operations/subscriptions.ts';
import { newApiTokenSchema } from '../../../contracts/operations/tokens.ts';
import { testSchemas } from '../../support/schema-cases.ts';

const mail = { kind: 'email', name: 'Mail', host: 'smtp.example.org', from: 'alerts@example.org' };
const hook = { kind: 'webhook', name: 'Siren', url: 'https://siren.example.org/x' };
const push = { kind: 'push', name: 'Phones', contact: 'mailto:ana@example.org' };
const browser = {
  endpoint: 'https://push.example.org/x',
  label: 'Phone',
  keys: { p256dh: 'p'.repeat(87), auth: 'a'.repeat(22) },
};
const drill = { name: 'Autumn', to: {}, channels: ['mail'], time_zone: 'Europe/Paris' };
const everybody = { people: [], roles: [] };
const subscription = {
  email: 'ana@example.org',
  place: 'Budapest',
  position: { type: 'Point', coordinates: [19, 47] },
  radius_km: 50,
  time_zone: 'Europe/Budapest',
};

/** Refused with each of these members. */
const withEach = (given: object, changes: Readonly<Record<string, readonly unknown[]>>): readonly object[] =>
  Object.entries(changes).flatMap(([name, values]) => values.map((value) => ({ ...given, [name]: value })));

const NO_LINES = ['', '  ', 'a\nb', 'n'.repeat(101)];
const NO_SLUGS = ['', '-a', 'A', 'a_b', 'a'.repeat(65), 'a b'];

testSchemas({
  'an address': {
    schema: emailSchema,
    taken: [
      [' Ana@Example.ORG ', 'ana@example.org'],
      ['jose\u0301@example.org', 'jos\u00e9@example.org'],
      [`${'a'.repeat(242)}@example.org`],
    ],
    refused: [
      ...['ana', '@b', 'a@', 'a@b@c', 'a b@c', 'a@b c', '<a@b>', 'a,b@c', 'a@b;c', '"a"@b', 'a@(b)', 'a\\@b'],
      `${'a'.repeat(243)}@example.org`,
    ],
  },
  'a new account': {
    schema: newAccountSchema,
    taken: [
      [{ handle: 'ana' }, { handle: 'ana', email: null, role: 'viewer', zones: [] }],
      [{ handle: '9.a_b-c', name: 'Ana', email: 'ana@example.org', role: 'admin', zones: null }],
      [{ handle: 'a'.repeat(32), name: 'n'.repeat(100), email: null, role: 'operator', zones: ['harbour'] }],
    ],
    refused: [
      {},
      { handle: 'ana', more: 1 },
      ...withEach({}, { handle: ['', 'Ana', '.ana', 'a b', 'a'.repeat(33)] }),
      ...withEach({ handle: 'ana' }, { name: NO_LINES, role: ['owner'], zones: ['all'] }),
    ],
  },
  'a change of an account': {
    schema: accountUpdateSchema,
    taken: [[{}], [{ name: 'Ana', email: null, role: 'viewer', zones: null, disabled: true, language: null }]],
    refused: [{ second_factor: true }, { language: 'de' }, { disabled: 'yes' }, { handle: 'ben' }],
  },
  'a note': {
    schema: alertNoteSchema,
    taken: [[{}], [{ note: 'n'.repeat(200) }]],
    refused: [{ note: 'n'.repeat(201) }, { note: 'a\nb' }, { more: 1 }],
  },
  'a block': {
    schema: newIpBlockSchema,
    taken: [
      [{ network: '::1' }, { network: '::1', reason: null, for_s: null, even_wide: false }],
      [{ network: '::/8', reason: 'r'.repeat(200), for_s: 0.5, even_wide: true }],
    ],
    refused: [{}, ...withEach({ network: '::1' }, { reason: ['a\nb', 'r'.repeat(201)], for_s: [0, -1], more: [1] })],
  },
  'the id of a channel': { schema: slugSchema, taken: [['a'], ['9-a'], ['a'.repeat(64)]], refused: NO_SLUGS },
  'a mail server': {
    schema: newChannelSchema,
    taken: [
      [mail, { ...mail, port: 587, security: 'starttls', user: null, password: null, to: [] }],
      [
        {
          ...mail,
          id: 'mail',
          port: 465,
          security: 'tls',
          user: 'ana',
          password: ' p',
          host: '[::1]'.slice(1, -1),
          to: ['ben@example.org'],
        },
      ],
    ],
    refused: [
      ...withEach(mail, {
        kind: ['sms'],
        id: NO_SLUGS,
        name: NO_LINES,
        host: ['', 'a b', 'https://a', 'h'.repeat(254)],
        port: [0, 65_536, 1.5],
        security: ['ssl'],
        user: [''],
        password: [''],
        from: ['ana'],
        more: [1],
        to: [['ben'], Array.from({ length: 101 }, () => 'ben@example.org')],
      }),
    ],
  },
  'a webhook': {
    schema: newChannelSchema,
    taken: [
      [hook, { ...hook, preset: 'standard', token: null }],
      [{ ...hook, url: 'http://127.0.0.1:80/', preset: 'ntfy', token: 'tk_x' }],
      [{ ...hook, url: 'https://ana:b@a', preset: 'slack', token: null }],
    ],
    refused: withEach(hook, {
      url: ['siren', 'ftp://a', `https://a/${'x'.repeat(2000)}`],
      preset: ['irc'],
      token: ['', 'a b', 'é', 't'.repeat(1001)],
      more: [1],
    }),
  },
  'web push': {
    schema: newChannelSchema,
    taken: [[push], [{ ...push, contact: 'https://example.org' }]],
    refused: withEach(push, {
      contact: [
        'ana@example.org',
        'http://a',
        'https://',
        'mailto:ana',
        'mailto:a b@c',
        'x https://a',
        'mailto:admin@localhost',
        'https://localhost:8080',
      ],
      more: [1],
    }),
  },
  'a browser': {
    schema: newWebPushSubscriptionSchema,
    taken: [[browser], [{ ...browser, keys: { p256dh: `${'p'.repeat(87)}=`, auth: `${'a'.repeat(22)}==` } }]],
    refused: [
      ...withEach(browser, { endpoint: ['push', 'ftp://a'], label: NO_LINES }),
      ...[86, 88].map((length) => ({ ...browser, keys: { ...browser.keys, p256dh: 'p'.repeat(length) } })),
      ...[21, 23].map((length) => ({ ...browser, keys: { ...browser.keys, auth: 'a'.repeat(length) } })),
      { ...browser, keys: { ...browser.keys, auth: `${'a'.repeat(22)}=` } },
    ],
  },
  'a change of a channel': {
    schema: channelUpdateSchema,
    taken: [[{}], [{ disabled: true, port: 25, user: null, token: null, to: [] }]],
    refused: [{ id: 'other' }, { port: 0 }, { kind: 'push' }, { url: 'siren' }],
  },
  'a new device': {
    schema: newDeviceSchema,
    taken: [
      [{ device: 'a:b' }, { device: 'a:b', keys: [] }],
      [
        {
          device: 'a',
          class: 'mobile',
          name: ' Gauge ',
          site: null,
          owner: 'port',
          status: 'Test',
          tags: ['b', 'a', 'b'],
          lat: -90,
          lon: 180,
          alt_m: -5,
          keys: [{ key_id: '1', public_key: 'p' }],
        },
        {
          device: 'a',
          class: 'mobile',
          name: 'Gauge',
          site: null,
          owner: 'port',
          status: 'Test',
          tags: ['a', 'b'],
          lat: -90,
          lon: 180,
          alt_m: -5,
          keys: [{ key_id: '1', public_key: 'p' }],
        },
      ],
    ],
    refused: [
      ...withEach({}, { device: ['', 'a b', 'telltale:prover'] }),
      ...withEach(
        { device: 'a' },
        { lat: [1], lon: [1], tags: [['a b']], name: ['a\nb'], status: ['Draft'], more: [1] },
      ),
      ...withEach({ device: 'a', lat: 0, lon: 0 }, { lat: [90.1, -90.1], lon: [180.1, -180.1], class: ['other'] }),
      { device: 'a', keys: [{ key_id: '1' }] },
    ],
  },
  'a change of a device': {
    schema: deviceUpdateSchema,
    taken: [[{}], [{ name: '' }, { name: null }], [{ lat: 0, lon: 0 }]],
    refused: [{ lat: 0 }, { device: 'a' }],
  },
  'a drill': {
    schema: newDrillSchema,
    taken: [
      [drill, { ...drill, to: everybody, at_night: false, lasts_s: 600 }],
      [
        { ...drill, to: everybody, at: '2026-03-02T11:00' },
        { ...drill, to: everybody, at: '2026-03-02T11:00', at_night: false, lasts_s: 600 },
      ],
      [{ ...drill, to: everybody, at: '2028-02-29T23:59', at_night: true, lasts_s: 86_400 }],
    ],
    refused: withEach(drill, {
      name: NO_LINES,
      at: [
        '2026-02-30T11:00',
        '2026-04-31T11:00',
        '2026-13-01T11:00',
        '2026-03-02T24:00',
        '2026-03-02',
        '2026-03-02T11:00Z',
      ],
      channels: [[], ['A']],
      time_zone: ['Mars'],
      lasts_s: [59, 86_401],
      more: [1],
    }),
  },
  'an enrolment token': {
    schema: newEnrolmentTokenSchema,
    taken: [
      [{}, { class: 'fixed', site: null, owner: null, ttl_s: 3600 }],
      [{ device: 'a', class: 'mobile', site: 's', owner: 'o', lat: 1, lon: 2, ttl_s: 2_592_000 }],
    ],
    refused: [{ ttl_s: 0 }, { ttl_s: 2_592_001 }, { lon: 2 }, { device: '-' }, { more: 1 }],
  },
  'another key': {
    schema: keyRotationSchema,
    taken: [
      [
        { key_id: '1', public_key: 'p' },
        { key_id: '1', public_key: 'p', overlap_s: 3600 },
      ],
    ],
    refused: [
      { key_id: '1' },
      { key_id: '1', public_key: 'p', overlap_s: -1 },
      { key_id: '1', public_key: 'p', more: 1 },
    ],
  },
  'another API key': {
    schema: apiKeyRotationSchema,
    taken: [[{}, { overlap_s: 3600 }], [{ overlap_s: 0 }]],
    refused: [{ overlap_s: -1 }, { more: 1 }],
  },
  'a route': {
    schema: newRouteSchema,
    taken: [
      [
        { channels: ['mail'] },
        {
          name: '',
          status: ['Actual'],
          time_zone: 'UTC',
          to: everybody,
          channels: ['mail'],
          every_channel: false,
          storm: { after: 10, within_s: 60 },
          escalation: [],
        },
      ],
    ],
    refused: [
      {},
      ...withEach(
        { channels: ['mail'] },
        {
          id: NO_SLUGS,
          name: ['a\nb', 'n'.repeat(101)],
          min_severity: ['severe'],
          zones: [[]],
          rules: [[]],
          kinds: [[]],
          status: [[], ['Draft']],
          time_zone: ['Mars'],
          channels: [[], ['A']],
          more: [1],
          summary_at: ['24:00', '8:00', '08:60', '08:00:00', ' 08:00'],
          remind_every_s: [59, 604_801],

          storm: [
            { after: 0, within_s: 1 },
            { after: 1, within_s: 0 },
            { after: 1, within_s: 1, more: 1 },
          ],
          escalation: [[{ after_s: 0, to: {} }], [{ to: {} }], [{ after_s: 1, to: {}, more: 1 }]],
          to: [{ people: ['Ana'] }, { roles: ['owner'] }, { more: 1 }],
        },
      ),
    ],
  },
  'a mute': {
    schema: muteRequestSchema,
    taken: [[{ for_s: 0.5 }], [{ for_s: 60, devices: ['a'] }]],
    refused: [{}, { for_s: 0 }, { for_s: 1, devices: [] }, { for_s: 1, devices: ['a b'] }, { for_s: 1, more: 1 }],
  },
  'a subscription': {
    schema: newEmailSubscriptionSchema,
    taken: [[subscription, { ...subscription, language: 'en' }]],
    refused: withEach(subscription, {
      email: ['ana'],
      place: [''],
      radius_km: [0.9, 500.1],
      language: ['de'],
      time_zone: ['Mars'],
      more: [1],
    }),
  },
  'a token': {
    schema: newApiTokenSchema,
    taken: [
      [{ name: ' Siren ' }, { name: 'Siren', scopes: ['read'], zones: null, expires_at: null }],
      [{ name: 'Siren', scopes: ['operate'], zones: ['a'], expires_at: '2026-11-21T09:11:14Z', account: 'ana' }],
    ],
    refused: [
      {},
      ...withEach({}, { name: NO_LINES }),
      ...withEach({ name: 'Siren' }, { scopes: [[], ['all']], zones: ['all'], expires_at: ['soon'], more: [1] }),
    ],
  },
});

testSchemas({
  'a choice of a channel': {
    schema: channelUpdateSchema,
    taken: [
      [{ security: 'starttls' }],
      [{ security: 'none' }],
      [{ preset: 'standard' }],
      [{ preset: 'home-assistant' }],
    ],
    refused: [{ url: 'httpx://example.org' }, { url: 'shttp://example.org' }, { contact: `${push.contact} or Ben` }],
  },
  'the address of a push service': {
    schema: newWebPushSubscriptionSchema.shape.endpoint,
    taken: [['http://push.example.org/x']],
    refused: ['httpx://example.org', 'shttp://example.org'],
  },
  'the id of a route': { schema: newRouteSchema.shape.id, taken: [['night']], refused: NO_SLUGS },
  'the name of a route': { schema: newRouteSchema.shape.name, taken: [[' Night ', 'Night']], refused: ['a\nb'] },
  'the time of a drill': {
    schema: newDrillSchema.shape.at,
    taken: [['2026-03-02T11:00']],
    refused: ['2026-03-02T11:00Z'],
  },
  'the language of a subscription': {
    schema: newEmailSubscriptionSchema.shape.language,
    taken: [['en'], ['es']],
    refused: ['de'],
  },
});
