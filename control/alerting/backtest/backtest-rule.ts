import type { BacktestPeriod, BacktestResult, BacktestAlert } from '../../../contracts/api/jobs.ts';
import type { ReplayDevice } from '../../../core/detection/engine/detection-replay.ts';
import { isDeviceInRuleScope } from '../../../core/detection/engine/rule-index.ts';
import { hasTrait } from '../../../core/detection/rules/rule-kinds.ts';
import { resolveDrafts, withExceptions } from '../../../core/detection/rules/exceptions.ts';
import type { DeviceRule, Rule } from '../../../core/detection/rules/rule.ts';
import { successResult } from '../../../core/result.ts';
import { DAY_S } from '../../../core/time/units.ts';
import { checkRole, type Actor } from '../../actor.ts';
import type { JobRunContext } from '../../system/jobs/job-context.ts';
import type { Outcome } from '../../outcome.ts';
import { loadActiveRules } from '../rules/active-rules.ts';
import { findVisibleRule } from '../rules/visible-rules.ts';
import type { DatabaseStore } from '../../stores.ts';
import { createAlertCauseAnnotator } from './load-alert-causes.ts';
import { loadPeakReadings } from './load-peaks.ts';
import { runThrottled, type DatabaseBudget } from './database-budget.ts';
import { historyFilterForRules, type ReadingHistoryFilter } from './history-filter.ts';
import type { StoredPack } from './history-packs.ts';
import { streamStoredPacks, loadBacktestFleet } from './stream-stored-packs.ts';
import { streamStoredPacksThrottled } from './stream-stored-packs-throttled.ts';
import { isoTime } from './describe-transition.ts';
import { PeriodDryRunner } from './period-dry-runner.ts';
import { toBacktestAlerts, markMatchingAlerts } from './backtest-alerts.ts';

export interface BacktestRequest {
  readonly rule: Rule;
  readonly period: BacktestPeriod;
  readonly span?: { readonly from: string; readonly to: string } | undefined;
}

const PERIODS_S: Readonly<Record<BacktestPeriod, number>> = { day: DAY_S, week: 7 * DAY_S, month: 30 * DAY_S };
const MAX_LISTED_ALERTS = 500;
const RATE_WINDOW_S = 3 * 3600;
const PROGRESS_INTERVAL_MS = 500;

/**
 * Replays stored readings through a draft rule and its active version, and compares the alerts they raise. Returns
 * undefined if the job is cancelled.
 */
