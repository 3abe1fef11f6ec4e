import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { z } from 'zod';
import { acknowledgeLinkPreviewSchema } from '../../../../contracts/api/acknowledge-link.ts';
import { channelUpdateSchema } from '../../../../contracts/operations/channels.ts';
import { changeChannel } from '../../../../control/notifications/channels/change-channels.ts';
import { ADMIN, valueOf } from '../../../../testbed/registry/control.ts';
import { eventually } from '../../../support/eventually.ts';
import { startLoopbackServer, type LoopbackServer } from '../../../../testbed/stack/loopback-server.ts';
import { ntfyArguments } from '../../../../testbed/stack/ntfy-arguments.ts';
import { openNotifying, type Notifying } from '../../../support/notifying.ts';
import { findProgram } from '../../../support/other-programs.ts';

const NTFY = findProgram('ntfy');
const skip = NTFY === undefined && 'ntfy is not installed: install it or micromamba, as tests/README.md describes';
const CHANNEL = 'on-call-phone';

const buttonSchema = z.object({
  action: z.literal('http'),
  label: z.literal('Acknowledge'),
  url: z.string(),
  method: z.string(),
  headers: z.record(z.string(), z.string()),
  body: z.string(),
});
type Button = z.infer<typeof buttonSchema>;
const messageSchema = z.object({ click: z.string(), actions: z.array(buttonSchema).optional() });

let ntfy: LoopbackServer;
let platform: Notifying;
let origin: string;
before(async () => {
  if (skip) return;
  ntfy = await startLoopbackServer({
    program: NTFY,
    args: ntfyArguments,
    env: { NTFY_VISITOR_REQUEST_LIMIT_EXEMPT_HOSTS: '127.0.0.1' },
    readyPath: '/v1/health',
  });
  platform = await openNotifying();
  origin = await platform.startApi();
  await platform.addChannel({ kind: 'webhook', preset: 'ntfy', name: 'On-call phone', url: `${ntfy.origin}/first` });
  await platform.addChannel({ kind: 'webhook', preset: 'ntfy', name: 'ana', url: `${ntfy.origin}/second` });
  const escalation = [{ after_s: 5, channels: ['ana'] }];
  await platform.addRoute({ id: 'night', acknowledge_by_link: true, channels: [CHANNEL], escalation });
  await platform.startNotifier({ TELLTALE_API_PUBLIC_URL: origin });
});
after(async () => {
  if (skip) return;
  await platform[Symbol.asyncDispose]();
  await ntfy[Symbol.asyncDispose]();
});

/** What a subscriber of the topic has received about an alert. */
async function received(topic: string, alertId: string) {
  const lines = (await (await fetch(`${ntfy.origin}/${topic}/json?poll=1`)).text()).split('\n').filter(Boolean);
  return lines.map((line) => messageSchema.parse(JSON.parse(line))).filter(({ click }) => click.includes(alertId));
}

const buttonOf = (topic: string, alertId: string): Promise<Button> =>
  eventually(async () => (await received(topic, alertId))[0]?.actions?.[0] ?? assert.fail('no button has arrived'));

async function raise(subject: string) {
  const { alert_id: id } = await platform.tell('raised', { subject, headline: 'Too warm', at_us: Date.now() * 1000 });
  return { id, button: await buttonOf('first', id) };
}

const press = ({ url, method, headers, body }: Button) => fetch(url, { method, headers, body });

async function show({ headers, body }: Button) {
  const request = JSON.stringify({ ...(JSON.parse(body) as object), with_alert: true });
  const response = await fetch(`${origin}/v1/acknowledgements/preview`, { method: 'POST', headers, body: request });
  return acknowledgeLinkPreviewSchema.parse(await response.json());
}

