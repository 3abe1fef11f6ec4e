import { setTimeout as delay } from 'node:timers/promises';
import { waitForProjection } from '../../cli/stores/with-stores.ts';
import { DEFAULT_SHARD_COUNT } from '../../contracts/redis/shard.ts';
import type { BenchContext } from '../bench/bench.ts';
import type { FleetDevice } from '../../firmware-sim/fleet/fleet-device.ts';
import { Registry } from '../../testbed/registry/registry.ts';
import { auditReadings } from '../../testbed/load/audit-readings.ts';
import { toRegistrations } from '../../testbed/load/register-fleet.ts';
import { round } from '../../testbed/report/statistics.ts';
import { openDatabase } from '../../testbed/stack/clients.ts';
import { auditAlerts, auditAlertStream, readNewestAlertCursor } from './audit/compare-alerts.ts';
import type { FaultReport } from './chaos-report.ts';
import type { FaultDurations, Fault, FaultContext } from './faults/fault.ts';
import { ChaosLoad } from './load/chaos-load.ts';
import { HEAVY_RULES } from './load/heavy-rules.ts';
import { PROBE_RULE } from './load/probe-rule.ts';
import { countDeadLetters, waitForPendingWork } from './audit/backlog.ts';
import { openChaosStack, type ChaosStack, type ChaosStackOptions } from './chaos-stack.ts';

export const FAULT_DURATIONS: FaultDurations = {
  deadMs: 3000,
  frozenMs: 10_000,
  postgresAwayMs: 60_000,
  redisAwayMs: 30_000,
  diskFullMs: 15_000,
  disturbedMs: 12_000,
};

export const QUICK_FAULT_DURATIONS: FaultDurations = {
  deadMs: 1000,
  frozenMs: 5000,
  postgresAwayMs: 12_000,
  redisAwayMs: 5000,
  diskFullMs: 5000,
  disturbedMs: 5000,
};

const BEFORE_MS = 1500;
/** Longer than any timeout or backoff in the platform and its devices. */
const DRAIN_DEADLINE_MS = 60_000;
/** Maximum delay of a pair's second fault, so that it overlaps the first. */
const PAIR_SPREAD_MS = 3000;

export interface ChaosRunnerOptions extends ChaosStackOptions {
  readonly durations?: FaultDurations;
  /** Whether to retain acknowledged readings for comparison with the database; default true. */
  readonly audited?: boolean;
  readonly random: () => number;
}

/** Runs a platform under load and injects one fault after another. */
export class ChaosRunner implements AsyncDisposable {
  readonly stack: ChaosStack;
  readonly load: ChaosLoad;
  readonly #context: FaultContext;

  private constructor(stack: ChaosStack, load: ChaosLoad, { durations = FAULT_DURATIONS, random }: ChaosRunnerOptions) {
    this.stack = stack;
    this.load = load;
    this.#context = { stack, load, durations, random, shardCount: DEFAULT_SHARD_COUNT };
  }

