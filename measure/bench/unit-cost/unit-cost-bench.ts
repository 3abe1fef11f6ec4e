import { setTimeout as delay } from 'node:timers/promises';
import type { Pool } from 'pg';
import type { FleetDevice } from '../../../firmware-sim/fleet/fleet-device.ts';
import { readRules } from '../../../cli/rules-file.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { PresenceCache } from '../../../services/worker/associate/presence-cache.ts';
import { createBenchFleet, createBenchRule } from '../../../testbed/load/bench-fleet.ts';
import { registerFleet } from '../../../testbed/load/register-fleet.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { openBenchStack, waitForRegistryVersion, loadBenchIngestConfig } from '../bench-stack.ts';
import type { Bench, BenchContext } from '../bench.ts';
import { Calibration, referenceSignatures } from '../calibration.ts';
import { SignatureVerifyBenchmark } from '../ingest/signature-verify-benchmark.ts';
import { readResidentBytes } from '../process-cost.ts';
import { FleetLoadRunner, type LoadRoundResult } from './fleet-load-runner.ts';
import { countMinuteRollups, readDatabaseBytes, readRedisBytesByKeyType, readRedisInfoField } from './stored-bytes.ts';
import {
  HIGH_LOAD_PACKS_PER_S,
  DEVICE_COUNT,
  READINGS_PER_PACK,
  buildUnitCostReport,
  type UnitCosts,
} from './unit-cost-report.ts';

/** Time between packs at low load, at which they are not batched. A fixed rate would overload a slow machine. */
const QUIET_INTERVAL_SIGNATURES = referenceSignatures(2.5);
/** Unmeasured packs of each device that warm up the JIT compiler. */
const WARM_UP_PACKS = 10;
const WARM_UP_DEVICES = 500;
/** A subset that fits in a verify thread's public key cache; the full fleet does not. */
const KNOWN = { devices: 2000, packs: 10 } as const;
/** Presence polling, as while triggers wait for a quorum. */
const LISTEN = { times: 20, everyMs: 250 } as const;
const REFERENCE_MS = 2000;
const RULES = 'deploy/rules/earthquake-dense.json';

async function runUnitCost(context: BenchContext): Promise<Report> {
  const { stop, progress } = context;
  await using stack = await openBenchStack(context);
  const { redis, database } = stack;
  // An AOF rewrite would hide how many bytes are appended.
  await redis.config('SET', 'auto-aof-rewrite-percentage', 0);
  progress(`${DEVICE_COUNT} devices: making their keys and registering them`);
  const all = createBenchFleet(DEVICE_COUNT + WARM_UP_DEVICES);
  const empty = await readSizes(redis, database);
  const version = await registerFleet(database, all, [createBenchRule(), ...readRules(RULES)], stop);
  const worker = await stack.start('worker');
  await waitForRegistryVersion(redis, version, stop);
  const registered = await readSizes(redis, database);
  const ingest = await stack.start('ingest');
  const pids = {
    ingest: ingest.pid,
    worker: worker.pid,
    redis: stack.pidOf('redis'),
    postgres: stack.pidOf('postgres'),
  };
  const shards = loadBenchIngestConfig().shardCount;
  const rounds = new FleetLoadRunner({ ingest, worker, pids, shards, stop });
  const socketBytes = await rounds.measureSocket();
  const reference = new SignatureVerifyBenchmark();
  reference.sample(REFERENCE_MS);
  const quietPerS = Math.round(1000 / new Calibration(reference.usEach).toMs(QUIET_INTERVAL_SIGNATURES));
  const { costs, bytes } = await measure(rounds, all, quietPerS, { redis, database, progress });
  reference.sample(REFERENCE_MS);
  const listening = await measureListening(redis, shards);
  return buildUnitCostReport({
    costs,
    listening,
    verifyUs: 1e6 / reference.perS,
    bytes: {
      redis_registry_device: (registered.memory - empty.memory) / all.length,
      postgres_registry_device: (registered.registry - empty.registry) / all.length,
      ...bytes,
      ingest_idle_socket: socketBytes,
      ingest_resident: readResidentBytes(pids.ingest),
      worker_resident: readResidentBytes(pids.worker),
    },
    problems: rounds.problems,
  });
}

async function measureListening(redis: Redis, shards: number): Promise<number> {
  const devices = new PresenceCache(redis, shards);
  await devices.read(Date.now() * 1000);
  const [before, beganMs] = [process.cpuUsage(), performance.now()];
  for (let time = 0; time < LISTEN.times; time += 1) {
    await devices.read(Date.now() * 1000);
    await delay(LISTEN.everyMs);
  }
  const { user, system } = process.cpuUsage(before);
  return (user + system) / (performance.now() - beganMs);
}

