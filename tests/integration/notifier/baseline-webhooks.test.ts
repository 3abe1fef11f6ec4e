import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readRules } from '../../../cli/rules-file.ts';
import { acknowledgeAlert } from '../../../control/alerting/alerts/operate-alerts.ts';
import { sendTestNotification } from '../../../control/notifications/channels/send-test.ts';
import { PUBLIC_DRILL_RULE } from '../../../core/residents/audience.ts';
import { assertKeepsBaseline, BASELINE } from '../../support/compat/baseline.ts';
import { compareJson, withPlaceholders } from '../../support/compat/compare-json.ts';
import { fixturePath } from '../../support/compat/fixtures.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../../support/eventually.ts';
import { HookReceiver, type ReceivedPost } from '../../support/hook-receiver.ts';
import { openNotifying } from '../../support/notifying.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { SignedDevice } from '../../../testbed/protocol/signed-device.ts';

const PRESETS = ['standard', 'home-assistant', 'ntfy', 'slack', 'discord', 'teams', 'apprise'];
const MACHINE_PRESETS = ['standard', 'home-assistant'];
/** These send GET requests, so their commands are recorded as paths. */
const RELAY_PRESETS = ['tasmota', 'shelly'];
/** A `standard` webhook with `follows_maintenance`. */
const FOLLOWING = 'following';
/** The health check of a relay reads its state at any time. */
const isMessage = ({ path }: ReceivedPost): boolean => !/(?:=Status%202|=Power1|\/relay\/0)$/.test(path);
/** The presets that send an event, where they are not `PRESETS`. */
const SENDERS: Readonly<Record<string, readonly string[]>> = {
  'exercise raised': [...PRESETS, ...RELAY_PRESETS],
  'exercise cleared': [...MACHINE_PRESETS, ...RELAY_PRESETS],
  'earthquake test raised': MACHINE_PRESETS,
  'earthquake test cleared': MACHINE_PRESETS,
  'drill cleared': MACHINE_PRESETS,
  'excursion raised': [...PRESETS, FOLLOWING],
  'excursion cancelled': [...PRESETS, FOLLOWING],
  'excursion continued': [...PRESETS, FOLLOWING],
  'excursion acknowledged': [...MACHINE_PRESETS, FOLLOWING],
  'formula raised': [...PRESETS, ...RELAY_PRESETS],
  'formula cleared': [...MACHINE_PRESETS, ...RELAY_PRESETS],
};
const DEVICES = ['dev-1', 'dev-2', 'dev-3', 'dev-4'];
const ORIGIN_US = 1_795_249_990_000_000;
const EARTHQUAKE = {
  rule: 'earthquake',
  rule_kind: 'quorum',
  subject: 'event-1',
  headline: 'Earthquake',
  evidence: {
    rule_version: 1,
    fraction: 1,
    origin: { lat: 47.5, lon: 19.04, depth_m: 10_000, time_us: ORIGIN_US, error_m: 2000 },
    readings: DEVICES.map((device, at) => ({
      device,
      metric: 'ground',
      time_us: ORIGIN_US + (at + 2) * 1e6,
      value: at + 1,
    })),
  },
};
const DRILL = { ...EARTHQUAKE, rule: PUBLIC_DRILL_RULE, subject: 'public drill', status: 'Exercise' } as const;
const EXCURSION = { rule: 'silent-fridge', rule_kind: 'absence', subject: 'dev-2', headline: 'No readings' } as const;
const FORMULA = { rule: 'dry-pump', rule_kind: 'formula', subject: 'dev-3', headline: 'Pump running dry' } as const;
const FORMULA_EVIDENCE = {
  rule_version: 1,
  limit: 0.5,
  measure: 1,
  formula: { text: 'flow < 0.1', is_condition: true, inputs: [{ name: 'flow', metric: 'flow', value: 0 }] },
  readings: [{ device: 'dev-3', metric: 'flow', time_us: ORIGIN_US, value: 0 }],
};

