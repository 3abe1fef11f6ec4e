import { setTimeout as delay } from 'node:timers/promises';
import type { Pool } from 'pg';
import type { FleetDevice } from '../../../firmware-sim/fleet/fleet-device.ts';
import { readRules } from '../../../cli/rules-file.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { PresenceCache } from '../../../services/worker/associate/presence-cache.ts';
import { createBenchFleet, createBenchRule } from '../../../testbed/load/bench-fleet.ts';
import { registerFleet } from '../../../testbed/load/register-fleet.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { mapValues, round } from '../../../testbed/report/statistics.ts';
import { openBenchStack, waitForRegistryVersion, loadBenchIngestConfig, findComponentPids } from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';
import { Calibration, referenceSignatures } from '../calibration.ts';
import { SignatureVerifyBenchmark } from '../ingest/signature-verify-benchmark.ts';
import { readResidentBytes, readOwnCpuUs } from '../process-cost.ts';
import { reportFields } from '../report-fields.ts';
import type { CpuTimeByComponent } from '../cost-by-part.ts';
import { FleetLoadRunner } from './fleet-load-runner.ts';
import { countMinuteRollups, readDatabaseBytes, readRedisBytesByKeyType, readRedisInfoField } from './stored-bytes.ts';

const DEVICE_COUNT = 20_000;
/** Close to the capacity of ingest and Redis on two cores shared with the load generator. */
const HIGH_LOAD_PACKS_PER_S = 1000;
const READINGS_PER_PACK = 10;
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
const CLASSES = {
  correctness: { 'bytes.redis_entry': {}, 'bytes.postgres_reading': {} },
  regression: {
    'cpu_us_per_pack.busy_known_key.ingest_event_loop': {},
    'cpu_us_per_pack.busy_known_key.ingest_verification': {},
    'cpu_us_per_pack.storing_10.worker': {},
    'cpu_us_per_pack.storing_10.postgres': {},
    'bytes.ingest_resident': {},
    'bytes.worker_resident': {},
  },
};

const roundTimes = (times: CpuTimeByComponent) => mapValues(times, (each) => round(each, 1));

export async function runUnitCost(context: BenchContext): Promise<Report> {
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
  const pids = findComponentPids(stack);
  const rounds = new FleetLoadRunner({ ingest, worker, pids, stop });
  const socketBytes = await rounds.measureSocket();
  const reference = new SignatureVerifyBenchmark();
  reference.sample(REFERENCE_MS);
  const quietPerS = Math.round(1000 / new Calibration(reference.usEach).toMs(QUIET_INTERVAL_SIGNATURES));
  const measured = await measure(rounds, all, quietPerS, { redis, database, progress });
  reference.sample(REFERENCE_MS);
  const listening = await measureListening(redis, loadBenchIngestConfig().shardCount);
  const bytes = {
    redis_registry_device: (registered.memory - empty.memory) / all.length,
    postgres_registry_device: (registered.registry - empty.registry) / all.length,
    ...measured.bytes,
    ingest_idle_socket: socketBytes,
    ingest_resident: readResidentBytes(pids.ingest),
    worker_resident: readResidentBytes(pids.worker),
  };
  const fields = {
    devices: DEVICE_COUNT,
    verify_us: round(1e6 / reference.perS, 1),
    cpu_us_per_pack: mapValues(measured.usPerPack, roundTimes),
    idle_ms_per_s: mapValues(measured.idleMsPerS, roundTimes),
    listening_ms_per_s: round(listening, 1),
    bytes: mapValues(bytes, Math.round),
  };
  const lines = [`packs of ${READINGS_PER_PACK} readings a second: ${quietPerS} quiet, ${HIGH_LOAD_PACKS_PER_S} busy`];
  return reportFields({ fields, lines, problems: rounds.problems }, CLASSES);
}

/** CPU milliseconds per second spent polling device presence while it is unchanged. */
async function measureListening(redis: Redis, shards: number): Promise<number> {
  const devices = new PresenceCache(redis, shards);
  await devices.read(Date.now() * 1000);
  const [before, beganMs] = [readOwnCpuUs(), performance.now()];
  for (let time = 0; time < LISTEN.times; time += 1) {
    await devices.read(Date.now() * 1000);
    await delay(LISTEN.everyMs);
  }
  return (readOwnCpuUs() - before) / (performance.now() - beganMs);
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
) {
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

  progress(`${HIGH_LOAD_PACKS_PER_S} packs a second, with the worker paused, which then catches up`);
  const busy = await rounds.measureBacklog([allOnce, someOften], () => readSizes(redis, database));
  const after = await readSizes(redis, database);
  const idleHeard = await rounds.measureIdle();
  const state = await readRedisBytesByKeyType(redis);

  progress('the same with one reading in a pack');
  const oneReading = { ...allOnce, readings: 1 };
  const single = await rounds.measureBacklog([oneReading, oneReading], () => Promise.resolve());

  const { packs, logged, before: beforeLog } = busy;
  const stored = (quiet.accepted + packs) * READINGS_PER_PACK;
  const perDevice = (purpose: string): number => (state.get(purpose) ?? 0) / all.length;
  return {
    usPerPack: {
      quiet: quiet.usPerPack,
      busy_known_key: busy.second.usPerPack,
      busy_unknown_key: busy.first.usPerPack,
      storing_10: busy.storing,
      storing_1: single.storing,
    },
    idleMsPerS: { before: idle, heard: idleHeard },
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

/** Current sizes in bytes. `log` is the part of `memory` that the readings streams use. */
async function readSizes(redis: Redis, database: Pool) {
  return {
    memory: await readRedisInfoField(redis, 'used_memory'),
    log: (await readRedisBytesByKeyType(redis)).get('readings') ?? 0,
    appended: await readRedisInfoField(redis, 'aof_current_size'),
    ...(await readDatabaseBytes(database)),
  };
}
