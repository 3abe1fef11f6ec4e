import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { generateKeyPairSync, hash } from 'node:crypto';
import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import type { RolloutDetails } from '../../../../contracts/api/rollouts.ts';
import {
  formatConfig,
  formatManifest,
  type DeviceConfig,
  type DeviceStatus,
  type FirmwareManifest,
} from '../../../../contracts/protocol/management.ts';
import { publicKeyTextOf, signText } from '../../../../platform/crypto/text-signature.ts';
import { createLogger } from '../../../../platform/log/logger.ts';
import * as management from '../../../../platform/redis/device-management.ts';
import { openRedis, type Redis } from '../../../../platform/redis/open-redis.ts';
import { findFreePort } from '../../../../runtime/process/free-port.ts';
import { findCommit } from '../../../../testbed/releases/build-release.ts';
import { PREVIOUS_RELEASE, type Release } from '../../../../testbed/releases/releases.ts';
import { openCertificates } from '../../../support/certificates.ts';
import { runTelltale } from '../../../support/command-line.ts';
import { eventually } from '../../../support/eventually.ts';
import { buildLinuxImage, startLinuxNode, startTlsServer, type NodeOptions } from '../../../support/linux-node.ts';
import { startPlatform, type TestPlatform } from '../../../support/platform.ts';
import { startService } from '../../../support/process.ts';

const run = promisify(execFile);
/** A trial takes two minutes. */
const DEADLINE_MS = 240_000;
const [OLD, NEW] = ['1.0.0', '1.1.0'];
const createKey = () => generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey;
const [configKey, firmwareKey] = [createKey(), createKey()];

interface World {
  readonly platform: TestPlatform;
  readonly redis: Redis;
  /** Paths of the programs. */
  readonly images: { readonly old: string; readonly new: string };
}

function connectTo({ stores }: TestPlatform) {
  const redis = openRedis(
    { url: stores.redisUrl, name: 'test', mode: 'offline-queue' },
    createLogger('test', 'silent'),
  );
  return Object.assign(redis, { [Symbol.dispose]: () => redis.disconnect() });
}

/** A device that the test can start repeatedly, and configure in place of the `jobs` service. */
async function addDevice({ platform, redis, images }: World, device: string, options: NodeOptions = {}) {
  let [token, version] = ['', 0];
  await platform.register(async (registry) => {
    const made = await registry.makeEnrolmentToken({ device });
    token = made.text;
    return made.version;
  });
  const state = join(platform.folder, `${device}.state`);
  const all = { url: platform.ingestUrl, device, state, sensor: 'adxl355', simulate: true, ...options } as const;
  const configure = async (values: Partial<DeviceConfig>) => {
    version += 1;
    const text = formatConfig({ device, version, ...values }, (signed) => signText(configKey, signed));
    await management.publishConfig(redis, device, version, text);
    return version;
  };
  return {
    state,
    configure,
    start: (command = images.old, env = {}) => startLinuxNode(all, token, { command, env }),
    offer: async (image: Buffer, changes: Partial<FirmwareManifest> = {}, served = image, key = firmwareKey) => {
      const manifest = { board: 'linux', version: NEW, size: image.length, sha256: hash('sha256', image), ...changes };
      await management.publishImage(redis, manifest.sha256, served);
      return await configure({ firmware: { ...manifest, signature: signText(key, formatManifest(manifest)) } });
    },
    reports: (expected: Partial<DeviceStatus>) =>
      eventually(async () => {
        const status = { update: undefined, ...(await management.readStatuses(redis, [device])).get(device)?.status };
        assert.deepEqual(status, { ...status, update: undefined, ...expected }, `${device}: ${JSON.stringify(status)}`);
      }, DEADLINE_MS),
  };
}

const UPDATABLE = { 'firmware-key': publicKeyTextOf(firmwareKey) };
const failed = (reason: string, version = NEW) => ({ firmware: OLD, update: { version, state: 'failed', reason } });

