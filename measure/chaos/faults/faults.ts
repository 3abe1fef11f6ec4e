import { setTimeout as delay } from 'node:timers/promises';
import { ADMITTED_PACK_FIELD } from '../../../contracts/redis/admitted-pack.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { countUnstoredPacks } from '../audit/backlog.ts';
import type { Fault } from './fault.ts';
import { DetectionLagReader } from '../../../services/ingest/overload/detection-lags.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { openDatabase } from '../../../testbed/stack/clients.ts';
import { PROXIED_SERVICES, type ChaosComponentName } from '../chaos-stack.ts';
import { DATA_PLANE_SERVICES } from '../../../testbed/stack/data-plane.ts';

/** Detection lag at which ingest starts shedding load from high-volume devices. */
const BEHIND_MS = 500;
/** Workers first report their lag ten seconds after acquiring their shards. */
const REPORTED_WITHIN_MS = 20_000;
const FIRST_PACKS_PER_S = 10;
const RAMP_FACTOR = 1.3;
const MAX_PACKS_PER_S = 400;

const KILLED: readonly ChaosComponentName[] = [...DATA_PLANE_SERVICES, 'redis', 'postgres', 'mosquitto'];

/** SIGKILL, so that nothing is flushed; the process stays down for `deadMs`. */
const kills: readonly Fault[] = KILLED.map((name) => ({
  name: `kill-${name}`,
  touches: [name],
  inject: async ({ stack, durations }) => {
    await stack.member(name).kill9();
    await delay(durations.deadMs);
    await stack.member(name).start();
    return undefined;
  },
}));

/** SIGSTOP: connections stay open but unresponsive until the process resumes. */
const freezes: readonly Fault[] = KILLED.map((name) => ({
  name: `freeze-${name}`,
  touches: [name],
  inject: async ({ stack, durations }) => {
    await stack.member(name).freeze();
    await delay(durations.frozenMs);
    stack.member(name).resume();
    return undefined;
  },
}));

const killEveryWorker: Fault = {
  name: 'kill-every-worker',
  touches: ['worker', 'worker-2'],
  inject: async ({ stack, durations }) => {
    const both = [stack.member('worker'), stack.member('worker-2')];
    await Promise.all(both.map((worker) => worker.kill9()));
    await delay(durations.deadMs);
    await Promise.all(both.map((worker) => worker.start()));
    return undefined;
  },
};

/** A worker that restarts during a database outage must still run detection. */
const postgresDown: Fault = {
  name: 'postgres-away',
  touches: ['postgres', 'worker'],
  inject: async ({ stack, durations }) => {
    await stack.member('postgres').stop();
    await delay(durations.postgresAwayMs / 3);
    await stack.member('worker').kill9();
    // Without its database the worker runs but is not ready, so do not wait for it yet.
    const started = stack.member('worker').start();
    await delay((durations.postgresAwayMs * 2) / 3);
    await stack.member('postgres').start();
    await started;
    return undefined;
  },
};

const redisDown: Fault = {
  name: 'redis-away',
  touches: ['redis'],
  inject: async ({ stack, durations }) => {
    await stack.member('redis').stop();
    await delay(durations.redisAwayMs);
    await stack.member('redis').start();
    return undefined;
  },
};

/** Whether creating a table of a few megabytes fails or crashes the database. */
async function rejectsWrites(url: string): Promise<boolean> {
  await using database = openDatabase(url);
  return await database.query('BEGIN; CREATE TABLE filler AS SELECT generate_series(1, 200000); ROLLBACK').then(
    () => false,
    () => true,
  );
}

/** Fills PostgreSQL's disk. When it cannot write its WAL, it crashes and recovers. */
const diskFull: Fault = {
  name: 'postgres-disk-full',
  touches: ['postgres'],
  impossible: ({ stack }) =>
    stack.disk === undefined ? 'a small disk can be mounted by root only, and not in every container' : undefined,
  inject: async ({ stack, durations }) => {
    const { disk } = stack;
    if (disk === undefined) throw new Error('the disk is shared with others');
    const untilMs = performance.now() + durations.diskFullMs;
    let wasFull = false;
    while (performance.now() < untilMs) {
      await disk.fill();
      wasFull ||= await rejectsWrites(stack.databaseUrl);
      await delay(200);
    }
    await disk.free();
    await delay(1000);
    if (!stack.member('postgres').isRunning) await stack.member('postgres').start();
    return wasFull ? undefined : { problems: ['PostgreSQL accepted all writes: its disk was not full'] };
  },
};

/** Repeatedly resets the connections between components and from devices. */
const connectionResets: Fault = {
  name: 'connection-resets',
  touches: ['ingest', 'worker', 'worker-2', 'redis', 'postgres', 'mosquitto'],
  inject: async ({ stack, durations, random }) => {
    const untilMs = performance.now() + durations.disturbedMs;
    while (performance.now() < untilMs) {
      const link = PROXIED_SERVICES[Math.floor(random() * PROXIED_SERVICES.length)] ?? 'redis';
      stack.drop(link);
      await delay(100 + random() * 400);
    }
    return undefined;
  },
};

const impatientClients: Fault = {
  name: 'impatient-clients',
  touches: ['devices'],
  inject: async ({ load, durations }) => {
    load.impatient = true;
    await delay(durations.disturbedMs);
    load.impatient = false;
    return undefined;
  },
};

