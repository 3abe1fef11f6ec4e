import assert from 'node:assert/strict';
import { pbkdf2Sync, randomBytes } from 'node:crypto';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { Webhook } from 'standardwebhooks';
import type { Alert } from '../../contracts/api/alerts.ts';
import type { ReadingsResponse } from '../../contracts/api/devices.ts';
import type { JobDetails } from '../../contracts/api/jobs.ts';
import { SERVICE_NAMES } from '../../contracts/services.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { thresholdRule } from '../../testbed/registry/threshold-rule.ts';
import { connectSubscriber } from '../support/alert-subscriber.ts';
import { ApiClient } from '../support/compat/api-client.ts';
import { readTransitions } from '../support/detecting.ts';
import { postToIngest, startEmbeddedPlatform, type EmbeddedPlatform } from '../support/embedded-platform.ts';
import { endWithTests } from '../support/end-with-tests.ts';
import { eventually } from '../support/eventually.ts';
import { GatewaySite } from '../../testbed/stack/gateway-site.ts';
import { headersOf, HookReceiver } from '../support/hook-receiver.ts';
import { startProgram } from '../support/process.ts';
import { DeviceKey, SignedDevice } from '../../testbed/protocol/signed-device.ts';
import { untilAcknowledged, untilDetected } from '../support/worker-progress.ts';

const TOO_WARM = thresholdRule({
  id: 'too-warm',
  headline: 'Too warm',
  status: 'Actual',
  scope: { metrics: ['temperature'] },
  limit: 8,
  clear_limit: 7,
});
/** One for each test, so that the tests can run together, or alone. */
const FRIDGES = {
  ingest: new SignedDevice('fridge-ingest'),
  worker: new SignedDevice('fridge-worker'),
  broadcaster: new SignedDevice('fridge-broadcaster'),
  notifier: new SignedDevice('fridge-notifier'),
  api: new SignedDevice('fridge-api'),
  jobs: new SignedDevice('fridge-jobs'),
};

const receiver = new HookReceiver();
let platform: EmbeddedPlatform;
let admin: ApiClient;
let webhookSecret: string;

