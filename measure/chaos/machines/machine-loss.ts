import { networkInterfaces } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import type { Pool } from 'pg';
import { readRules } from '../../../cli/rules-file.ts';
import { waitForProjection } from '../../../cli/stores/with-stores.ts';
import { DEFAULT_SHARD_COUNT } from '../../../contracts/redis/shard.ts';
import { SERVICES } from '../../../contracts/services.ts';
import { readMachineLayout } from '../../../control/system/health/read-machines.ts';
import { checkMachineLoss } from '../../../core/health/machine-loss.ts';
import { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { createShutdownSignal } from '../../../platform/lifecycle/shutdown-signal.ts';
import { CommandFailure } from '../../../runtime/process/failure.ts';
import { runInForeground } from '../../../runtime/process/run-attached.ts';
import { projectFilePath } from '../../../runtime/settings/compiled.ts';
import { auditReadings } from '../../../testbed/load/audit-readings.ts';
import { toRegistrations } from '../../../testbed/load/register-fleet.ts';
import { waitUntil } from '../../../testbed/load/timing.ts';
import { withClasses } from '../../../testbed/report/figures.ts';
import type { Report } from '../../../testbed/report/report.ts';
import {
  runMeasurement,
  type MeasurementContext,
  type OutputOptions,
} from '../../../testbed/report/run-measurement.ts';
import { round, sum } from '../../../testbed/report/statistics.ts';
import { formatMarkdownRow, formatMarkdownTable } from '../../../testbed/report/tables.ts';
import { openDatabase, withRedis } from '../../../testbed/stack/clients.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { addRoutedChannel } from '../../stress/add-routed-channel.ts';
import { waitForPendingWork } from '../audit/backlog.ts';
import { NO_DAMAGE } from '../chaos-report.ts';
import { PROBE_METRIC, PROBE_RULE } from '../load/probe-rule.ts';
import { Layout } from './layout.ts';
import type { Machine } from './machine.ts';
import { crossingOf, earthquakeAt, Receivers, SIREN_URL, type Heard } from './receivers.ts';
import { Town } from './town.ts';

/** Three machines on two shared cores take 6.2 to 7.4 s. */
const GAP_S = { atMost: 7, margin: 0.3, goal: 3 };
const CLASSES = {
  correctness: { ...NO_DAMAGE, gap_s: GAP_S },
  information: { acknowledged: {}, alerts: {}, notifications_repeated: {} },
};
/** Longer than the trigger's long-term average. */
const BEFORE_MS = 15_000;
const MIN_AWAY_MS = 20_000;
const WITHIN_MS = 90_000;
const COLUMNS = [
  ...(['fault', 'machine', 'led', 'alerts', 'alerts_missed', 'alerts_doubled'] as const),
  ...(['gap_s', 'gap_at_s', 'accepted_s', 'earthquake_s', 'page_gap_s', 'storage_s'] as const),
];

type Step = (machine: Machine, others: readonly Machine[]) => unknown;

const partition =
  (isReachable: boolean): Step =>
  (machine, others) => {
    machine.setReachable(others, isReachable);
    for (const other of others) other.setReachable([machine], isReachable);
  };

const KILLED = {
  name: 'killed',
  begin: (machine: Machine) => machine.powerOff(),
  end: (machine: Machine) => machine.powerOn(),
};
const FROZEN = {
  name: 'frozen',
  begin: (machine: Machine) => machine.signal('SIGSTOP'),
  end: (machine: Machine) => machine.signal('SIGCONT'),
};
/** Devices, pages and the siren still reach the machine, so it could acknowledge and warn on its own. */
const CUT_OFF = { name: 'cut off', begin: partition(false), end: partition(true) };

interface Fault {
  readonly name: string;
  readonly begin: Step;
  readonly end: Step;
  /** Targets the PostgreSQL primary instead of the Redis master, unless its machine has already had this fault. */
  readonly store?: 'postgres';
  readonly awayMs?: number;
}

/** Long enough for the successor to store readings, which the former primary would lose if it took over again. */
const PRIMARY_CUT_OFF: Fault = { ...CUT_OFF, store: 'postgres', awayMs: 45_000 };
const QUICK_TURNS: readonly Fault[] = [KILLED, FROZEN, PRIMARY_CUT_OFF, CUT_OFF];
const TURNS: readonly Fault[] = [KILLED, KILLED, KILLED, FROZEN, FROZEN, FROZEN, PRIMARY_CUT_OFF, CUT_OFF, CUT_OFF];

interface MachineLossOptions extends OutputOptions {
  readonly cluster: boolean;
  readonly linger: number;
  readonly quick: boolean;
}

/** Starts this command again in an empty network namespace, unless it is in one. Returns the exit code. */
export function runMachineLoss(options: MachineLossOptions): Promise<number> {
  if (Object.keys(networkInterfaces()).length === 0) {
    return runMeasurement(options, (context) => measureMachineLoss(options, context));
  }
  if (process.getuid?.() !== 0) throw new CommandFailure('--machine-loss creates network namespaces: run it as root.');
  return runInForeground('unshare', ['--net', ...process.argv], process.env, createShutdownSignal());
}

async function measureMachineLoss(
  { cluster, linger, quick }: MachineLossOptions,
  context: MeasurementContext,
): Promise<Report> {
  const { progress, stop } = context;
  progress(`starting three machines with ${cluster ? 'Redis Cluster' : 'Redis Sentinel'}, Patroni and every service`);
  await using layout = new Layout({ isCluster: cluster, lingerMs: linger }, context);
  await layout.start();
  await using database = openDatabase(layout.databaseUrl);
  await using receivers = new Receivers();
  await receivers.start(layout.machines.map(({ address }) => address));
  const plan = (quick ? QUICK_TURNS : TURNS).map((fault, number) => ({ fault, number, town: new Town(number) }));
  await register(layout, database, plan);

  const rows: Awaited<ReturnType<typeof loseMachine>>[] = [];
  progress(formatMarkdownTable(COLUMNS));
  for (const turn of plan) {
    const spared = layout.machines.filter(
      ({ number }) => !rows.some(({ fault, machine }) => fault === turn.fault.name && machine === number),
    );
    const row = await loseMachine(turn, spared, { layout, database, receivers, stop });
    rows.push(row);
    progress([formatMarkdownRow(COLUMNS.map((column) => row[column])), ...row.problems].join('\n  '));
  }
  const pending = await withRedis(layout.redisUrl, (redis) =>
    waitForPendingWork(redis, DEFAULT_SHARD_COUNT, WITHIN_MS, stop),
  );
  const readings = plan.flatMap(({ town }) => town.acknowledged);
  const { acknowledged, lost, altered, duplicated } = await auditReadings(layout.databaseUrl, readings);
  const fields = {
    redis: cluster ? 'cluster' : 'sentinel',
    faults: rows,
    acknowledged,
    lost,
    altered,
    duplicated,
    alerts: sum(rows.map((row) => row.alerts)),
    alerts_missed: sum(rows.map((row) => row.alerts_missed)),
    alerts_doubled: sum([receivers.siren, ...receivers.pages].map(({ doubled }) => doubled.length)),
    notifications_repeated: receivers.siren.repeated,
    gap_s: Math.max(...rows.map((row) => row.gap_s)),
  };
  const problems = [...rows.flatMap((row) => row.problems), ...(pending === undefined ? [] : [pending])];
  return withClasses({ fields, problems }, CLASSES);
}

async function register(layout: Layout, database: Pool, plan: readonly { readonly town: Town }[]): Promise<void> {
  const stores = { database, keyRing: KeyRing.parse(layout.keyRing) };
  await addRoutedChannel(stores, 'siren', { kind: 'webhook', url: SIREN_URL });
  const registry = new Registry(database);
  const rules = readRules(projectFilePath('deploy/rules/earthquake.json'));
  await registry.applyRules([...rules, { ...PROBE_RULE, status: 'Actual' }]);
  const devices = toRegistrations(plan.flatMap(({ town }) => town.fleet));
  const version = await registry.registerDevices(devices.map((device) => ({ ...device, status: 'Actual' })));
  await waitForProjection(layout.redisUrl, version);
}

interface Stage {
  readonly layout: Layout;
  readonly database: Pool;
  readonly receivers: Receivers;
  readonly stop: AbortSignal;
}

/** Of the machines that this fault has spared so far, loses the one with the most to lose, and brings it back. */
async function loseMachine(
  { fault, number, town }: { readonly fault: Fault; readonly number: number; readonly town: Town },
  spared: readonly Machine[],
  { layout, database, receivers, stop }: Stage,
) {
  const leaders = Object.entries(await layout.leaders()).sort(
    ([a], [b]) => Number(b === fault.store) - Number(a === fault.store),
  );
  const [machine] = [...leaders.flatMap(([, host]) => spared.filter(({ address }) => address === host)), ...spared];
  if (machine === undefined) throw new Error('no machine is left');
  const waiting = { withinMs: WITHIN_MS, everyMs: 500, stop };
  if (!(await waitUntil(() => wouldSurvive(layout, database), waiting)))
    town.problems.add('health warns although every machine works');
  const others = layout.machines.filter((other) => other !== machine);
  const faultMs = Date.now() + BEFORE_MS;
  const abandon = new AbortController();
  const urls = layout.machines.map(({ address }) => `http://${address}:${SERVICES.ingest.port}`);
  const sending = town.run(urls, faultMs, abandon.signal);
  let storageS;
  try {
    await delay(faultMs - Date.now(), undefined, { signal: stop });
    await fault.begin(machine, others);
    if (await waitUntil(() => isStoring(database, town, faultMs), waiting)) storageS = (Date.now() - faultMs) / 1000;
    else town.problems.add('nothing was stored while the machine was away');
    await delay(Math.max(0, faultMs + (fault.awayMs ?? MIN_AWAY_MS) - Date.now()), undefined, { signal: stop });
    if (await wouldSurvive(layout, database)) town.problems.add('health does not warn while a machine is away');
    await fault.end(machine, others);
    await layout.untilHealthy();
    town.stopMeasuring();
    await Promise.race([sending, delay(WITHIN_MS, undefined, { ref: false })]);
  } finally {
    abandon.abort();
  }
  await sending;

  const earthquake = [earthquakeAt(town.fleet[0]?.lon), faultMs] as const;
  const crossings = town.crossings.map(
    ({ device, timeUs }) => [crossingOf(device, timeUs / 1000), timeUs / 1000] as const,
  );
  const events = [earthquake, ...crossings];
  const all = [receivers.siren, ...receivers.pages];
  const missed = () => events.filter(([event]) => all.some(({ firstMs }) => !firstMs.has(event)));
  await waitUntil(() => missed().length === 0, { ...waiting, withinMs: 20_000 });
  const slowestS = ({ firstMs }: Heard, some = events): number =>
    round(Math.max(...some.map(([event, atMs]) => (firstMs.get(event) ?? atMs) - atMs)) / 1000, 1);
  const slowest = events.reduce((a, b) => (slowestS(receivers.siren, [b]) > slowestS(receivers.siren, [a]) ? b : a));
  const doubled = all.flatMap((heard) => heard.doubled.filter((event) => events.some(([own]) => own === event)));
  return {
    fault: fault.name,
    machine: machine.number,
    led: leaders.flatMap(([store, host]) => (host === machine.address ? [store] : [])).join(' '),
    alerts: events.length,
    alerts_missed: missed().length,
    alerts_doubled: doubled.length,
    /** The slowest event of the turn, so a second gap when the machine returns would count too. */
    gap_s: slowestS(receivers.siren),
    gap_at_s: (slowest[1] - faultMs) / 1000,
    /** The longest time until ingest accepted a reading. If it is near `gap_s`, the delay arose before ingest. */
    accepted_s: round(town.slowestAcceptedMs / 1000, 1),
    earthquake_s: slowestS(receivers.siren, [earthquake]),
    page_gap_s: Math.max(...receivers.pages.map((page) => slowestS(page))),
    storage_s: round(storageS ?? WITHIN_MS / 1000, 1),
    problems: [...town.problems].map(
      (problem) => `machine ${machine.number} ${fault.name} (town ${number}): ${problem}`,
    ),
  };
}

async function wouldSurvive({ redisUrl }: Layout, database: Pool): Promise<boolean> {
  const found = await withRedis(redisUrl, (redis) => readMachineLayout(redis, database));
  return found !== undefined && checkMachineLoss(found)[0]?.code === 'machine-loss-survivable';
}

/** Whether every device has a stored reading from after the fault. */
async function isStoring(database: Pool, { fleet }: Town, faultMs: number): Promise<boolean> {
  const query = `SELECT DISTINCT device_id FROM readings JOIN metrics USING (device_id, metric_id)
    WHERE device_id = ANY($1) AND name = $2 AND time > $3`;
  const values = [fleet.map(({ id }) => id), PROBE_METRIC, new Date(faultMs)];
  return (await database.query(query, values).catch(() => undefined))?.rowCount === fleet.length;
}
