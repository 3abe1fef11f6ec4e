import { test } from 'node:test';
import * as fc from 'fast-check';
import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import { ADMITTED_PACK_FIELD, serialiseAdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { serialiseRegistryChange } from '../../../contracts/redis/registry-change.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import {
  createDetecting,
  projectDevice,
  projectRule,
  readTransitions,
  type Detecting,
} from '../../support/detecting.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { histories, WITH_FORMULAS } from '../../support/series/histories.ts';
import { DEVICE, playAgainstOracle, type ShardUnderTest } from '../../support/series/play-history.ts';
import { openWorkerStores, SHARD_COUNT } from '../../support/worker-stores.ts';

const RUNS = Number(process.env['TELLTALE_TEST_RUNS'] ?? 40);
const MAX_COMMANDS = 24;
const SHARD = shardOf(DEVICE, SHARD_COUNT);
const STILL_BEATING_MS = 4e12;

async function readTold(redis: Redis): Promise<readonly Transition[]> {
  const [live, past] = await Promise.all([readTransitions(redis), redis.xrange(redisKeys.pastAlerts, '-', '+')]);
  return [
    ...live.map(({ transition }) => transition),
    ...past.flatMap(([, [, json]]) => JSON.parse(json!) as Transition[]),
  ];
}

/** The worker's own loop on a real Redis, whose clock the history sets. A killed worker is abandoned as it is. */
function shardInRedis(redis: Redis, clock: ManualClock): ShardUnderTest {
  let worker: Detecting | undefined;
  const told: Transition[] = [];
  let projected = '';
  let version = 0;
  let token = 0;
  let logUs = 0;
  let isReading = true;
  let outages: readonly (readonly [number, number])[] = [];
  const reader = {
    eval: () => Promise.resolve([logUs / 1e6, 0]),
    call: (name: string, args: unknown[]) => {
      const withoutWaiting = args.includes('BLOCK') ? args.toSpliced(args.indexOf('BLOCK'), 2) : args;
      return isReading ? redis.call(name, withoutWaiting as string[]) : Promise.resolve(null);
    },
  } as unknown as Redis;
  const pass = () => worker!.loop.pass(new Map([[SHARD, token]]));
  const writeHeartbeat = () => {
    const ended = outages.filter(([, toUs]) => toUs < Infinity).map(([from, to]) => `${from / 1000}-${to / 1000},`);
    const ongoing = outages.find(([, toUs]) => toUs === Infinity);
    const last = ongoing === undefined ? STILL_BEATING_MS : ongoing[0] / 1000;
    return redis.hset(redisKeys.ingestHeartbeat, { last, outages: ended.join('') });
  };
  return {
    async project(rules, device, maintenance) {
      if (maintenance !== undefined) await redis.hset(redisKeys.maintenance, DEVICE, JSON.stringify(maintenance));
      await Promise.all([projectDevice(redis, DEVICE, device), ...rules.map((rule) => projectRule(redis, rule))]);
      // As the projector does, say whether the device has changed too.
      const devices = JSON.stringify(device) === projected ? [] : [DEVICE];
      const change = serialiseRegistryChange(String(version), String((version += 1)), devices);
      await redis.mset(redisKeys.registryChange, change, redisKeys.registryVersion, version);
      projected = JSON.stringify(device);
      worker?.view.clear();
    },
    setOutages: (known) => void (outages = known),
    async append(pack) {
      const id = `${pack.received_us / 1000}-*`;
      await redis.xadd(redisKeys.readings(SHARD), id, ADMITTED_PACK_FIELD, serialiseAdmittedPack(pack));
      if (worker !== undefined) await this.work(pack.received_us);
    },
    async work(nowUs) {
      await writeHeartbeat();
      if (worker === undefined) {
        worker = createDetecting({ reader, redis });
        token += 1;
      } else if (nowUs > logUs) {
        // A pass in which the worker only learns of outages, as it would have in the meantime.
        clock.advance(1000);
        isReading = false;
        await pass();
        await redis.ping();
        isReading = true;
      }
      logUs = nowUs;
      await pass();
      // Timers are looked at less often in a pass that follows entries.
      clock.advance(50);
      await pass();
      told.splice(0, Infinity, ...(await readTold(redis)));
    },
    checkpoint: () => worker?.loop.checkpoint(),
    async kill() {
      await worker?.loop.untilWritten();
      worker = undefined;
    },
    told,
  };
}

test('alerts follow the readings through Redis, whenever workers are killed', async () => {
  await using stores = await openWorkerStores('postgres://unused');
  using clock = new ManualClock('performance.now');
  const check = async (drawn: ReturnType<typeof histories>, numRuns: number) =>
    await fc.assert(
      fc.property(drawn, async (events) => {
        await stores.redis.flushdb();
        const shard = shardInRedis(stores.redis, clock);
        try {
          for (const step of playAgainstOracle(events, shard)) await step;
        } finally {
          await shard.kill();
        }
      }),
      { numRuns },
    );
  await check(histories(MAX_COMMANDS), RUNS);
  await check(histories(MAX_COMMANDS, WITH_FORMULAS), Math.ceil(RUNS / 4));
});
