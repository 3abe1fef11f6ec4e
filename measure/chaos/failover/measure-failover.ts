import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { BenchContext } from '../../bench/bench.ts';
import { auditAlerts } from '../audit/compare-alerts.ts';
import { auditReadings } from '../audit/compare-readings.ts';
import { ChaosRunner } from '../chaos-runner.ts';
import { FaultTargetRedisCluster } from '../stack/cluster-redis.ts';

/** Output of `npm run chaos -- --failover <replicas> --json`. Counts are readings. */
export interface FailoverReport {
  /** Replicas that ingest waited for before acknowledging. */
  readonly wait_replicas: number;
  readonly acknowledged: number;
  readonly stored: number;
  /** Readings lost when a master was killed. */
  readonly lost: number;
  /** Readings lost when a master was killed while its replica lagged by `behind_s`. */
  readonly lost_behind: number;
  readonly behind_s: number;
  /** Acknowledged readings that did not cause their transition, over both scenarios. */
  readonly alerts_missed: number;
  /** Other violated invariants. */
  readonly problems: readonly string[];
}

/** Failovers per scenario, one for each master. */
const ROUNDS = 3;
const BEFORE_MS = 3000;
/** Replication lag; shorter than the cluster's node timeout. */
const BEHIND_MS = 1000;
const AFTER_MS = 2000;

/**
 * Measures the acknowledged readings lost when a master fails over to its replica, with and without replication lag.
 */
export async function measureFailover(
  waitReplicas: number,
  random: () => number,
  context: BenchContext,
): Promise<FailoverReport> {
  let [acknowledged, stored, lost, lostBehind, alertsMissed] = [0, 0, 0, 0, 0];
  const problems: string[] = [];
  // A fresh platform per scenario, because losses would carry over into the next audit.
  for (const behindMs of [0, BEHIND_MS]) {
    const folder = join(context.folder, `behind-${behindMs}`);
    await mkdir(folder);
    await using matrix = await ChaosRunner.open({ random, cluster: { waitReplicas } }, { ...context, folder });
    const { stack, load } = matrix;
    const { member } = stack.redis;
    if (!(member instanceof FaultTargetRedisCluster)) throw new Error('the Redis of this platform is no cluster');
    load.start();
    for (let round = 0; round < ROUNDS; round += 1) {
      await delay(BEFORE_MS + random() * 1000);
      await member.killBehind(behindMs);
      await member.start();
    }
    await delay(AFTER_MS);
    await load.stop();
    problems.push(...(await matrix.drain()), ...stack.takeProblems());
    const { readings, rejected } = load.ledger;
    const verdict = await auditReadings(stack.databaseUrl, readings);
    const { missed } = await auditAlerts(stack.databaseUrl, readings);
    alertsMissed += missed;
    for (const [code, packs] of rejected) problems.push(`${packs} packs were permanently rejected: ${code}`);
    if (verdict.altered + verdict.duplicated > 0) {
      problems.push(`${verdict.altered} readings altered, ${verdict.duplicated} counted wrongly`);
    }
    acknowledged += verdict.acknowledged;
    stored += verdict.stored;
    if (behindMs === 0) lost += verdict.lost;
    else lostBehind += verdict.lost;
  }
  return {
    ...{ wait_replicas: waitReplicas, acknowledged, stored, lost, lost_behind: lostBehind },
    ...{ behind_s: BEHIND_MS / 1000, alerts_missed: alertsMissed, problems },
  };
}

/** With `WAIT` enabled, a failover must lose nothing. */
export function isFailoverSafe(report: FailoverReport): boolean {
  const { wait_replicas: replicas, acknowledged, lost, lost_behind: behind, alerts_missed: missed, problems } = report;
  return acknowledged > 0 && problems.length === 0 && (replicas === 0 || lost + behind + missed === 0);
}

export function formatFailoverReport(report: FailoverReport): string {
  const { wait_replicas: replicas, acknowledged, lost, lost_behind: behind, behind_s: behindS } = report;
  return (
    `WAIT ${replicas}: of ${acknowledged} acknowledged readings ${lost} lost when a master was killed, ` +
    `${behind} when its replica was ${behindS} s behind; ${report.alerts_missed} alerts missed` +
    report.problems.map((problem) => `\n  problem: ${problem}`).join('')
  );
}