/** Freezes the two workers alternately for about one lease TTL, so that shards keep changing owner. */
const rivalWorkers: Fault = {
  name: 'rival-workers',
  touches: ['worker', 'worker-2'],
  inject: async ({ stack, durations, random }) => {
    const untilMs = performance.now() + 2 * durations.disturbedMs;
    for (let turn = 0; performance.now() < untilMs; turn += 1) {
      const worker = stack.member(turn % 2 === 0 ? 'worker' : 'worker-2');
      await worker.freeze();
      await delay(2500 + random() * 2000);
      worker.resume();
      await delay(random() * 500);
    }
    return undefined;
  },
};

const clockJump: Fault = {
  name: 'clock-jump',
  touches: ['devices'],
  inject: async ({ load, durations }) => {
    for (const ms of [600_000, 0, -600_000, 0]) {
      load.jumpClocks(6, ms);
      await delay(durations.disturbedMs / 4);
    }
    // Readings stamped by a fast clock are in the future once the envelope is re-signed with the corrected time.
    return { rejections: ['schema-invalid'] };
  },
};

/** Freezes all workers until ingest applies backpressure. */
const backlogFull: Fault = {
  name: 'backlog-full',
  touches: ['ingest', 'worker', 'worker-2'],
  inject: async ({ stack, durations, shardCount }) => {
    stack.setIngest({ TELLTALE_INGEST_MAX_BACKLOG: '20' });
    await stack.member('ingest').stop();
    await stack.member('ingest').start();
    const workers = [stack.member('worker'), stack.member('worker-2')];
    for (const worker of workers) await worker.freeze();
    const count = () => stack.withRedis((redis) => countUnstoredPacks(redis, shardCount));
    for (let [before, now] = [-1, await count()]; now > before; [before, now] = [now, await count()]) await delay(1000);
    await delay(durations.deadMs);
    for (const worker of workers) worker.resume();
    stack.setIngest({});
    await stack.member('ingest').stop();
    await stack.member('ingest').start();
    return undefined;
  },
};

/** Entries that a worker cannot parse, and one that PostgreSQL rejects (NUL in text), to mix in with valid ones. */
const POISON = [
  'not a pack',
  '{"device":"chaos-0"}',
  JSON.stringify({
    device: 'chaos-0',
    key: 'k',
    nonce: 1,
    created_us: 0,
    received_us: 0,
    metrics: ['acc_x'],
    units: ['m/s2'],
    metric: [0],
    time_us: [1_790_000_000_000_000],
    value: ['a\u0000b'],
  }),
];

/** Redis rejects writes that need more memory. Entries already in the streams must still be stored and evaluated. */
const redisFull: Fault = {
  name: 'redis-full',
  touches: ['redis', 'worker', 'worker-2'],
  inject: async ({ stack, durations }) => {
    await stack.configureRedis('maxmemory', '1');
    await delay(durations.disturbedMs);
    await stack.configureRedis('maxmemory', '0');
    return undefined;
  },
};

/** High-volume devices send twice the load that detection can process. */
const twiceTheLoad: Fault = {
  name: 'twice-the-load',
  touches: ['ingest', 'worker', 'worker-2', 'devices'],
  inject: async ({ stack, load, durations, shardCount }) => {
    const lags = () => stack.withRedis((redis) => readDetectionLags(redis, shardCount));
    const untilMs = performance.now() + REPORTED_WITHIN_MS;
    while ((await lags()).length < shardCount && performance.now() < untilMs) await delay(200);
    let packsPerS = FIRST_PACKS_PER_S;
    for (; !(await lags()).some((ms) => ms > BEHIND_MS); packsPerS *= RAMP_FACTOR) {
      if (packsPerS > MAX_PACKS_PER_S) return { problems: ['detection keeps up with everything that is sent'] };
      await load.measureHeavily(packsPerS, 1000);
    }
    await load.measureHeavily(2 * packsPerS, durations.disturbedMs);
    const [small, large] = [load.ledger.deferred.get('small') ?? 0, load.ledger.deferred.get('large') ?? 0];
    return {
      alertsWithinS: 3,
      problems: [
        ...(small === 0 ? [] : [`${small} packs of small devices were rejected`]),
        ...(large > 0 ? [] : ['no pack was rejected: the platform was not overloaded']),
      ],
    };
  },
};

const poisonEntry: Fault = {
  name: 'poison-entry',
  touches: ['redis'],
  inject: async ({ stack, durations, shardCount, random }) => {
    for (const poison of POISON) {
      await stack.withRedis((redis) =>
        redis.xadd(redisKeys.readings(Math.floor(random() * shardCount)), '*', ADMITTED_PACK_FIELD, poison),
      );
      await delay(durations.disturbedMs / POISON.length);
    }
    return { deadLetters: POISON.length };
  },
};

/** The faults that also run against the embedded database. */
export const KILL_FAULTS: readonly Fault[] = [...kills, killEveryWorker];

export const FAULTS: readonly Fault[] = [
  ...KILL_FAULTS,
  ...freezes,
  postgresDown,
  redisDown,
  diskFull,
  connectionResets,
  impatientClients,
  rivalWorkers,
  clockJump,
  backlogFull,
  redisFull,
  twiceTheLoad,
  poisonEntry,
];

/** Detection lag in milliseconds for each shard that a worker has reported on. */
async function readDetectionLags(redis: Redis, shardCount: number): Promise<readonly number[]> {
  const lags = await new DetectionLagReader(redis, shardCount).read();
  return [...lags.values()].map(({ ms }) => ms);
}