  static async open(options: ChaosRunnerOptions, { folder, guard, progress }: BenchContext): Promise<ChaosRunner> {
    progress(
      `starting a platform with two workers, ${options.embedded === true ? 'PGlite' : 'PostgreSQL'}, ${options.cluster === undefined ? 'Redis' : 'a Redis Cluster'} and Mosquitto of its own`,
    );
    const stack = await openChaosStack(folder, guard, options);
    const load = new ChaosLoad(options.audited ?? true);
    try {
      await register(stack, load.fleet);
      await load.connect(stack.ingestUrl, stack.mqttUrl);
      return new ChaosRunner(stack, load, options);
    } catch (error) {
      load[Symbol.dispose]();
      await stack[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Returns why the fault cannot be injected on this machine, if so. */
  impossible(fault: Fault): string | undefined {
    return fault.impossible?.(this.#context);
  }

  /** Injects the faults within a few seconds of each other, then audits the result. */
  async run(faults: readonly Fault[]): Promise<FaultReport> {
    const { stack, load } = this;
    const { random } = this.#context;
    const deadLettersBefore = await stack.withRedis((redis) => countDeadLetters(redis, DEFAULT_SHARD_COUNT));
    const cursor = await stack.withRedis(readNewestAlertCursor);
    load.start();
    await delay(BEFORE_MS);
    const outcomes = await Promise.all(
      faults.map(async (fault, index) => {
        if (index > 0) await delay(random() * PAIR_SPREAD_MS);
        return fault.inject(this.#context);
      }),
    );
    const overMs = performance.now();
    const unavailableS = load.ledger.longestOutageS;
    await load.stop();
    const problems = [...(await this.drain())];
    const recoveredS = (performance.now() - overMs) / 1000;

    const [{ readings }, { contradictions }] = [load.ledger.current, load.ledger.all];
    const [{ acknowledged, stored, lost, duplicated, altered }, alerts] = [
      await auditReadings(stack.databaseUrl, readings),
      await auditAlerts(stack.databaseUrl, readings),
    ];
    const deadLetters =
      (await stack.withRedis((redis) => countDeadLetters(redis, DEFAULT_SHARD_COUNT))) - deadLettersBefore;
    const expectedDeadLetters = outcomes.reduce((sum, outcome) => sum + (outcome?.deadLetters ?? 0), 0);
    if (deadLetters !== expectedDeadLetters)
      problems.push(`${deadLetters} dead letters, ${expectedDeadLetters} expected`);
    const stream = await stack.withRedis((redis) => auditAlertStream(redis, cursor, readings));
    if (stream.unexplained > 0) problems.push(`${stream.unexplained} transitions for no reading that was acknowledged`);
    const withinS = Math.min(...outcomes.map((outcome) => outcome?.alertsWithinS ?? Infinity));
    const afterS = alerts.slowestAfterAcknowledgementS;
    if (afterS > withinS) problems.push(`an alert came ${round(afterS, 1)} s after the acknowledgement of its cause`);
    const allowed = outcomes.flatMap((outcome) => outcome?.rejections ?? []);
    for (const [code, packs] of load.ledger.rejected) {
      if (!allowed.includes(code)) problems.push(`${packs} packs were permanently rejected: ${code}`);
    }
    if (contradictions.length > 0) problems.push(`the load contradicted itself at ${contradictions[0]}`);
    return {
      fault: faults.map(({ name }) => name).join(' + '),
      acknowledged,
      stored,
      lost,
      duplicated,
      altered,
      unavailable_s: round(unavailableS, 1),
      recovered_s: round(recoveredS, 1),
      alerts: alerts.expected,
      alerts_missed: alerts.missed,
      alerts_doubled: stream.doubled,
      slowest_alert_s: round(alerts.slowestS, 1),
      problems: [...problems, ...outcomes.flatMap((outcome) => outcome?.problems ?? []), ...stack.takeProblems()],
    };
  }

  /** Audits everything acknowledged during the entire run; returns the problems found. */
  async finish(): Promise<readonly string[]> {
    const { stack, load } = this;
    const { lost, altered, duplicated, chunks } = await auditReadings(stack.databaseUrl, load.ledger.all.readings);
    const { missed } = await auditAlerts(stack.databaseUrl, load.ledger.all.readings);
    const found = { lost, altered, duplicated, 'alerts missed': missed };
    return [
      ...Object.entries(found).flatMap(([what, count]) => (count > 0 ? [`${count} ${what} in the end`] : [])),
      ...(chunks === 0 ? ['no readings were stored as chunks, so the faults did not test them'] : []),
    ];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.load[Symbol.dispose]();
    await this.stack[Symbol.asyncDispose]();
  }

  /** Waits until all readings are acknowledged and stored. Returns what is still pending at the deadline. */
  async drain(): Promise<readonly string[]> {
    const { load } = this;
    const deadlineMs = performance.now() + DRAIN_DEADLINE_MS;
    if (!(await load.drain(DRAIN_DEADLINE_MS))) {
      return [`${load.unacknowledged} readings have no outcome ${DRAIN_DEADLINE_MS / 1000} s after the fault`];
    }
    const withinMs = deadlineMs - performance.now();
    const pending = await this.stack.withRedis((redis) => waitForPendingWork(redis, DEFAULT_SHARD_COUNT, withinMs));
    return pending === undefined ? [] : [pending];
  }
}

async function register(stack: ChaosStack, fleet: readonly FleetDevice[]): Promise<void> {
  await using database = openDatabase(stack.databaseUrl);
  const registry = new Registry(database);
  await registry.applyRules([PROBE_RULE, ...HEAVY_RULES]);
  await waitForProjection(
    stack.redisUrl,
    await registry.registerDevices(toRegistrations(fleet).map((device) => ({ ...device, status: 'Actual' }))),
  );
}