interface Stores {
  readonly redis: Redis;
  readonly database: Pool;
  readonly progress: (line: string) => void;
}

async function measure(
  rounds: FleetLoadRunner,
  all: readonly FleetDevice[],
  quietPerS: number,
  { redis, database, progress }: Stores,
): Promise<{ readonly costs: UnitCosts; readonly bytes: Readonly<Record<string, number>> }> {
  const devices = all.slice(0, DEVICE_COUNT);
  const allOnce = { devices, packs: 1, readings: READINGS_PER_PACK, perS: HIGH_LOAD_PACKS_PER_S };
  const someOften = { ...allOnce, devices: devices.slice(0, KNOWN.devices), packs: KNOWN.packs };
  const slowly = { readings: READINGS_PER_PACK, perS: quietPerS };
  progress('warming up');
  await rounds.measureEndToEnd({ ...slowly, devices: all.slice(DEVICE_COUNT), packs: WARM_UP_PACKS });
  const idle = await rounds.measureIdle();
  const before = await readSizes(redis, database);
  progress(`${quietPerS} packs a second`);
  const some = devices.slice(0, DEVICE_COUNT / 2);
  const quiet = await rounds.measureEndToEnd({ ...slowly, devices: some, packs: 1 });

  progress(`${HIGH_LOAD_PACKS_PER_S} packs a second, with the worker paused`);
  rounds.pauseWorker();
  let busy: readonly [LoadRoundResult, LoadRoundResult];
  let logged: Sizes;
  const beforeLog = await readSizes(redis, database);
  try {
    busy = [await rounds.measureAdmission(allOnce), await rounds.measureAdmission(someOften)];
    logged = await readSizes(redis, database);
  } finally {
    rounds.resumeWorker();
  }
  progress('the worker catches up');
  const storing = await rounds.measureStorage(busy);
  const after = await readSizes(redis, database);
  const idleHeard = await rounds.measureIdle();
  const state = await readRedisBytesByKeyType(redis);

  progress('the same with one reading in a pack');
  rounds.pauseWorker();
  let single: readonly [LoadRoundResult, LoadRoundResult];
  try {
    const plan = { ...allOnce, readings: 1 };
    single = [await rounds.measureAdmission(plan), await rounds.measureAdmission(plan)];
  } finally {
    rounds.resumeWorker();
  }
  const storingSingle = await rounds.measureStorage(single);

  const packs = busy[0].accepted + busy[1].accepted;
  const stored = (quiet.accepted + packs) * READINGS_PER_PACK;
  const perDevice = (purpose: string): number => (state.get(purpose) ?? 0) / all.length;
  return {
    costs: {
      quietPerS,
      idle,
      idleHeard,
      quiet: quiet.usPerPack,
      storing,
      storingSingle,
      busyUnknown: busy[0].usPerPack,
      busyKnown: busy[1].usPerPack,
    },
    bytes: {
      redis_replay_device: perDevice('replay'),
      redis_limit_device: perDevice('limit'),
      redis_heard_device: perDevice('heard'),
      redis_detect_device: perDevice('detect'),
      redis_entry: (logged.log - beforeLog.log) / packs,
      redis_entry_aof: (logged.appended - beforeLog.appended) / packs,
      redis_pack_aof: (after.appended - before.appended) / (quiet.accepted + packs),
      postgres_reading: (after.readings - before.readings) / stored,
      postgres_minute_row: after.rollups / (await countMinuteRollups(database)),
      postgres_wal_reading: (after.wal - before.wal) / stored,
    },
  };
}

/** Current sizes in bytes. */
interface Sizes {
  readonly memory: number;
  /** The part of `memory` used by the readings streams. */
  readonly log: number;
  readonly appended: number;
  readonly readings: number;
  readonly rollups: number;
  readonly registry: number;
  readonly wal: number;
}

async function readSizes(redis: Redis, database: Pool): Promise<Sizes> {
  return {
    memory: await readRedisInfoField(redis, 'used_memory'),
    log: (await readRedisBytesByKeyType(redis)).get('readings') ?? 0,
    appended: await readRedisInfoField(redis, 'aof_current_size'),
    ...(await readDatabaseBytes(database)),
  };
}

export const unitCostBench: Bench = {
  name: 'unit-cost',
  description: 'CPU, memory and disk cost per message, reading and device, by component; no targets',
  run: runUnitCost,
};