async function followRollouts(world: World): Promise<void> {
  const { platform } = world;
  const telltale = async (line: string) => {
    const settings = { DATABASE_URL: platform.stores.databaseUrl, REDIS_URL: platform.stores.redisUrl };
    const { code, stdout, stderr } = await runTelltale(line.split(' '), settings);
    assert.equal(code, 0, stderr);
    return stdout.trim();
  };
  const rollOut = async (change: string) => {
    const { id } = JSON.parse(await telltale(`rollouts start ${change} --json`)) as RolloutDetails;
    return await eventually(async () => {
      const { state, devices } = JSON.parse(await telltale(`rollouts show ${id} --json`)) as RolloutDetails;
      assert.notEqual(state, 'running');
      return devices.map((each) => each.reason ?? each.state).join();
    }, DEADLINE_MS);
  };
  await platform.start('jobs');
  const [key, file] = [join(platform.folder, 'key.pem'), join(platform.folder, 'node.bin')];
  const updatable = await addDevice(world, 'a', { 'firmware-key': await telltale(`firmware keygen ${key}`) });
  const plain = await addDevice(world, 'b', { sensor: 'lsm6dso' });
  await using a = await updatable.start();
  await using b = await plain.start();
  await Promise.all([updatable, plain].map((each) => each.reports({ firmware: OLD, board: 'linux', config: 0 })));

  const servers = `http://127.0.0.1:${await findFreePort()},${platform.ingestUrl}`;
  assert.equal(await rollOut(`a --sample-rate-hz 125 --send-interval-ms 500 --servers ${servers}`), 'done');
  assert.match(a.log, /switched to ingest/);
  assert.equal(await rollOut('b --sample-rate-hz 125'), 'unsupported');
  assert.equal(await rollOut('a b --restart'), 'done,done');
  await Promise.all([updatable, plain].map((each) => each.reports({ reset_cause: 'restart' })));

  copyFileSync(world.images.new, file);
  await telltale(`firmware sign ${file} --key ${key} --board linux --firmware-version ${NEW}`);
  await telltale(`firmware upload ${file}`);
  assert.equal(await rollOut(`a --firmware linux/${NEW}`), 'done');
  assert.equal(await rollOut(`b --firmware linux/${NEW}`), 'unsupported');
  await updatable.reports({ firmware: NEW, reset_cause: 'update' });
  await Promise.all([a.stop(), b.stop()]);
  assert.doesNotMatch(a.log + b.log, /are lost/);

  await using again = await updatable.start();
  await updatable.reports({ firmware: NEW, reset_cause: 'unknown' });
  await again.until('at 125 Hz', () => Math.abs(again.counter('rate_hz') / 1.01 - 125) < 1);
}

async function refuseImages(world: World): Promise<void> {
  const device = await addDevice(world, 'refusing', UPDATABLE);
  await using node = await device.start();
  // Each differs from the image that the other nodes download.
  const variant = (tail: string) => Buffer.concat([readFileSync(world.images.new), Buffer.from(tail)]);
  const image = variant('a');
  for (const [expected, ...offer] of [
    [failed('hash'), image, {}, variant('b')],
    [failed('hash'), variant('c'), {}, image.subarray(0, 10_000)],
    [failed('hash'), variant('d'), {}, image.subarray(0, 8192)],
    [failed('older', '0.9.0'), image, { version: '0.9.0' }],
    [failed('board'), image, { board: 'esp32c3' }],
    [failed('signature'), image, {}, image, configKey],
  ] as const) {
    const [content, changes, served, key] = offer;
    await device.reports({ ...expected, config: await device.offer(content, changes, served, key) });
  }
  await node.delivers(100);
  assert.doesNotMatch(node.log, /restarting/);
}

async function rollBack(world: World, id: string, image: string, cause: string): Promise<void> {
  const device = await addDevice(world, id, UPDATABLE);
  await device.offer(Buffer.from(image));
  await using node = await device.start();
  await device.reports({ ...failed('rolled-back'), reset_cause: cause });
  await node.delivers(100);
  await node.stop();
}

async function revertServers(world: World): Promise<void> {
  const device = await addDevice(world, 'moved');
  await using certificates = await openCertificates();
  using untrusted = await startTlsServer(certificates, 'localhost', (socket) => socket.destroy());
  const version = await device.configure({ servers: [`http://127.0.0.1:${await findFreePort()}`, untrusted.url] });
  await using node = await device.start();
  await device.reports({ config: 0, config_failed: { version, reason: 'unreachable' } });
  await node.stop();
  assert.match(node.log, /not signed by a trusted authority/);
  assert.ok(node.counter('accepted') > 115 * 3 * 62.5 && node.counter('overflowed') === 0, 'readings were lost');
}

/** Where the power fails, and what the node reports afterwards. */
const KILLS: readonly (readonly [string, Partial<DeviceStatus>])[] = [
  ['before .managed 2', { firmware: NEW }],
  ['after .managed 2', { firmware: OLD, config_failed: { version: 1, reason: 'unreachable' } }],
  ['after .managed 3', { firmware: NEW }],
  ['before .managed 5', { firmware: NEW }],
  ['before .next 1', failed('rolled-back')],
  ['after .next 1', { firmware: NEW }],
  ['after .trial 1', failed('rolled-back')],
  ['before .image 1', failed('rolled-back')],
  ['after .image 1', { firmware: NEW }],
];

