import assert from 'node:assert/strict';
import { test } from 'node:test';
import { z } from 'zod';
import { formFieldsOf, parseChannelForm } from '../../../console/pages/channels/channel-form-values.ts';
import { channelSchema } from '../../../contracts/api/notifications.ts';
import { mergeFields } from '../../../contracts/operations/channel-types/derive-fields.ts';
import { channelUpdateSchema, type ChannelType } from '../../../contracts/operations/channels.ts';
import { fromChannelColumns, toChannelColumns } from '../../../control/notifications/channels/configuration.ts';
import { describeConfiguration } from '../../../control/notifications/channels/list-channels.ts';
import { channelOf } from '../../support/channels/senders.ts';
import { findJson } from '../../support/pages.ts';

const SECRET = 'https://example.org/sEcReT';
const ADDRESSES = { to: ['pRiVaTe'] };

/** Written out, so that declaring one of them `readable` fails here. */
const SECRETS: Readonly<Record<ChannelType, object>> = {
  email: {
    password: SECRET,
    oauth: { token_url: '', client_id: '', client_secret: SECRET, refresh_token: SECRET },
    ...ADDRESSES,
  },
  webhook: { url: SECRET, token: SECRET, secrets: [{ secret: SECRET, until_ms: null }] },
  push: { private_key: SECRET },
  telegram: { token: SECRET, ...ADDRESSES },
  pushover: { token: SECRET, user_key: SECRET },
  pagerduty: { routing_key: SECRET },
  twilio: { token: SECRET, ...ADDRESSES },
  mqtt: { password: SECRET },
  fcm: { service_account: { private_key: SECRET } },
};

// The manual has an example of every type.
const EXAMPLES = [...findJson('docs/channels.md'), ...findJson('docs/phone-apps.md')];
const { settings: settingsSchema } = channelSchema.shape;

test('no type returns a secret, or stores one in plain text', () => {
  for (const example of EXAMPLES) {
    const { configuration } = channelOf(example);
    const secrets: object = { ...SECRETS[configuration.kind], undeclared: SECRET };
    const marked = { ...configuration, ...secrets };
    const plain = [describeConfiguration(marked, false), toChannelColumns(marked).settings];
    assert.doesNotMatch(JSON.stringify(plain), /sEcReT|pRiVaTe/, marked.kind);
    assert.doesNotMatch(JSON.stringify(describeConfiguration(marked, true)), /sEcReT/, marked.kind);
  }
});

test('the response schema drops secrets by itself', () => {
  for (const [kind, secrets] of Object.entries(SECRETS)) {
    // The broker of an MQTT channel is readable, and has the same name as a webhook's secret URL.
    assert.doesNotMatch(JSON.stringify(settingsSchema.parse({ ...secrets, url: undefined })), /sEcReT/, kind);
  }
});

test('every field of every type can be updated, and is returned as it was described', () => {
  for (const example of EXAMPLES) {
    const { kind: _kind, id: _id, ...fields } = example;
    assert.deepEqual(Object.keys(channelUpdateSchema.parse(fields)).sort(), Object.keys(fields).sort());
    const { settings } = describeConfiguration(channelOf(example).configuration, true);
    assert.deepEqual(settingsSchema.parse(settings), settings);
  }
});

test('a name that two types share accepts the values of both', () => {
  const schema = z.object(
    mergeFields([
      ['port', z.int()],
      ['port', z.literal('auto')],
    ]),
  );
  assert.deepEqual(
    [25, 'auto', 'other'].map((port) => schema.safeParse({ port }).success),
    [true, true, false],
  );
});

test('a stored value stays readable when the rules for new ones would refuse it', () => {
  const settings = { host: 'mail server', port: 0, security: 'none', user: '', from: 'Hall' };
  const secrets = { password: '', to: ['Desk'] };
  assert.deepEqual(fromChannelColumns({ kind: 'email', settings, secrets }), {
    kind: 'email',
    ...settings,
    ...secrets,
  });
});

function submit(
  kind: ChannelType,
  stored: Parameters<typeof parseChannelForm>[2],
  edits: Record<string, string | undefined>,
): object {
  const form = new FormData();
  const shown = formFieldsOf(kind, stored).flatMap(({ name, initial }) =>
    initial ? [[name, String(initial)] as const] : [],
  );
  const texts: typeof edits = { name: 'A', ...Object.fromEntries(shown), ...edits };
  for (const [name, text] of Object.entries(texts)) if (text !== undefined) form.set(name, text);
  return parseChannelForm(form, kind, stored);
}

test("the console's form sends what was edited, clears an emptied value, and keeps an empty secret", () => {
  const stored = {
    preset: 'standard',
    has_token: true,
    follows_maintenance: true,
    ca: 'A\nB',
    concurrency: 2,
  } as const;
  assert.deepEqual(submit('webhook', stored, { url: '', token: '', ca: 'A\r\nB' }), { name: 'A', concurrency: 2 });
  assert.deepEqual(submit('webhook', stored, { follows_maintenance: undefined, ca: '', concurrency: '' }), {
    name: 'A',
    follows_maintenance: false,
    ca: null,
    concurrency: null,
  });
  assert.deepEqual(submit('mqtt', undefined, { url: 'mqtt://hall', discovery_prefix: '' }), {
    kind: 'mqtt',
    name: 'A',
    url: 'mqtt://hall',
    discovery_prefix: null,
  });
});
