import type { BacktestPeriod, BacktestResult, ToldAlert } from '../../../contracts/api/jobs.ts';
import type { RunDevice, RunPack } from '../../../core/detection/engine/detection-run.ts';
import { isInScope } from '../../../core/detection/engine/rule-index.ts';
import type { DeviceRule, Rule } from '../../../core/detection/rules/rule.ts';
import { accept } from '../../../core/result.ts';
import { refuseBelow, type Actor } from '../../actor.ts';
import type { JobWork } from '../../system/jobs/job-work.ts';
import type { Outcome } from '../../outcome.ts';
import { loadRulesInForce } from '../rules/rules-in-force.ts';
import { findSeenRule } from '../rules/seen-rules.ts';
import type { DatabaseStore } from '../../stores.ts';
import { loadCauses } from './load-causes.ts';
import { loadPeaks } from './load-peaks.ts';
import { askInTurn, type Pace } from './pace.ts';
import { interestOf, readHistory, readWorld, type OfInterest } from './read-history.ts';
import { readInTurn } from './read-in-turn.ts';
import { RuleRun } from './run-rules.ts';
import { alertsOf, compareAlerts } from './told-alerts.ts';

export interface BacktestChoice {
  readonly rule: Rule;
  readonly period: BacktestPeriod;
}

const DAY_S = 86_400;
const PERIODS_S: Readonly<Record<BacktestPeriod, number>> = { day: DAY_S, week: 7 * DAY_S, month: 30 * DAY_S };
const MOST_LISTED = 500;
const RATE_OVER_S = 3 * 3600;
const TELL_EVERY_MS = 500;

