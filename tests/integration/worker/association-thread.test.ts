import assert from 'node:assert/strict';
import { test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { TRIGGER_FIELD } from '../../../contracts/redis/trigger.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { appendPack } from '../../support/admitted-packs.ts';
import { describeTransitions, readTransitions } from '../../support/detecting.ts';
import { eventually } from '../../support/eventually.ts';
import { startService } from '../../support/process.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { atKm, earthquakeRules, packsOf, quakeAt, SPARSE_NETWORK } from '../../support/simulated-stations.ts';
import { untilAssociated } from '../../support/worker-progress.ts';
import { openWorkerStores, SHARD_COUNT } from '../../support/worker-stores.ts';

const STATIONS = SPARSE_NETWORK.slice(0, 4);
const [ORIGIN_S, CRASH_S, UNTIL_S] = [6, 20, 26];

/** The thread that parses the trigger "crash" throws once outside any handler, and "hang" blocks it for good. */
const FAULTS = `import { writeSync } from 'node:fs';
  import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
  const crashes = getEnvironmentData('crashes') ?? new Int32Array(new SharedArrayBuffer(4));
  setEnvironmentData('crashes', crashes);
  const { parse } = JSON;
  JSON.parse = (text, reviver) => {
    if (text === 'crash' && Atomics.add(crashes, 0, 1) === 0) queueMicrotask(() => { throw new Error('injected'); });
    if (text === 'hang' && writeSync(1, 'hanging\\n')) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
    return parse(text, reviver);
  };`;

test('association has its own thread', async (t) => {
  await using stores = await openWorkerStores();
  const { redis } = stores;
  const registry = new Registry(stores.database);
  await registry.registerDevices([
    deviceRegistration('fridge'),
    ...STATIONS.map(({ device, position }) => deviceRegistration(device, { position })),
  ]);
  await registry.applyRules([thresholdRule()]);
  await using worker = await startService('worker', {
    REDIS_URL: stores.server.url,
    DATABASE_URL: stores.databaseUrl,
    TELLTALE_SHARDS: String(SHARD_COUNT),
    NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(FAULTS)}`,
  });
  const readMetric = async (name: string): Promise<number> => {
    const text = await (await fetch(`${worker.adminUrl}/metrics`)).text();
    const lines = text.replaceAll(/\{service="worker"\}|,service="worker"|service="worker",/g, '').split('\n');
    return Number(lines.find((line) => line.startsWith(`${name} `))?.slice(name.length));
  };
  const inject = async (fault: string, logged: RegExp): Promise<void> => {
    await redis.xadd(redisKeys.triggers, '*', TRIGGER_FIELD, fault);
    await eventually(() => assert.match(worker.running.lastLines().join('\n'), logged));
  };

  await t.test('it starts with the first quorum rule, before any trigger', async () => {
    const connected = 'redis_connection_up{connection="worker-quorum"}';
    await eventually(async () =>
      assert.ok(
        (await readMetric('loop_pass_duration_seconds_count{loop="associate"}')) > 0,
        'association is not running',
      ),
    );
    assert.equal(await readMetric(connected), NaN);
    await registry.applyRules(earthquakeRules());
    await eventually(async () => assert.equal(await readMetric(connected), 1));
  });

  await t.test('a crash in mid-earthquake leaves one alert, which is updated further', async () => {
    const startUs = (Math.floor(Date.now() / 1000) - UNTIL_S) * 1e6;
    const motions = [quakeAt(atKm(0, 0), 6.5, ORIGIN_S, startUs)];
    const play = async (fromS: number, untilS: number) => {
      const packs = packsOf({ stations: STATIONS, startUs, motions, fromS, untilS });
      await Promise.all(
        packs.map(({ device, readings }) =>
          appendPack(redis, { device, readings: readings.map((r) => numberReading(r.metric, r.timeUs, r.value)) }),
        ),
      );
    };
    await play(0, CRASH_S);
    await eventually(async () => assert.notDeepEqual(await readTransitions(redis), []));
    await inject('crash', /the association thread crashed/);
    const before = (await readTransitions(redis)).length;
    await play(CRASH_S, UNTIL_S);
    await untilAssociated(redis);
    await eventually(async () => assert.ok((await readTransitions(redis)).length > before, 'there is no update'));
    const [raised, ...later] = (await readTransitions(redis)).map(({ transition }) => transition);
    assert.deepEqual(
      new Set(later.map(({ kind, alert_id: id }) => `${kind} ${id}`)),
      new Set([`updated ${raised?.alert_id}`]),
    );
    const labels = `rule_kind="quorum",kind="raised",severity="${raised?.severity}"`;
    assert.equal(await readMetric(`alert_transitions_total{${labels}}`), 1);
  });

  await t.test('while it is stuck, other rules raise alerts, its lag grows, and the worker can hand over', async () => {
    await inject('hang', /hanging/);
    await appendPack(redis, { device: 'fridge', readings: [numberReading('x', Date.now() * 1000, 99)] });
    await eventually(async () => assert.equal((await describeTransitions(redis)).at(-1), 'raised fridge 1'));
    const lagS = await readMetric('associate_lag_seconds');
    await eventually(async () => assert.ok((await readMetric('associate_lag_seconds')) > lagS, 'the lag stands still'));
    assert.deepEqual(await worker.running.stop(30_000), { code: 0, signal: null });
    assert.match(worker.running.lastLines().join('\n'), /released leases/);
  });
});