/** An earthquake test has a random alert id (UUID version 4). Other alert ids are the same in every run. */
const RANDOM_ID = /[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[\da-f]{4}-[\da-f]{12}/g;

/** A Teams card has a paragraph for each line of its prose. */
const TEAMS_PROSE = /\/teams\/topic\.attachments\.0\.content\.body: length changed$/;

const bodyOf = ({ method, body }: ReceivedPost): unknown =>
  method === 'GET' ? {} : JSON.parse(body.toString().replaceAll(RANDOM_ID, 'random-id'));

test(`every webhook preset sends the fields and values that it sent in ${BASELINE}, for every event`, async () => {
  await using receiver = await new HookReceiver().start();
  // Apprise reports a missing configuration with 204, and relays must confirm their new state.
  receiver.respond = ({ method, path }) => {
    const isOn = !/off$/i.test(path);
    const relay = { POWER: isOn ? 'ON' : 'OFF', ison: isOn, has_timer: isOn };
    return method === 'GET' ? { status: 200, body: JSON.stringify(relay) } : { status: 200 };
  };
  await using platform = await openNotifying();
  const { database } = platform.stores;
  await new Registry(database).registerDevices(DEVICES.map((id) => new SignedDevice(id).registration()));
  await new Registry(database).applyRules(readRules(fixturePath(BASELINE, 'files/earthquake.json')));
  for (const preset of [...PRESETS, ...RELAY_PRESETS]) {
    await platform.addChannel({
      kind: 'webhook',
      name: preset,
      preset,
      url: `${receiver.url}/${preset}/topic`,
      rate_per_minute: 6000,
    });
  }
  await platform.addRoute({
    name: 'All',
    channels: PRESETS,
    every_channel: true,
    all_clear: false,
    escalation: [{ after_s: 3600, to: {} }],
  });
  await platform.addRoute({ name: 'Relays', channels: RELAY_PRESETS, every_channel: true, kinds: ['threshold'] });
  await platform.addChannel({
    kind: 'webhook',
    name: FOLLOWING,
    url: `${receiver.url}/${FOLLOWING}/topic`,
    rate_per_minute: 6000,
    follows_maintenance: true,
  });
  await platform.addRoute({ name: 'Following', channels: [FOLLOWING], rules: [EXCURSION.rule] });
  await platform.startNotifier();

  let cancelledId = '';
  let continuedId = '';
  const events: Readonly<Record<string, () => Promise<unknown>>> = {
    'earthquake raised': () => platform.tell('raised', EARTHQUAKE),
    'earthquake escalated': () => platform.changeRoute('all', { escalation: [{ after_s: 1, to: {} }] }),
    'earthquake updated': async () => {
      await platform.changeRoute('all', { escalation: [] });
      await platform.tell('updated', { ...EARTHQUAKE, severity: 'Extreme' });
    },
    'earthquake cancelled': () => platform.tell('cancelled', { ...EARTHQUAKE, actor: 'operator:ana' }),
    'exercise raised': () => platform.tell('raised', { status: 'Exercise' }),
    'exercise cleared': () => platform.tell('cleared', { status: 'Exercise' }),
    'channel tested': () =>
      Promise.all(PRESETS.map(async (id) => valueOf(await sendTestNotification({ database }, ADMIN, id)))),
    'earthquake test raised': async () => {
      for (const id of MACHINE_PRESETS) valueOf(await sendTestNotification({ database }, ADMIN, id, undefined, true));
    },
    'earthquake test cleared': () =>
      database.query(`UPDATE deliveries SET due_at = now() WHERE about->'earthquake'->>'kind' = 'cleared'`),
    'drill raised': () => platform.tell('raised', DRILL),
    'drill cleared': () => platform.tell('cleared', DRILL),
    'excursion raised': () => platform.tell('raised', EXCURSION),
    'excursion cancelled': async () => {
      cancelledId = (await platform.tell('cancelled', EXCURSION)).alert_id;
    },
    'excursion continued': async () => {
      const evidence = { rule_version: 1, readings: [], continues: { alert: cancelledId, recovered: false } };
      continuedId = (await platform.tell('raised', { ...EXCURSION, evidence })).alert_id;
    },
    'excursion acknowledged': async () => {
      valueOf(await acknowledgeAlert(platform.stores, ADMIN, continuedId, { note: 'On my way' }));
    },
    'formula raised': () => platform.tell('raised', { ...FORMULA, evidence: FORMULA_EVIDENCE }),
    'formula cleared': () => platform.tell('cleared', { ...FORMULA, evidence: { ...FORMULA_EVIDENCE, measure: 0 } }),
  };
  const bodies: Record<string, object> = {};
  for (const [event, cause] of Object.entries(events)) {
    await cause();
    await eventually(() =>
      assert.equal(receiver.posts.filter(isMessage).length, (SENDERS[event] ?? PRESETS).length, event),
    );
    bodies[event] = Object.fromEntries(
      receiver.posts
        .splice(0)
        .filter(isMessage)
        .map((post) => [post.path, bodyOf(post)]),
    );
  }
  assertKeepsBaseline('webhooks', {
    record: () => withPlaceholders(bodies),
    compare: (recorded) => compareJson(recorded, bodies, 'bodies').filter((change) => !TEAMS_PROSE.test(change)),
  });
});