async function surviveKills(world: World): Promise<void> {
  const image = readFileSync(world.images.new);
  for (const [index, [step, expected]] of KILLS.entries()) {
    const device = await addDevice(world, `killed-${index}`, UPDATABLE);
    await device.offer(image);
    await using killed = await device.start(world.images.old, { KILL_AT: step });
    await killed.until(`killed ${step}`, () => killed.running.hasExited);
    assert.equal((await killed.running.exited).signal, 'SIGKILL', killed.log);
    await using node = await device.start();
    await device.reports({ ...expected, ...(expected.config_failed ? {} : { config: 1 }) });
    if (expected.firmware === OLD) await device.reports({ firmware: NEW, config: await device.offer(image) });
    await node.until('delivering', () => node.counter('accepted') > 0);
    await node.stop();
  }
}

/** Returns the program's path, or undefined if the history lacks the release. */
async function buildReleasedNode(folder: string, release: Release): Promise<string | undefined> {
  const commit = await findCommit(release);
  if (commit === undefined) return undefined;
  const tree = join(folder, release);
  mkdirSync(tree);
  await run('git', ['archive', '-o', join(tree, 'c.tar'), commit, 'clients/c']);
  await run('tar', ['-xf', 'c.tar'], { cwd: tree });
  await run('make', ['-C', 'clients/c/ports/linux', 'CFLAGS=-O0'], { cwd: tree });
  return join(tree, 'clients/c/ports/linux/telltale-node');
}

async function upgradeFromRelease(world: World, release: Release, released: string): Promise<void> {
  const device = await addDevice(world, `released-${release.replaceAll('.', '-')}`);
  const config = await device.configure({ sendIntervalMs: 500 });
  const states = [];
  for (const program of [released, world.images.old, released]) {
    await using node = await device.start(program);
    await node.delivers(100);
    if (program !== released) await device.reports({ firmware: OLD, config });
    // A node that stops while it tries a configuration keeps it as failed. Release 0.3.0 takes no configuration.
    else if (release !== '0.3.0') await device.reports({ config });
    await node.stop();
    states.push(readFileSync(device.state, 'hex'));
  }
  assert.equal(new Set(states).size, 1);

  rmSync(device.state);
  await using unenrolled = await device.start();
  await unenrolled.logs(/enrolment: /);
  assert.ok(!existsSync(`${device.state}.managed`), 'the pinned key outlived the enrolment');
}

async function failOver(world: World): Promise<void> {
  const port = await findFreePort();
  await using first = await startService('ingest', {
    ...world.platform.settingsOf('ingest'),
    TELLTALE_INGEST_PORT: String(port),
    TELLTALE_INGEST_ADMIN_PORT: String(await findFreePort()),
  });
  const device = await addDevice(world, 'several', { url: `http://127.0.0.1:${port},${world.platform.ingestUrl}` });
  await using node = await device.start();
  await node.delivers(100);
  first.running.signal('SIGSTOP');
  try {
    await node.logs(/switched to ingest/);
    await node.delivers(500);
    await node.stop();
  } finally {
    first.running.signal('SIGCONT');
  }
}

// The scenarios run in real time and mostly wait, so they run concurrently.
test('Linux nodes are managed remotely', { concurrency: true }, async (context) => {
  const images = { old: await buildLinuxImage(OLD), new: await buildLinuxImage(NEW) };
  await using withJobs = await startPlatform();
  await using platform = await startPlatform();
  using jobsRedis = connectTo(withJobs);
  using redis = connectTo(platform);
  await management.publishConfigKey(redis, publicKeyTextOf(configKey));
  const world = { platform, redis, images };
  // The oldest and the newest node. They are compiled first, because the compiler would starve the scenarios of CPU time.
  const released = new Map<Release, string | undefined>();
  for (const release of ['0.3.0', PREVIOUS_RELEASE] as const)
    released.set(release, await buildReleasedNode(platform.folder, release));
  await Promise.all([
    context.test('rollouts change their settings, restart them and update them', () =>
      followRollouts({ platform: withJobs, redis: jobsRedis, images }),
    ),
    context.test('a tampered, truncated, older, foreign or forged image is refused', () => refuseImages(world)),
    context.test('an image that never connects is rolled back', () =>
      rollBack(world, 'hanging', '#!/bin/sh\nexec sleep 600\n', 'watchdog'),
    ),
    context.test('an image that cannot start is rolled back', () =>
      rollBack(world, 'broken', 'not a program', 'panic'),
    ),
    context.test('unreachable servers are given up, and no reading is lost', () => revertServers(world)),
    context.test('a kill at each step of an update leaves a node that works and can update', () => surviveKills(world)),
    ...[...released].map(([release, program]) =>
      context.test(
        `release ${release} and this one share a state file`,
        { skip: program === undefined && `the history lacks ${release}` },
        () => upgradeFromRelease(world, release, program ?? ''),
      ),
    ),
    context.test('a node leaves a frozen server for the next, and delivers everything', () => failOver(world)),
  ]);
});
