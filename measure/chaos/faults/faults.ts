import { setTimeout as delay } from 'node:timers/promises';
import { ADMITTED_PACK_FIELD } from '../../../contracts/redis/admitted-pack.ts';
import { DATA_PLANE } from '../../../contracts/services.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { MemberName } from '../stack/chaos-stack.ts';
import { WAYS } from '../stack/chaos-stack.ts';
import { readDetectionLags } from '../audit/detection-lags.ts';
import { countBacklog } from '../audit/backlog.ts';
import type { Fault } from './fault.ts';

/** From when on ingest refuses who sends much. */
const BEHIND_MS = 500;
/** Workers say how far behind they are once they have had their shards for ten seconds. */
const REPORTED_WITHIN_MS = 20_000;
const FIRST_PACKS_PER_S = 10;
const MORE = 1.3;
const MOST_PACKS_PER_S = 400;

const KILLED: readonly MemberName[] = [...DATA_PLANE, 'redis', 'postgres', 'mosquitto'];

/** SIGKILL: nothing is said or written any more; it stays away for a while. */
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

/** SIGSTOP: its connections stay open, it does not answer, and afterwards it goes on where it was. */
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

/** A worker that is started anew meanwhile has to detect all the same. */
const postgresAway: Fault = {
  name: 'postgres-away',
  touches: ['postgres', 'worker'],
  inject: async ({ stack, durations }) => {
    await stack.member('postgres').stop('SIGINT');
    await delay(durations.postgresAwayMs / 3);
    await stack.member('worker').kill9();
    // It is not ready without its database, and works.
    const started = stack.member('worker').start();
    await delay((durations.postgresAwayMs * 2) / 3);
    await stack.member('postgres').start();
    await started;
    return undefined;
  },
};

const redisAway: Fault = {
  name: 'redis-away',
  touches: ['redis'],
  inject: async ({ stack, durations }) => {
    await stack.member('redis').stop();
    await delay(durations.redisAwayMs);
    await stack.member('redis').start();
    return undefined;
  },
};

/** Of PostgreSQL. What it does then, with a full disk under its log, is to give up and recover. */
const diskFull: Fault = {
  name: 'postgres-disk-full',
  touches: ['postgres'],
  impossible: ({ stack }) =>
    stack.database.disk === undefined
      ? 'a small disk can be mounted by root only, and not in every container'
      : undefined,
  inject: async ({ stack, durations }) => {
    const { disk } = stack.database;
    if (disk === undefined) throw new Error('the disk is shared with others');
    const untilMs = performance.now() + durations.diskFullMs;
    let felt = false;
    while (performance.now() < untilMs) {
      await disk.fill();
      felt ||= await disk.isFelt();
      await delay(200);
    }
    await disk.free();
    await delay(1000);
    if (!stack.member('postgres').runs) await stack.member('postgres').start();
    return felt ? undefined : { problems: ['PostgreSQL took everything: its disk was not full'] };
  },
};

/** Every connection between the parts and of the devices, again and again. */
const connectionResets: Fault = {
  name: 'connection-resets',
  touches: ['ingest', 'worker', 'worker-2', 'redis', 'postgres', 'mosquitto'],
  inject: async ({ stack, durations, random }) => {
    const untilMs = performance.now() + durations.disturbedMs;
    while (performance.now() < untilMs) {
      const way = WAYS[Math.floor(random() * WAYS.length)] ?? 'redis';
      stack.drop(way);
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

/** Both stand still in turns, for about as long as a lease lasts, so that shards go to and fro. */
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
    // What a device measured by a clock that is far ahead lies in the future of the envelope that it signs again.
    return { rejections: ['schema-invalid'] };
  },
};

/** Nobody stores, until devices are told to come back later. */
const backlogFull: Fault = {
  name: 'backlog-full',
  touches: ['ingest', 'worker', 'worker-2'],
  inject: async ({ stack, durations, shardCount }) => {
    stack.setIngest({ TELLTALE_INGEST_MAX_BACKLOG: '20' });
    await stack.member('ingest').stop();
    await stack.member('ingest').start();
    const workers = [stack.member('worker'), stack.member('worker-2')];
    for (const worker of workers) await worker.freeze();
    const count = () => stack.withRedis((redis) => countBacklog(redis, shardCount));
    for (let [before, now] = [-1, await count()]; now > before; [before, now] = [now, await count()]) await delay(1000);
    await delay(durations.deadMs);
    for (const worker of workers) worker.resume();
    stack.setIngest({});
    await stack.member('ingest').stop();
    await stack.member('ingest').start();
    return undefined;
  },
};

/** What no worker can read, and what no database takes (NUL in a text), in the middle of what is good. */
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

/** Nothing can be written that makes Redis larger. What is in the log has to be stored and evaluated all the same. */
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

/** Large devices send twice as much as rules get done. */
const twiceTheLoad: Fault = {
  name: 'twice-the-load',
  touches: ['ingest', 'worker', 'worker-2', 'devices'],
  inject: async ({ stack, load, durations, shardCount }) => {
    const lags = () => stack.withRedis((redis) => readDetectionLags(redis, shardCount));
    const untilMs = performance.now() + REPORTED_WITHIN_MS;
    while ((await lags()).length < shardCount && performance.now() < untilMs) await delay(200);
    let packsPerS = FIRST_PACKS_PER_S;
    for (; !(await lags()).some((ms) => ms > BEHIND_MS); packsPerS *= MORE) {
      if (packsPerS > MOST_PACKS_PER_S) return { problems: ['detection keeps up with everything that is sent'] };
      await load.measureHeavily(packsPerS, 1000);
    }
    await load.measureHeavily(2 * packsPerS, durations.disturbedMs);
    const [small, large] = [load.ledger.putOff('small'), load.ledger.putOff('large')];
    return {
      alertsWithinS: 3,
      problems: [
        ...(small === 0 ? [] : [`${small} packs of small devices were refused`]),
        ...(large > 0 ? [] : ['nobody was refused: it was not too much']),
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

/** What the database of `npm start` has to survive too. */
export const KILLS: readonly Fault[] = [...kills, killEveryWorker];

export const FAULTS: readonly Fault[] = [
  ...KILLS,
  ...freezes,
  postgresAway,
  redisAway,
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