before(async () => {
  await receiver.start();
  platform = await startEmbeddedPlatform({
    services: SERVICE_NAMES.filter((name) => name !== 'notifier'),
    settings: { TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1' },
    register: async (registry) => {
      await registry.registerDevices(Object.values(FRIDGES).map((fridge) => fridge.registration()));
      return await registry.applyRules([TOO_WARM]);
    },
  });
  // The link's connection gives up after a few seconds, and the services may keep the database busy for longer.
  admin = await new ApiClient(platform.consoleUrl).signInByLink(await eventually(() => platform.createWelcomeLink()));
  const channel = { id: 'office', kind: 'webhook', name: 'Office', url: receiver.url };
  webhookSecret = (await admin.call<{ secret: string }>('POST', '/channels', channel)).secret;
  await admin.call('POST', '/routes', { id: 'fridges', rules: [TOO_WARM.id], channels: [channel.id] });
  // Last, so that it knows the route before the first alert.
  await platform.start('notifier');
});
after(async () => {
  await using _receiver = receiver;
  await platform[Symbol.asyncDispose]();
});

const temperaturePack = (celsius: readonly number[]) =>
  celsius.map((v, index) => ({ n: 'temperature', u: 'Cel', t: Date.now() / 1000 - celsius.length + index, v }));

/** Sends one signed pack, with a reading for each of the last seconds. */
async function report(fridge: SignedDevice, ...celsius: number[]): Promise<void> {
  const pack = temperaturePack(celsius);
  const { status, body } = await postToIngest(platform, () => fridge.pack(pack));
  assert.equal(status, 202, `ingest refused a signed pack: ${body}`);
}

async function assertCommitted(device: string, expected: readonly number[]): Promise<void> {
  const { database, redis } = platform.connections;
  await untilAcknowledged(redis);
  const sql = 'SELECT value FROM all_readings WHERE device_id = $1 ORDER BY time';
  const stored = (await database.query<{ value: number }>(sql, [device])).rows.map(({ value }) => value);
  assert.deepEqual(stored, expected, `the database has [${stored.join()}] of ${device}, not [${expected.join()}]`);
}

describe('each service', { concurrency: true }, () => {
  test('ingest accepts a signed pack, and refuses a forged one, of which nothing is stored', async () => {
    const fridge = FRIDGES.ingest;
    const body = JSON.stringify(temperaturePack([99]));
    const forged = await postToIngest(platform, () => fridge.request({ body }, new DeviceKey('1')));
    assert.equal(forged.status, 401, `ingest answered ${forged.status} to a pack that was signed with another key`);
    assert.match(forged.body, /signature-invalid/);
    await report(fridge, 4);
    await assertCommitted(fridge.id, [4]);
  });

  test('the worker commits readings, and raises an alert for one that breaks a rule', async () => {
    const { redis } = platform.connections;
    const fridge = FRIDGES.worker;
    await report(fridge, 4, 5.5, 12.25);
    await assertCommitted(fridge.id, [4, 5.5, 12.25]);
    await untilDetected(redis);
    const own = (await readTransitions(redis)).filter(({ transition }) => transition.subject === fridge.id);
    assert.deepEqual(
      own.map(({ transition: { kind, rule, evidence } }) => [kind, rule, evidence.readings[0]?.value]),
      [['raised', TOO_WARM.id, 12.25]],
    );
  });

  test('the broadcaster sends a subscriber an alert and its end', async () => {
    const fridge = FRIDGES.broadcaster;
    using subscriber = await connectSubscriber(platform.alertsUrl, platform.createAlertToken);
    await report(fridge, 12, 4);
    await eventually(() => {
      const own = subscriber.alerts.filter(({ subject }) => subject === fridge.id);
      assert.deepEqual(
        own.map(({ kind, headline }) => `${kind}: ${headline}`),
        ['raised: Too warm', 'cleared: Too warm'],
      );
    });
  });

  test('the notifier posts an alert to a webhook, with a valid signature', async () => {
    const fridge = FRIDGES.notifier;
    await report(fridge, 12);
    const delivered = await eventually(
      () => receiver.posts.find(({ body }) => body.includes(fridge.id)) ?? assert.fail('the webhook got no alert'),
    );
    const { type, data } = new Webhook(webhookSecret).verify(delivered.body, headersOf(delivered)) as {
      type: string;
      data: { alert: Alert };
    };
    assert.deepEqual([type, data.alert.headline], ['alert.raised', 'Too warm']);
  });

  test('the API serves a device, its readings and its alert, and only with a token', async () => {
    const fridge = FRIDGES.api;
    const from = new Date(Date.now() - 10_000).toISOString();
    await report(fridge, 4, 12);
    const to = new Date().toISOString();
    await assertCommitted(fridge.id, [4, 12]);
    assert.equal((await fetch(`${platform.consoleUrl}/v1/devices/${fridge.id}`)).status, 401);
    assert.equal((await admin.call<{ id: string }>('GET', `/devices/${fridge.id}`)).id, fridge.id);
    const { series } = await admin.call<ReadingsResponse>(
      'GET',
      `/devices/${fridge.id}/readings?from=${from}&to=${to}`,
    );
    assert.deepEqual(
      series.map(({ metric, unit, mean }) => [metric, unit, mean]),
      [['temperature', 'Cel', [4, 12]]],
    );
    await eventually(async () => {
      const { items } = await admin.call<{ items: Alert[] }>('GET', '/alerts?state=active');
      assert.deepEqual(
        items.filter(({ device }) => device?.id === fridge.id).map(({ rule }) => rule.id),
        [TOO_WARM.id],
      );
    });
  });

  test('the jobs service backtests a stricter rule on stored readings', async () => {
    const fridge = FRIDGES.jobs;
    await report(fridge, 2, 6, 2, 12);
    await assertCommitted(fridge.id, [2, 6, 2, 12]);
    const { version: _version, enabled: _enabled, ...active } = TOO_WARM;
    const rule = { ...active, scope: { metrics: ['temperature'], devices: [fridge.id] }, limit: 5, clear_limit: 4 };
    const { id } = await admin.call<{ id: string }>('POST', '/rules/backtests', { rule });
    const { state, problem, result } = await eventually(async () => {
      const job = await admin.call<JobDetails>('GET', `/jobs/${id}`);
      assert.ok(job.ended_at !== null, `the backtest is still ${job.state}`);
      return job;
    });
    assert.deepEqual([state, problem], ['done', null]);
    assert.ok(result?.kind === 'rule-backtest');
    assert.deepEqual(result.told.map(({ device, strongest }) => `${device}: ${strongest}`).sort(), [
      `${fridge.id}: 12`,
      `${fridge.id}: 6`,
    ]);
  });

  test('a gateway signs the messages of an adopted sensor, and they are stored', async () => {
    const { connections: stores, consoleUrl, folder } = platform;
    const [port, secret] = [await findFreePort(), randomBytes(16).toString('hex')];
    const [secretPath, mappingsPath] = [join(folder, 'webhook-secret'), join(folder, 'mappings.json')];
    await writeFile(secretPath, secret);
    await writeFile(
      mappingsPath,
      JSON.stringify([{ topic: '/well', device: 'well', fields: { cm: ['level', 'cm'] } }]),
    );
    const context = { stores, redisUrl: platform.stores.redisUrl, consoleUrl, folder, onStart: endWithTests };
    const args = ['--webhook-port', `${port}`, '--webhook-secret-file', secretPath, '--mappings', mappingsPath];
    await using site = await GatewaySite.open(context, 'farm', args);
    const measure = async (cm: number): Promise<void> => {
      const request = { method: 'POST', headers: { authorization: `Bearer ${secret}` }, body: JSON.stringify({ cm }) };
      assert.equal((await fetch(`http://127.0.0.1:${port}/well`, request)).status, 202);
    };
    await site.adopt([{ sensor: 'well' }], () => measure(150));
    await measure(175);
    await site.reaches('gateway_readings_sent_total', 2);
    await assertCommitted('well', [1.5, 1.75]);
  });

  test('broker-logins writes the login of a new device, whose password is its API key', async () => {
    const [folder, passwordPath] = [join(platform.folder, 'logins'), join(platform.folder, 'ingest-password')];
    await mkdir(folder);
    await writeFile(passwordPath, randomBytes(16).toString('hex'));
    const args = ['--folder', folder, '--ingest-password-file', passwordPath];
    const settings = { DATABASE_URL: platform.stores.databaseUrl, REDIS_URL: platform.stores.redisUrl };
    await using sidecar = await startProgram('scripts/broker-logins.js', args, settings);
    const untilLoginOf = (user: string): Promise<string> =>
      eventually(async () => {
        const lines = (await readFile(join(folder, 'passwords'), 'utf8').catch(() => '')).split('\n');
        const login = lines.find((line) => line.startsWith(`${user}:`));
        return login ?? assert.fail(`${user} has no login\n${sidecar.running.lastLines().join('\n')}`);
      });
    await untilLoginOf('_ingest');

    const device = { id: 'meter', public_key: Buffer.from(new DeviceKey('1').publicKey).toString('base64url') };
    const { api_key: apiKey } = await admin.call<{ api_key: string }>('POST', '/devices', device);
    const [, , iterations, salt = '', hash] = (await untilLoginOf(device.id)).split('$');
    const derived = pbkdf2Sync(apiKey, Buffer.from(salt, 'base64'), Number(iterations), 64, 'sha512');
    assert.equal(hash, derived.toString('base64'), 'the password is not the API key');
  });
});