test(
  'the button stops the escalation of its own alert only, and fetching its link does nothing',
  { skip },
  async () => {
    const pressed = await raise('fridge');
    const response = await press(pressed.button);
    assert.deepEqual(await response.json(), { headline: 'Too warm', acknowledged_by: 'On-call phone', already: false });

    const other = await raise('oven');
    const altered = { ...pressed.button, body: pressed.button.body.replace(pressed.id, other.id) };
    assert.equal((await press(altered)).status, 404);
    const [{ click } = assert.fail()] = await received('first', other.id);
    for (const url of [other.button.url, click]) await (await fetch(url)).arrayBuffer();
    assert.equal((await show(other.button)).acknowledged_by, null);

    // The acknowledged alert is older, so its escalation was due first.
    const escalated = await buttonOf('second', other.id);
    assert.deepEqual(await received('second', pressed.id), []);
    assert.equal((await press(escalated)).status, 200);
    await eventually(async () => {
      const { rows } = await platform.stores.database.query(
        `SELECT actor, subject FROM audit_entries WHERE action = 'alert.acknowledge' ORDER BY seq`,
      );
      assert.deepEqual(rows, [
        { actor: 'operator:On-call phone', subject: `alert:${pressed.id}` },
        { actor: 'operator:ntfy: ana', subject: `alert:${other.id}` },
      ]);
    });
  },
);

test('an all-clear has no button, and its link still shows the alert', { skip }, async () => {
  const { id, button } = await raise('tank');
  await platform.tell('cleared', { subject: 'tank', headline: 'Too warm' });
  const allClear = await eventually(async () => (await received('first', id))[1] ?? assert.fail('no all-clear'));
  assert.equal(allClear.actions, undefined);
  assert.match(allClear.click, /#acknowledge=/);
  assert.equal((await show(button)).alert?.state, 'cleared');
});

test("ntfy's web app may post from its own origin, to that endpoint only", { skip }, async () => {
  const headers = { origin: ntfy.origin, 'access-control-request-method': 'POST' };
  const allowed = async (method: string, path: string) => {
    const response = await fetch(origin + path, { method, headers });
    return [
      response.status,
      ...['origin', 'headers'].map((what) => response.headers.get(`access-control-allow-${what}`)),
    ];
  };
  assert.deepEqual(await allowed('OPTIONS', '/v1/acknowledgements'), [204, '*', 'content-type']);
  assert.deepEqual(await allowed('POST', '/v1/acknowledgements'), [422, '*', null]);
  assert.deepEqual(await allowed('OPTIONS', '/v1/alerts'), [403, null, null]);
});

test('a button ends with its topic, its channel, or the option of its route', { skip }, async () => {
  const { button } = await raise('cellar');
  const status = async () => (await press(button)).status;
  const change = async (fields: object) =>
    valueOf(await changeChannel(platform.accounts, ADMIN, CHANNEL, channelUpdateSchema.parse(fields)));
  for (const [breaking, restoring] of [
    [() => change({ disabled: true }), () => change({ disabled: false, name: 'Renamed' })],
    [() => change({ url: `${ntfy.origin}/third` }), () => change({ url: `${ntfy.origin}/first` })],
    [
      () => platform.changeRoute('night', { acknowledge_by_link: false }),
      () => platform.changeRoute('night', { acknowledge_by_link: true }),
    ],
    [
      () => platform.changeRoute('night', { channels: ['ana'] }),
      () => platform.changeRoute('night', { channels: [CHANNEL] }),
    ],
  ] as const) {
    await breaking();
    assert.equal(await status(), 404);
    await restoring();
    assert.equal(await status(), 200);
  }
});

test(
  'an acknowledgement, which viewers read, does not name a channel that is named after its topic',
  { skip },
  async () => {
    valueOf(await changeChannel(platform.accounts, ADMIN, CHANNEL, { name: 'Topic first' }));
    const { button } = await raise('attic');
    assert.deepEqual(await (await press(button)).json(), {
      headline: 'Too warm',
      acknowledged_by: 'ntfy app',
      already: false,
    });
  },
);