export async function backtestRule(
  stores: DatabaseStore,
  actor: Actor,
  { rule, period, span: wanted }: BacktestRequest,
  { signal, pace, reportProgress: tell }: JobRunContext,
): Promise<Outcome<BacktestResult> | undefined> {
  const forbidden = checkRole('operator', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const all = await loadActiveRules(stores.database);
  const isVisible = (await findVisibleRule(stores, actor, rule.id)).ok;
  const activeRule = isVisible ? all.find(({ id }) => id === rule.id) : undefined;
  const changed = withRelatedRules(rule, all);
  const before = activeRule === undefined ? undefined : withRelatedRules(activeRule, all);
  const { devices, areas } = await loadBacktestFleet(stores, actor);

  const replayed = [...changed.rules, ...(before?.rules ?? [])];
  const interest = { ...historyFilterForRules(replayed), devices: listedDevicesOf(replayed) };
  const watched = devicesOf(changed.rules, devices);
  const toUs = (wanted ? Date.parse(wanted.to) : Date.now()) * 1000;
  const requestedFromUs = wanted ? Date.parse(wanted.from) * 1000 : toUs - PERIODS_S[period] * 1e6;
  const fromUs = Math.max(requestedFromUs, await estimateStartUs(stores, { interest, devices: watched, toUs, pace }));

  const span = { fromUs, toUs };
  const draft = new PeriodDryRunner({ rules: changed.rules, devices, areas }, span);
  const active = before && new PeriodDryRunner({ rules: before.rules, devices, areas }, span);
  const runs = active === undefined ? [draft] : [draft, active];
  const onOverflow = (device: string, metric: string): void => draft.skip(device, metric, 'backlog_too_large');
  const packs = pace.isShared
    ? streamStoredPacksThrottled(stores, actor, span, interest, pace, onOverflow)
    : streamStoredPacks(stores, actor, span, interest, onOverflow);
  if (!(await replay(runs, packs, { span, signal, tell }))) return undefined;

  const { readings, skipped, transitions, untested } = draft.finish();
  const alerts = toBacktestAlerts(transitions, changed.alertingRuleIds);
  const activeAlerts = toBacktestAlerts(active?.finish().transitions ?? [], (before ?? changed).alertingRuleIds);
  const told = markMatchingAlerts(alerts, activeAlerts);
  const dropped = markMatchingAlerts(activeAlerts, alerts).filter((alert) => !alert.told_in_force);
  const alertingRuleIds = new Set([...changed.alertingRuleIds, ...(before?.alertingRuleIds ?? [])]);
  const explain = await runThrottled(pace, async () => createAlertCauseAnnotator(stores, actor, alertingRuleIds, span));
  return successResult({
    kind: 'rule-backtest',
    from: isoTime(fromUs),
    to: isoTime(toUs),
    shortened: fromUs > requestedFromUs,
    readings,
    skipped: [...skipped],
    ...(untested && { untested }),
    devices: watched.length,
    version_in_force: activeRule?.version ?? null,
    count: alerts.length,
    count_in_force: activeAlerts.length,
    told: newestOf(told).map(explain),
    no_longer_told: newestOf(dropped).map(explain),
    peaks: hasTrait(rule, 'computesMeasure')
      ? derivedPeaksOf(rule, [...told, ...dropped])
      : await loadPeakReadings(stores, rule, { devices: watched, ...span }, pace),
  });
}

/** Returns the peak derived value of each alert, oldest first. */
function derivedPeaksOf(rule: Rule, alerts: readonly BacktestAlert[]): BacktestResult['peaks'] {
  const isEitherWay = 'when' in rule && rule.when === 'beyond';
  return alerts
    .flatMap(({ at, strongest }) =>
      strongest === null ? [] : { at, value: isEitherWay ? Math.abs(strongest) : strongest },
    )
    .sort((a, b) => a.at.localeCompare(b.at))
    .slice(-MAX_LISTED_ALERTS);
}

interface RuleSet {
  readonly rules: readonly Rule[];
  /** Ids of the rules whose alerts are reported. */
  readonly alertingRuleIds: ReadonlySet<string>;
}

/**
 * Returns the rules that must run together with `rule`: a quorum needs its trigger rules, and a trigger rule alerts
 * only through its quorums.
 */
function withRelatedRules(rule: Rule, all: readonly Rule[]): RuleSet {
  const others = all.filter(({ id }) => id !== rule.id);
  if (rule.kind !== 'quorum' && rule.emits === 'alert')
    return { rules: resolveDrafts([rule], all), alertingRuleIds: new Set([rule.id]) };
  const quorums = rule.kind === 'quorum' ? [rule] : others.filter((each) => each.kind === 'quorum');
  const alertingRuleIds = quorums.filter(({ id, triggers }) => id === rule.id || triggers.includes(rule.id));
  const voting = new Set(alertingRuleIds.flatMap(({ triggers }) => triggers));
  const rules = [rule, ...others].filter(({ id }) => id === rule.id || voting.has(id));
  return {
    rules: [...rules, ...alertingRuleIds.filter(({ id }) => id !== rule.id)],
    alertingRuleIds: new Set(alertingRuleIds.map(({ id }) => id)),
  };
}

function devicesOf(rules: readonly Rule[], devices: readonly ReplayDevice[]): readonly string[] {
  const ofDevices = withExceptions(rules.filter((rule): rule is DeviceRule => rule.kind !== 'quorum'));
  return devices
    .filter((device) => ofDevices.some((rule) => isDeviceInRuleScope(rule, device)))
    .map(({ device }) => device);
}

/** The devices that the rules select by id; undefined if one of them may watch others. */
function listedDevicesOf(rules: readonly Rule[]): readonly string[] | undefined {
  const lists = rules.map((rule) => (rule.kind === 'quorum' ? undefined : rule.scope.devices));
  return lists.every((list) => list !== undefined) ? lists.flat() : undefined;
}

interface BudgetQuery {
  readonly interest: ReadingHistoryFilter;
  readonly devices: readonly string[];
  readonly toUs: number;
  readonly pace: DatabaseBudget;
}

/**
 * Estimates, from the recent reading rate, the earliest start time that keeps the backtest within its reading budget.
 */
async function estimateStartUs(
  { database }: DatabaseStore,
  { interest, devices, toUs, pace }: BudgetQuery,
): Promise<number> {
  const { rows } = await runThrottled(pace, async () =>
    database.query<{ readings: number }>(
      `SELECT coalesce(sum(r.readings), 0)::float8 AS readings FROM metrics m
       JOIN readings_hour r ON r.device_id = m.device_id AND r.metric_id = m.metric_id
       WHERE m.device_id = ANY($1) AND (m.name = ANY($2) OR ($3 AND m.unit IN ('lat', 'lon')))
         AND r.time BETWEEN to_timestamp($4::float8) AND to_timestamp($5::float8)`,
      [devices, interest.metrics, interest.positions, toUs / 1e6 - RATE_WINDOW_S, toUs / 1e6],
    ),
  );
  const perS = (rows[0]?.readings ?? 0) / RATE_WINDOW_S;
  return perS === 0 ? -Infinity : Math.round(toUs - (pace.maxReadings / perS) * 1e6);
}

interface ReplayOptions {
  readonly span: { readonly fromUs: number; readonly toUs: number };
  readonly signal: AbortSignal;
  readonly tell: (share: number) => Promise<void>;
}

/** Feeds the packs to every run and reports progress. Returns false if cancelled. */
async function replay(
  runs: readonly PeriodDryRunner[],
  packs: AsyncIterable<StoredPack>,
  { span: { fromUs, toUs }, signal, tell }: ReplayOptions,
): Promise<boolean> {
  let reportedAtMs = performance.now();
  for await (const pack of packs) {
    if (signal.aborted) return false;
    for (const run of runs) run.receive(pack);
    if (performance.now() - reportedAtMs < PROGRESS_INTERVAL_MS) continue;
    await tell(Math.min(1, Math.max(0, (pack.arrivedUs - fromUs) / (toUs - fromUs))));
    reportedAtMs = performance.now();
  }
  return true;
}

const newestOf = (alerts: readonly BacktestAlert[]): BacktestAlert[] => alerts.slice(-MAX_LISTED_ALERTS).reverse();