/** What a rule would have told, beside what the version in force tells of the same readings. Undefined when it was stopped. */
export async function backtestRule(
  stores: DatabaseStore,
  actor: Actor,
  { rule, period }: BacktestChoice,
  { signal, pace, tell }: JobWork,
): Promise<Outcome<BacktestResult> | undefined> {
  const forbidden = refuseBelow('operator', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const all = await loadRulesInForce(stores.database);
  const isSeen = (await findSeenRule(stores, actor, rule.id)).ok;
  const inForce = isSeen ? all.find(({ id }) => id === rule.id) : undefined;
  const changed = rulesAround(rule, all);
  const before = inForce === undefined ? undefined : rulesAround(inForce, all);
  const { devices, areas } = await readWorld(stores, actor);
  const runs = [changed, ...(before === undefined ? [] : [before])].map(
    ({ rules }) => new RuleRun({ rules, devices, areas }),
  );

  const interest = interestOf([...changed.rules, ...(before?.rules ?? [])]);
  const watched = devicesOf(changed.rules, devices);
  const toUs = Date.now() * 1000;
  const askedUs = toUs - PERIODS_S[period] * 1e6;
  const fromUs = Math.max(askedUs, await findBeginning(stores, { interest, devices: watched, toUs, pace }));

  const span = { fromUs, toUs };
  const packs = pace.isShared
    ? readInTurn(stores, actor, span, interest, pace)
    : readHistory(stores, actor, span, interest);
  const readings = await follow(runs, packs, { span, signal, tell });
  if (readings === undefined) return undefined;

  const [alerts = [], alertsInForce = []] = runs.map(({ transitions }, index) =>
    alertsOf(transitions, (index === 0 ? changed : (before ?? changed)).telling),
  );
  const told = compareAlerts(alerts, alertsInForce);
  const gone = compareAlerts(alertsInForce, alerts).filter((alert) => !alert.told_in_force);
  const telling = new Set([...changed.telling, ...(before?.telling ?? [])]);
  const explain = await askInTurn(pace, async () => loadCauses(stores, actor, telling, span));
  return accept({
    kind: 'rule-backtest',
    from: isoTime(fromUs),
    to: isoTime(toUs),
    shortened: fromUs > askedUs,
    readings,
    devices: watched.length,
    version_in_force: inForce?.version ?? null,
    count: alerts.length,
    count_in_force: alertsInForce.length,
    told: newestOf(told).map(explain),
    no_longer_told: newestOf(gone).map(explain),
    peaks: MEASURED.has(rule.kind)
      ? measuresOf(rule, [...told, ...gone])
      : await loadPeaks(stores, rule, { devices: watched, ...span }, pace),
  });
}

/** Kinds whose limit is one of what they make of readings, not of readings. */
const MEASURED: ReadonlySet<Rule['kind']> = new Set(['rate', 'deviation']);

/** The strongest measure of each alert. */
function measuresOf(rule: Rule, alerts: readonly ToldAlert[]): BacktestResult['peaks'] {
  const isEitherWay = 'when' in rule && rule.when === 'beyond';
  return alerts
    .flatMap(({ at, strongest }) =>
      strongest === null ? [] : { at, value: isEitherWay ? Math.abs(strongest) : strongest },
    )
    .sort((a, b) => a.at.localeCompare(b.at))
    .slice(-MOST_LISTED);
}

interface Surroundings {
  readonly rules: readonly Rule[];
  /** Whose alerts are those that people hear of. */
  readonly telling: ReadonlySet<string>;
}

/** A quorum needs what votes in it; and what votes is heard of by its quorums alone. */
function rulesAround(rule: Rule, all: readonly Rule[]): Surroundings {
  const others = all.filter(({ id }) => id !== rule.id);
  if (rule.kind !== 'quorum' && rule.emits === 'alert') return { rules: [rule], telling: new Set([rule.id]) };
  const quorums = rule.kind === 'quorum' ? [rule] : others.filter((each) => each.kind === 'quorum');
  const telling = quorums.filter(({ id, triggers }) => id === rule.id || triggers.includes(rule.id));
  const voting = new Set(telling.flatMap(({ triggers }) => triggers));
  const rules = [rule, ...others].filter(({ id }) => id === rule.id || voting.has(id));
  return {
    rules: [...rules, ...telling.filter(({ id }) => id !== rule.id)],
    telling: new Set(telling.map(({ id }) => id)),
  };
}

function devicesOf(rules: readonly Rule[], devices: readonly RunDevice[]): readonly string[] {
  const ofDevices = rules.filter((rule): rule is DeviceRule => rule.kind !== 'quorum');
  return devices.filter((device) => ofDevices.some((rule) => isInScope(rule, device))).map(({ device }) => device);
}

interface Asked {
  readonly interest: OfInterest;
  readonly devices: readonly string[];
  readonly toUs: number;
  readonly pace: Pace;
}

/** How far back as many readings go as may be read, by how many came lately. */
async function findBeginning({ database }: DatabaseStore, { interest, devices, toUs, pace }: Asked): Promise<number> {
  const { rows } = await askInTurn(pace, async () =>
    database.query<{ readings: number }>(
      `SELECT coalesce(sum(r.readings), 0)::float8 AS readings FROM metrics m
       JOIN readings_hour r ON r.device_id = m.device_id AND r.metric_id = m.metric_id
       WHERE m.device_id = ANY($1) AND (m.name = ANY($2) OR ($3 AND m.unit IN ('lat', 'lon')))
         AND r.time >= to_timestamp($4::float8)`,
      [devices, interest.metrics, interest.positions, toUs / 1e6 - RATE_OVER_S],
    ),
  );
  const perS = (rows[0]?.readings ?? 0) / RATE_OVER_S;
  return perS === 0 ? -Infinity : Math.round(toUs - (pace.mostReadings / perS) * 1e6);
}

interface Followed {
  readonly span: { readonly fromUs: number; readonly toUs: number };
  readonly signal: AbortSignal;
  readonly tell: (share: number) => Promise<void>;
}

/** Answers how many readings there were; undefined when it was stopped. */
async function follow(
  runs: readonly RuleRun[],
  packs: AsyncIterable<RunPack>,
  { span: { fromUs, toUs }, signal, tell }: Followed,
): Promise<number | undefined> {
  let readings = 0;
  let toldAtMs = performance.now();
  for await (const pack of packs) {
    if (signal.aborted) return undefined;
    readings += pack.readings.length;
    for (const run of runs) run.receive(pack);
    if (performance.now() - toldAtMs < TELL_EVERY_MS) continue;
    await tell((pack.arrivedUs - fromUs) / (toUs - fromUs));
    toldAtMs = performance.now();
  }
  for (const run of runs) run.endAt(toUs);
  return readings;
}

const newestOf = (alerts: readonly ToldAlert[]): ToldAlert[] => alerts.slice(-MOST_LISTED).reverse();

const isoTime = (unixUs: number): string => new Date(Math.floor(unixUs / 1000)).toISOString();
