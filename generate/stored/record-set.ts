/** Takes one release through a scene, stops it, and leaves what it has stored in a folder. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { DEFAULT_SHARD_COUNT } from '../../contracts/redis/shard.ts';
import { DAY_S } from '../../core/time/units.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { eventually } from '../../testbed/eventually.ts';
import type { Release } from '../../testbed/releases/releases.ts';
import { withRedis } from '../../testbed/stack/clients.ts';
import { findPlatformPorts } from '../../testbed/stack/local-run.ts';
import { startPostgresServer, type PostgresServer } from '../../testbed/stack/postgres-server.ts';
import { startRedisServer } from '../../testbed/stack/redis-server.ts';
import { startService } from '../../testbed/stack/service.ts';
import { countRows, DOWNTIME_S, loadAlerts, readAnswer } from '../../testbed/stored/facts.ts';
import { OutsideWorld } from '../../testbed/stored/outside-world.ts';
import type { Sensor } from '../../testbed/stored/sensor.ts';
import { BACKUP_PASSPHRASE, partsOf, type DatabaseKind } from '../../testbed/stored/stored-set.ts';
import * as alerts from './alerts.ts';
import { connectGateway, fillQueue } from './gateway.ts';
import { Installation } from './installation.ts';
import * as people from './people.ts';
import * as records from './records.ts';

interface Recording {
  readonly release: Release;
  readonly kind: DatabaseKind;
  readonly tree: string;
  readonly folder: string;
  readonly scratch: string;
}

/** In this order, each with the first release that can do it. Add the new kinds of data of each release here. */
const STEPS: readonly (readonly [Release, (site: Installation) => Promise<void>])[] = [
  ['0.2.0', people.addAccounts],
  ['0.2.0', alerts.addQuietRules],
  ['0.2.0', people.addChannelsAndRoutes],
  ['0.4.0', people.addResident],
  ['0.1.0', alerts.raiseThreshold],
  ['0.3.0', alerts.raiseRange],
  ['0.1.0', alerts.raiseRate],
  ['0.1.0', alerts.raiseDeviation],
  ['0.1.0', alerts.raiseGeofence],
  ['0.6.0', alerts.raiseFormula],
  ['0.7.0', alerts.raiseSiteLimit],
  ['0.8.0', alerts.raiseConsumption],
  ['0.1.0', records.cancelAlert],
  ['0.3.0', records.manageDevices],
  ['0.2.0', records.runBacktest],
  ['0.1.0', alerts.raiseEarthquake],
  ['0.2.0', people.untilDeliveriesWait],
  ['0.1.0', alerts.raiseAbsence],
  ['0.3.0', records.followCatalogue],
  ['0.2.0', people.addMail],
];

/** Each start writes these again, and they name the machine's folders. */
const GENERATED = ['logs', 'mosquitto', 'pglite-postgis', 'redis/redis.conf', 'reserve'];

export async function recordSet(recording: Recording): Promise<void> {
  const { LD_PRELOAD = '', OTHER_TIME_AHEAD_S = '' } = process.env;
  const environment = { LD_PRELOAD, OTHER_TIME_AHEAD_S };
  await using postgres = recording.kind === 'postgres' ? await startPostgresServer({ environment }) : undefined;
  await postgres?.administer('CREATE DATABASE telltale');
  await using outside = await new OutsideWorld().start();
  const ports = await findPlatformPorts();
  await using site = new Installation({ ...recording, ports, databaseUrl: postgres?.url('telltale'), outside });
  await site.start();

  const firstDayMs = Date.now();
  await records.liveThroughDay(site);
  if (site.isSince('0.4.0')) {
    await site.stop();
    environment.OTHER_TIME_AHEAD_S = String(Number(OTHER_TIME_AHEAD_S) + 3 * DAY_S);
    Object.assign(process.env, environment);
    await postgres?.restart();
    await site.start();
    await records.closeDay(site, firstDayMs);
  }
  for (const [since, step] of STEPS) if (site.isSince(since)) await step(site);

  {
    await using gateway = site.isSince('0.3.0') ? await connectGateway(site) : undefined;
    const late = await prepareDueAlerts(site);
    await noteFacts(site);
    await site.stop();
    if (gateway !== undefined) await fillQueue(site, gateway);
    await leaveStores(site, late, postgres);
  }
  site.facts.stoppedMs = Date.now();
  const parts = partsOf(recording.folder);
  await writeFile(parts.facts, JSON.stringify(site.facts));
  for (const name of GENERATED) await rm(join(parts.data, name), { recursive: true, force: true });
}

