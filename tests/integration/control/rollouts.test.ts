import assert from 'node:assert/strict';
import { generateKeyPairSync, hash } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import type { RolloutDetails } from '../../../contracts/api/rollouts.ts';
import {
  formatManifest,
  parseConfig,
  type DeviceConfig,
  type DeviceStatus,
} from '../../../contracts/protocol/management.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { advanceRollouts } from '../../../control/fleet/rollouts/advance-rollouts.ts';
import { startRollout, updateRollout } from '../../../control/fleet/rollouts/change-rollouts.ts';
import { uploadFirmwareImage } from '../../../control/fleet/rollouts/firmware-images.ts';
import { observeFleet } from '../../../control/fleet/rollouts/observe-fleet.ts';
import { RolloutReconciler } from '../../../control/fleet/rollouts/rollout-reconciler.ts';
import { resealSecrets } from '../../../control/security/secrets/reseal.ts';
import { RegistryReader } from '../../../control/system/health/read-registry.ts';
import { verifyText } from '../../../firmware-sim/device/verify-text.ts';
import { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';
import { AlertLog } from '../../../platform/redis/alert-log/alert-log.ts';
import { recordStatus } from '../../../platform/redis/device-management.ts';
import { QUORUM_RULES } from '../../../testbed/alerts/quorums.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { archiveOf, createScratchFolder, succeeds } from '../../support/backups.ts';
import { transitionRequest } from '../../../testbed/alerts/alert-requests.ts';
import { runTelltale } from '../../support/command-line.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../../support/eventually.ts';
import { FENCE } from '../../support/held.ts';
import { ObservedRegion, PLACES } from '../../support/observed-region.ts';
import { createPersistGroups } from '../../support/persisting.ts';
import { seededBytes } from '../../support/seeded.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { openWorkerStores, SHARD_COUNT, type WorkerStores } from '../../support/worker-stores.ts';

const KEY = KeyRing.createKey('first');

/** Stations `s1`, `s2`… with the tag `town`, of which a quorum needs two. The test reports for them. */
async function openTown(count: number) {
  const stores = await openWorkerStores();
  const { redis, database } = stores;
  await redis.set(redisKeys.shardCount, SHARD_COUNT);
  const ids = Array.from({ length: count }, (_, index) => `s${index + 1}`);
  await new Registry(database).registerDevices(
    ids.map((id) => deviceRegistration(id, { position: PLACES.north, tags: ['town'] })),
  );
  const trigger = thresholdRule({ id: 'shaking', emits: 'trigger', status: 'Actual' });
  return { ids, ...operateTown(stores, await ObservedRegion.open(stores, [trigger, ...QUORUM_RULES.slice(0, 1)])) };
}

function operateTown(stores: WorkerStores, region: ObservedRegion) {
  const { redis } = stores;
  const settings = { DATABASE_URL: stores.databaseUrl, REDIS_URL: stores.server.url };
  const telltale = (line: string) => runTelltale(line.split(' '), settings);
  const json = async (line: string): Promise<RolloutDetails> => {
    const { code, stdout, stderr } = await telltale(`${line} --json`);
    assert.equal(code, 0, stderr);
    return JSON.parse(stdout) as RolloutDetails;
  };
  const configOf = async (id: string): Promise<DeviceConfig | undefined> => {
    const parsed = parseConfig((await redis.hget(redisKeys.deviceConfigs, id)) ?? '');
    if (parsed) assert.ok(verifyText((await redis.get(redisKeys.configKey)) ?? '', parsed.signed, parsed.signature));
    return parsed?.config;
  };
  /** Reports that the device has applied its newest configuration. */
  const report = async (id: string, changes: Partial<DeviceStatus> = {}) => {
    const status = { firmware: '1.0.0', board: 'esp32c3', uptime_s: 3600, config: (await configOf(id))?.version ?? 0 };
    await recordStatus(redis, id, { ...status, ...changes }, Date.now());
  };
  /** The readings are dated ahead, so that the test need not wait for warm-ups. */
  const send = async (...devices: string[]) => {
    const receivedUs = (Date.now() + 55_000) * 1000;
    await region.send(
      ...devices.map((device) => ({ device, receivedUs, readings: [numberReading('x', receivedUs, 0)] })),
    );
    await region.project();
  };
  /** Two passes, each by a new process as after a crash. Returns the rollout's state and that of each device. */
  const step = async (id: string): Promise<string> => {
    for (let pass = 0; pass < 2; pass += 1) await new RolloutReconciler(stores, KeyRing.parse(KEY)).pass();
    const { state, waiting_for: waitingFor, devices } = await json(`rollouts show ${id}`);
    const states = devices.sort((a, b) => a.id.localeCompare(b.id)).map((each) => each.reason ?? each.state);
    return `${waitingFor ?? state}: ${states.join(' ')}`;
  };
  const close = () => stores[Symbol.asyncDispose]();
  return { stores, telltale, json, configOf, report, send, step, [Symbol.asyncDispose]: close };
}

test('settings reach one device, then batches; a failed value is taken back, and a value can be cleared', async () => {
  await using town = await openTown(5);
  const { json, configOf, report, send, step } = town;
  for (const id of ['s1', 's2', 's3', 's4']) await report(id);
  await send('s1', 's2', 's3', 's5');
  const { id } = await json('rollouts start --tag town --sample-rate-hz 31.25 --batch-size 9');
  assert.equal(await step(id), 'running: updating pending pending pending no-status');
  assert.deepEqual([(await configOf('s1'))?.sampleRateHz, await configOf('s2')], [31.25, undefined]);
  await report('s1');
  assert.equal(await step(id), 'running: done updating updating pending no-status');
  for (const each of ['s2', 's3']) await report(each);
  assert.equal(await step(id), 'offline-devices: done done done pending no-status');
  await send('s4');
  await step(id);
  await report('s4');
  assert.equal(await step(id), 'done: done done done done no-status');

  const moving = await json('rollouts start s1 s2 --servers https://a.example,http://b.example:8080');
  await step(moving.id);
  const { version = 0, servers } = (await configOf('s1')) ?? {};
  assert.deepEqual(servers, ['https://a.example', 'http://b.example:8080']);
  await report('s1', { config: 0, config_failed: { version, reason: 'unreachable' } });
  assert.equal(await step(moving.id), 'stopped: unreachable pending');
  const { stdout: shown } = await town.telltale(`rollouts show ${moving.id}`);
  assert.match(shown, /^unreachable: .*check the addresses.*\n"done" means that one of the addresses works/m);
  const reverted = await configOf('s1');
  assert.deepEqual([reverted?.servers, reverted?.sampleRateHz, (reverted?.version ?? 0) > version], [[], 31.25, true]);

  // As after a restore, the device has seen a higher version than the database has. A forged version does not count.
  await report('s1', { config: version + 1000, config_failed: { version: 2 ** 32 - 1, reason: 'signature' } });
  const clearing = await json('rollouts start s1 --sample-rate-hz default');
  await step(clearing.id);
  assert.equal(await step(clearing.id), 'running: updating');
  const cleared = await configOf('s1');
  assert.deepEqual([cleared?.sampleRateHz, cleared?.version], [undefined, version + 1001]);
  await report('s1');
  assert.equal(await step(clearing.id), 'done: done');
  assert.match((await town.telltale('rollouts settings s1')).stdout, /as provisioned/);
  assert.match((await town.telltale('rollouts settings s2')).stdout, /sample_rate_hz 31.25/);
});

test('a rollout names the cancelled one that it waits for, and explains a missing firmware key', async () => {
  await using town = await openTown(3);
  const { stores, telltale, json, report, send, step } = town;
  const image = seededBytes(100);
  const manifest = { board: 'esp32c3', version: '2.0.0', size: image.length, sha256: hash('sha256', image) };
  valueOf(await uploadFirmwareImage(stores, ADMIN, { ...manifest, signature: 'A'.repeat(86) }, image));
  for (const id of town.ids) await report(id);
  await send(...town.ids);
  const first = await json('rollouts start s1 --sample-rate-hz 125');
  await step(first.id);
  await json(`rollouts cancel ${first.id}`);
  const { id } = await json('rollouts start s1 --firmware esp32c3/2.0.0');
  assert.equal(await step(id), 'other-rollout: pending');
  assert.match((await telltale(`rollouts show ${id}`)).stdout, new RegExp(`${first.id} .cancelled: 1 updating`));
  await report('s1');
  assert.equal(await step(id), 'running: updating');
  await report('s1', { update: { version: '2.0.0', state: 'failed', reason: 'unsupported' } });
  await step(id);
  assert.match((await telltale(`rollouts show ${id}`)).stdout, /^unsupported: the device has no firmware key/m);
});

test('rollouts share the spare stations, and only a global admin can accept a gap', async () => {
  await using town = await openTown(3);
  const { stores, json, report, send, step } = town;
  for (const id of town.ids) await report(id);
  await send(...town.ids);
  const [first, second] = [await json('rollouts start s1 --restart'), await json('rollouts start s2 --restart')];
  assert.deepEqual([await step(first.id), await step(second.id)], ['running: updating', 'spare-station: pending']);
  await report('s1', { uptime_s: 0 });
  assert.deepEqual([await step(first.id), await step(second.id)], ['done: done', 'spare-station: pending'], 'warm-up');
  assert.equal((await town.configOf('s1'))?.restart, undefined);
  assert.match((await town.telltale(`rollouts show ${second.id}`)).stdout, /no station to spare.*--allow-quorum-gap/);

  const gap = { state: 'running', allow_quorum_gap: true } as const;
  for (const actor of [{ ...ADMIN, zones: ['north'] }, { ...ADMIN, role: 'operator' } as const]) {
    const outcomes = [
      await updateRollout(stores, actor, second.id, gap),
      await startRollout(stores, actor, { tag: 'town', change: { servers: null } }),
      await startRollout(stores, actor, { tag: 'town', change: { firmware: { board: 'esp32c3', version: '2.0.0' } } }),
    ];
    assert.deepEqual(
      outcomes.map((each) => each.ok || each.error.code),
      ['forbidden', 'forbidden', 'forbidden'],
    );
  }
  await json(`rollouts resume ${second.id} --allow-quorum-gap`);
  assert.equal(await step(second.id), 'running: updating');
});

test('firmware is signed offline, withdrawn during an earthquake, and survives the loss of its Redis keys', async () => {
  await using town = await openTown(4);
  await using folder = await createScratchFolder();
  const { stores, telltale, json, configOf, report, send, step } = town;
  const [key, file, image] = [join(folder.path, 'key.pem'), join(folder.path, 'node.bin'), seededBytes(600_000)];
  const publicKey = (await runTelltale(['firmware', 'keygen', key], {})).stdout.trim();
  assert.match((await runTelltale(['firmware', 'keygen', key], {})).stderr, /already exists/);
  await writeFile(file, image);
  assert.match((await telltale(`firmware upload ${file}`)).stderr, /manifest.json is missing/);
  const sign = ['firmware', 'sign', file, '--key', key, '--board', 'esp32c3', '--firmware-version', '2.0.0'];
  assert.match((await runTelltale(sign, {})).stderr, /^warning: .* not an ESP-IDF application.*\nwrote/);
  for (const [content, error] of [
    [image.subarray(1), /has 599999 bytes, but its manifest says 600000/],
    [Buffer.from(image).reverse(), /does not have the SHA-256/],
    [image, /^warning: .* not an ESP-IDF application.*\nuploaded/],
    [image, /already uploaded as esp32c3 2.0.0/],
  ] as const) {
    await writeFile(file, content);
    assert.match((await telltale(`firmware upload ${file}`)).stderr, error);
  }

  for (const id of ['s1', 's2']) await report(id);
  await report('s3', { board: 'linux' });
  await report('s4', { firmware: '10.0.0' });
  await send(...town.ids);
  assert.match((await telltale('rollouts start s4 --firmware esp32c3/2.0.0')).stderr, /s4 runs a newer .*rebuild/);
  assert.match((await telltale('rollouts start s3 --firmware esp32c3/2.0.0')).stderr, /s3 has another board, linux/);
  const { id } = await json('rollouts start --tag town --firmware esp32c3/2.0.0');
  assert.equal(await step(id), 'running: updating pending other-board newer-firmware');
  const offer = (await configOf('s1'))?.firmware;
  assert.ok(offer && verifyText(publicKey, formatManifest(offer), offer.signature));
  const served = () => stores.redis.getBuffer(redisKeys.firmwareImage(offer.sha256));
  assert.match((await telltale('firmware delete esp32c3/2.0.0')).stderr, /needs this image/);

  const alerts = new AlertLog(stores.redis);
  const { evidence } = transitionRequest('raised', 1).transition;
  const origin = { ...PLACES.north, depth_m: 10_000, time_us: 1, error_m: 1 };
  const quake = { rule: 'earthquake', rule_kind: 'quorum', evidence: { ...evidence, origin } } as const;
  await alerts.append(transitionRequest('raised', 1, quake), FENCE);
  assert.match(await step(id), /^earthquake: withdrawing pending/);
  assert.equal((await configOf('s1'))?.firmware, undefined);
  await report('s1');
  assert.match(await step(id), /^earthquake: pending pending/);
  await alerts.append(transitionRequest('cleared', 2, quake), FENCE);
  assert.match(await step(id), /^running: updating pending/);

  const [pinned, lost] = [await stores.redis.get(redisKeys.configKey), await configOf('s1')];
  await stores.redis.del(...(await stores.redis.keys('tt:{manage}:*')), redisKeys.firmwareImage(offer.sha256));
  await step(id);
  assert.deepEqual([await stores.redis.get(redisKeys.configKey), await served()], [pinned, await readFile(file)]);
  assert.ok(((await configOf('s1'))?.version ?? 0) > (lost?.version ?? 0) && (await configOf('s2')), 'asked to report');
  await report('s1', { firmware: '2.0.0' });
  await report('s2');
  assert.match(await step(id), /^running: done updating/);

  await json(`rollouts cancel ${id}`);
  await step(id);
  await report('s2');
  assert.match(await step(id), /^cancelled: done pending/);
  assert.deepEqual([(await configOf('s2'))?.firmware, await served()], [undefined, null]);
  assert.match((await telltale(`rollouts resume ${id}`)).stderr, /is cancelled: start a new one/);
  assert.match((await telltale('firmware delete esp32c3/2.0.0')).stderr, /^deleted/);
});

test('the configuration key survives a rotation of the key ring, and an idle pass leaves the database alone', async () => {
  await using stores = await openWorkerStores();
  const { database, redis } = stores;
  await new RolloutReconciler(stores, KeyRing.parse(KEY)).pass();
  const [pinned, newKey] = [await redis.getdel(redisKeys.configKey), KeyRing.createKey('second')];
  valueOf(await resealSecrets({ database, keyRing: KeyRing.parse(`${newKey} ${KEY}`) }, ADMIN));
  const reconciler = new RolloutReconciler(stores, KeyRing.parse(newKey));
  await reconciler.pass();
  assert.deepEqual([pinned?.length, await redis.get(redisKeys.configKey)], [87, pinned]);

  let queries = 0;
  database.on('acquire', () => (queries += 1));
  await reconciler.pass();
  assert.equal(queries, 0);
  await redis.flushdb();
  await reconciler.pass();
  assert.equal(await redis.get(redisKeys.configKey), pinned);
});

test('two processes that see different stations start one batch between them', async () => {
  await using town = await openTown(4);
  const { database, redis } = town.stores;
  const { privateKey: key } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
  const observe = () => observeFleet(redis, new RegistryReader(redis));
  for (const id of town.ids) await town.report(id);
  const { id } = await town.json('rollouts start --tag town --restart');
  await town.send('s2', 's3', 's4');
  const earlier = await observe();
  await town.send('s1');
  const later = await observe();

  let [second, isOver] = [Promise.resolve(), false];
  await inTransaction(database, async (client) => {
    await advanceRollouts(client, earlier, key);
    second = inTransaction(database, (other) => advanceRollouts(other, later, key)).finally(() => (isOver = true));
    const blocked = 'SELECT FROM pg_locks WHERE NOT granted AND pg_backend_pid() = ANY(pg_blocking_pids(pid))';
    await eventually(async () => assert.ok(isOver || (await client.query(blocked)).rowCount === 1, 'still running'));
  });
  await second;
  const { devices } = await town.json(`rollouts show ${id}`);
  assert.deepEqual(
    devices.filter(({ state }) => state !== 'pending').map((device) => device.id),
    ['s2'],
  );
});

test('a backup brings back the configuration key, the images and a rollout, which can be resumed', async () => {
  await using town = await openTown(4);
  await using folder = await createScratchFolder();
  const { stores, telltale, json, report, step } = town;
  const image = seededBytes(300_000);
  const manifest = { board: 'esp32c3', version: '2.0.0', size: image.length, sha256: hash('sha256', image) };
  valueOf(await uploadFirmwareImage(stores, ADMIN, { ...manifest, signature: 'A'.repeat(86) }, image));
  for (const id of town.ids) await report(id);
  await town.send(...town.ids);
  const { id } = await json('rollouts start --tag town --firmware esp32c3/2.0.0');
  await step(id);
  await report('s1', { firmware: '2.0.0' });
  assert.equal(await step(id), 'running: done updating pending pending');
  const pinned = await stores.redis.get(redisKeys.configKey);
  const archive = await archiveOf(telltale(`backup ${folder.path} --json`));

  await using fresh = await openWorkerStores();
  // Other connection names count as running services.
  await fresh.redis.client('SETNAME', 'test');
  const settings = { DATABASE_URL: fresh.databaseUrl, REDIS_URL: fresh.server.url };
  await succeeds(runTelltale(['restore', archive, '--yes'], settings));
  await createPersistGroups(fresh.redis);
  const restored = operateTown(fresh, ObservedRegion.reopen(fresh));
  await restored.send(...town.ids);
  assert.equal(await restored.step(id), 'paused: done withdrawing pending pending');
  // It installed the image after the backup.
  await restored.report('s2', { firmware: '2.0.0' });
  await restored.json(`rollouts resume ${id}`);
  assert.equal(await restored.step(id), 'running: done done updating pending');
  assert.equal((await restored.configOf('s3'))?.firmware?.sha256, manifest.sha256);
  assert.equal(await fresh.redis.get(redisKeys.configKey), pinned);
  assert.deepEqual(await fresh.redis.getBuffer(redisKeys.firmwareImage(manifest.sha256)), image);
});
