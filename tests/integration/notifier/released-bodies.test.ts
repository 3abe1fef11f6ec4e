import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readRules } from '../../../cli/rules-file.ts';
import { sendTestNotification } from '../../../control/notifications/channels/send-test.ts';
import { compareJson, unrecordedJson } from '../../support/compat/compare-json.ts';
import { fixturePath, loadFixture, recordFixture, releasesSince } from '../../support/compat/fixtures.ts';
import { ADMIN, valueOf } from '../../support/control.ts';
import { eventually } from '../../support/eventually.ts';
import { HookReceiver, jsonOf } from '../../support/hook-receiver.ts';
import { openNotifying } from '../../support/notifying.ts';
import { Registry } from '../../support/registry.ts';
import { SignedDevice } from '../../support/signed-device.ts';

const PRESETS = ['standard', 'home-assistant', 'ntfy', 'slack', 'discord', 'teams', 'apprise'];
const BODIES = 'webhooks.json.gz';
/** Events that only the presets `standard` and `home-assistant` send. */
const MACHINES_ONLY = ['exercise cleared'];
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

test('every webhook preset sends the fields and values that it sent in each release, for every event', async () => {
  await using receiver = await new HookReceiver().start();
  // Apprise reports a missing configuration with 204.
  receiver.respond = () => ({ status: 200 });
  await using platform = await openNotifying();
  const { database } = platform.stores;
  await new Registry(database).registerDevices(DEVICES.map((id) => new SignedDevice(id).registration()));
  await new Registry(database).applyRules(readRules(fixturePath('0.2.0', 'files/earthquake.json')));
  for (const preset of PRESETS) {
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
    // As on every route of release 0.2.0.
    all_clear: false,
    escalation: [{ after_s: 3600, to: {} }],
  });
  await platform.startNotifier();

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
  };
  const recordings = releasesSince('0.2.0').map((release) => loadFixture(release, BODIES));
  const bodies: Record<string, object> = {};
  for (const [event, cause] of Object.entries(events)) {
    await cause();
    await eventually(() =>
      assert.equal(receiver.posts.length, MACHINES_ONLY.includes(event) ? 2 : PRESETS.length, event),
    );
    bodies[event] = Object.fromEntries(receiver.posts.splice(0).map((post) => [post.path, jsonOf(post)]));
  }
  for (const recorded of recordings) assert.deepEqual(compareJson(recorded, bodies, ''), []);
  recordFixture(BODIES, () => unrecordedJson(recordings, bodies) ?? {});
});