/** Starts a duration that ends during the downtime, and leaves a dead letter. Returns a sensor that has sent nothing. */
async function prepareDueAlerts(site: Installation): Promise<Sensor> {
  await site.addRule(alerts.tooWarm('waiting'));
  await site.addRule({ ...alerts.tooWarm('slow'), duration_s: DOWNTIME_S });
  const [waiting, slow] = [await site.addSensor('waiting'), await site.addSensor('slow')];
  const timing = { endMs: Date.now() };
  await site.send(slow, [...alerts.air(14), { metric: 'level', values: [1] }], timing);
  await slow.send(site.ingestPort, [{ metric: 'level', values: [2] }], timing);
  site.facts.dueRules.push('waiting', 'slow');
  return waiting;
}

async function noteFacts(site: Installation): Promise<void> {
  const { facts, paths, database, admin } = site;
  // The worker and the notifier store what they have done within a second.
  await delay(2000);
  facts.alerts = await loadAlerts(database);
  if (site.isSince('0.2.0')) {
    for (const path of [...paths, ...facts.alerts.map(({ id }) => `/alerts/${id}`), '/audit'])
      facts.answers[path] = await readAnswer(admin, path);
    await site.run(['audit', 'verify']);
  }
  facts.rows = await countRows(database);
  await withRedis(site.redisUrl, async (redis) => {
    for (let shard = 0; shard < DEFAULT_SHARD_COUNT; shard += 1)
      facts.deadLetters += await redis.xlen(redisKeys.deadLetters(shard));
  });
}

/** Ingest runs alone, so its readings wait in the log. Then the stores are saved. */
async function leaveStores(site: Installation, sensor: Sensor, postgres: PostgresServer | undefined): Promise<void> {
  const { tree, folder, scratch } = site.options;
  const parts = partsOf(folder);
  await using redis = await startRedisServer(join(parts.data, 'redis'));
  {
    const port = await findFreePort();
    const settings = { REDIS_URL: redis.url, TELLTALE_INGEST_PORT: String(port) };
    await using _ingest = await startService('ingest', { tree, settings });
    const others = [
      { metric: 'door', values: [true] },
      { metric: 'mode', values: ['defrost'] },
    ];
    const hum = [{ metric: 'hum', unit: 'm/s2', values: Array.from({ length: 64 }, (_, index) => index / 8) }];
    site.facts.readings.push(
      ...(await sensor.send(port, [...alerts.air(14), ...others])),
      ...(await sensor.send(port, hum, { stepMs: 125 })),
    );
  }
  if (postgres !== undefined) {
    const url = postgres.url('telltale');
    execFileSync(join(postgres.installation.bin, 'pg_dump'), ['--no-owner', '--no-privileges', '-f', parts.dump, url]);
    // The dump names the server's build, and only the same psql knows the commands that pg_dump adds.
    const sql = await readFile(parts.dump, 'utf8');
    await writeFile(parts.dump, sql.replaceAll(/^(-- Dumped (from|by) |\\(un)?restrict ).*\n/gm, ''));
    if (site.isSince('0.4.0')) {
      const backups = join(scratch, 'backups');
      const settings = { DATABASE_URL: url, REDIS_URL: redis.url, TELLTALE_BACKUP_PASSPHRASE: BACKUP_PASSPHRASE };
      await site.run(['backup', backups], settings);
      const name = (await readdir(backups)).find((each) => each.endsWith('.backup'));
      await rename(join(backups, name ?? assert.fail('no archive was written')), parts.backup);
    }
  }
  // Redis rewrites its log like this whenever that has grown. Without compression, a search finds every text in it.
  await withRedis(redis.url, async (client) => {
    await client.config('SET', 'rdbcompression', 'no');
    await client.bgrewriteaof();
    await eventually(async () => assert.match(await client.info('persistence'), /aof_rewrite_in_progress:0/));
  });
}
