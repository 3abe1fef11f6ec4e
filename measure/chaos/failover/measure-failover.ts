import { setTimeout as delay } from 'node:timers/promises';
import { auditReadings } from '../../../testbed/load/audit-readings.ts';
import { NONE, withClasses } from '../../../testbed/report/figures.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { RedisCluster } from '../../../testbed/stack/redis-cluster.ts';
import type { BenchContext } from '../../bench/bench.ts';
import { auditAlerts } from '../audit/compare-alerts.ts';
import { ChaosRunner } from '../chaos-runner.ts';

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
): Promise<Report> {
  let [acknowledged, stored, lost, lostBehind, alertsMissed] = [0, 0, 0, 0, 0];
  const problems: string[] = [];
  // A fresh platform per scenario, because losses would carry over into the next audit.
  for (const behindMs of [0, BEHIND_MS]) {
    await using matrix = await ChaosRunner.open({ random, cluster: { waitReplicas } }, context);
    const { stack, load } = matrix;
    const member = stack.member('redis');
    if (!(member instanceof RedisCluster)) throw new Error('the Redis of this platform is no cluster');
    load.start();
    for (let round = 0; round < ROUNDS; round += 1) {
      await delay(BEFORE_MS + random() * 1000);
      await member.kill9(behindMs);
      await member.start();
    }
    await delay(AFTER_MS);
    await load.stop();
    problems.push(...(await matrix.drain()), ...stack.takeProblems());
    const [{ readings }, { rejected }] = [load.ledger.current, load.ledger];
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
  // Counts are readings. `lost_behind` is the loss while the replica lagged by `behind_s`.
  const fields = {
    wait_replicas: waitReplicas,
    acknowledged,
    stored,
    lost,
    lost_behind: lostBehind,
    behind_s: BEHIND_MS / 1000,
    alerts_missed: alertsMissed,
    problems,
  };
  // Without WAIT, the loss is the result.
  const loss = waitReplicas === 0 ? {} : NONE;
  const correctness = { acknowledged: { atLeast: 1 }, lost: loss, lost_behind: loss, alerts_missed: loss };
  return withClasses({ fields, problems }, { correctness });
}
