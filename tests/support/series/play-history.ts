import assert from 'node:assert/strict';
import type { AdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import type { DeviceRecordJson, MaintenanceRecord } from '../../../contracts/redis/registry.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { FormulaOracle } from './formula-oracle.ts';
import { LOWER_LIMIT, type HistoryEvent, type Registry, type RuleVersion, type Sample } from './histories.ts';
import { Oracle } from './oracle.ts';
import type { Expected } from './watch.ts';

export const DEVICE = 'dev-1';
const START_S = 1_700_000_000;
const BASE_RULE = thresholdRule({ status: 'Actual', unit: 'Cel' });

/** A shard, its log and its worker, on a clock that the history sets. Times are Unix microseconds. */
export interface ShardUnderTest {
  project(rules: readonly Rule[], device: DeviceRecordJson, maintenance?: MaintenanceRecord): Promise<void> | void;
  /** @param outages an ongoing one ends at Infinity */
  setOutages(outages: readonly (readonly [number, number])[]): void;
  append(pack: AdmittedPack): Promise<void> | void;
  /** Lets the worker do all that it can at this time. Starts one if there is none. */
  work(nowUs: number): Promise<void> | void;
  checkpoint(): Promise<void> | void;
  /** The worker is gone, with all that it has not checkpointed. */
  kill(): Promise<void> | void;
  /** Live transitions in the order of their publication, and those of past alerts. */
  readonly told: readonly Transition[];
}

/** The caller awaits each step if its shard needs that: promises would double the time of a run in memory. */
type Steps = Generator<Promise<void> | void, void>;

const msOf = (timeS: number): number => (START_S + timeS) * 1000;
const usOf = (timeS: number): number => msOf(timeS) * 1000;

function ruleOf(id: string, rule: RuleVersion): Rule {
  const limits = thresholdOf(id, rule);
  if (rule.formula === undefined) return limits;
  const inputs = { a: { metric: 'fridge' }, b: { metric: 'freezer', unit: 'Cel', max_age_s: rule.maxAgeS } };
  return {
    ...limits,
    kind: 'formula',
    formula: rule.formula,
    inputs,
    scope: rule.needsTag ? { tags: ['cold'] } : {},
  } as Rule;
}

function limitFieldsOf({ target, metric, isExempt: exempt }: RuleVersion) {
  const metrics = [metric];
  if (target === undefined) return {};
  if (target === 'all') return { limit_for: 'all' };
  if (target === 'device') return { limit_for: 'device', exempt, scope: { metrics, devices: [DEVICE] } };
  return { limit_for: 'site', exempt, scope: { metrics, zones: [target] } };
}

function thresholdOf(id: string, rule: RuleVersion): Rule {
  return {
    ...BASE_RULE,
    id,
    version: rule.version,
    enabled: rule.enabled,
    scope: { metrics: [rule.metric], ...(rule.needsTag && { tags: ['cold'] }) },
    ...limitFieldsOf(rule),
    when: rule.when === 'below' ? 'below' : 'above',
    limit: rule.limit,
    clear_limit: rule.clearLimit,
    duration_s: rule.durationS,
    clear_after_s: rule.clearAfterS,
    mutes: rule.mutedUntilS === undefined ? [] : [{ until: new Date(msOf(rule.mutedUntilS)).toISOString() }],
    ...(rule.when === 'range' && { or_below: { limit: LOWER_LIMIT, clear_limit: LOWER_LIMIT } }),
  } as Rule;
}

function deviceOf({ hasTag, site, calibrations, replacedS, enrolledS }: Registry): DeviceRecordJson {
  return {
    id: DEVICE,
    class: 'fixed',
    disabled: false,
    site: null,
    owner: null,
    position: null,
    zones: site === undefined ? [] : [site],
    tags: hasTag ? ['cold'] : [],
    status: 'Actual',
    keys: {},
    metrics: {},
    calibrations: calibrations.map(({ metric, offset, fromS }) => ({
      metric,
      offset,
      due_on: '2099-01-01',
      in_force_from: new Date(msOf(fromS)).toISOString(),
      ended_at: null,
    })),
    ...(replacedS !== undefined && { replaced_ms: msOf(replacedS) }),
    ...(enrolledS !== undefined && { hardware_since_ms: msOf(enrolledS) }),
  };
}

function packOf(samples: readonly Sample[], atS: number, nonce: number): AdmittedPack {
  const metrics = [...new Set(samples.map(({ metric }) => metric))];
  return {
    device: DEVICE,
    key: 'thumbprint',
    nonce,
    created_us: usOf(atS),
    received_us: usOf(atS),
    metrics,
    units: metrics.map(() => 'Cel'),
    metric: samples.map(({ metric }) => metrics.indexOf(metric)),
    time_us: samples.map(({ timeS }) => usOf(timeS)),
    value: samples.map(({ raw }) => raw),
  } as unknown as AdmittedPack;
}

function nameOf({ rule, kind, at_us: atUs, evidence }: Transition): string {
  const what = evidence.replaced_by === undefined ? kind : `replaced by ${evidence.replaced_by}`;
  return `${rule} ${what}@${atUs / 1e6 - START_S}`;
}

function detailsOf(transition: Transition, told: readonly Transition[]): Record<keyof Expected['details'], unknown> {
  const { since_us: sinceUs = NaN, side, peak } = transition.evidence;
  const predecessor = told.find(({ alert_id: id }) => id === transition.follows);
  return {
    sinceS: sinceUs / 1e6 - START_S,
    side,
    peak: peak?.value,
    follows: predecessor === undefined ? null : nameOf(predecessor),
    reason: transition.end_reason,
  };
}

/** Transitions of one name are in the same order on both sides, because one rule has caused them. */
function assertTold(told: readonly Transition[], expected: readonly Expected[], atS: number): void {
  const byName = (a: { name: string }, b: { name: string }) => a.name.localeCompare(b.name);
  const actual = told.map((transition) => ({ name: nameOf(transition), transition })).sort(byName);
  const countOf = (list: readonly { name: string }[], name: string) => list.filter((each) => each.name === name).length;
  const isLost = ({ name, mayBeLost }: Expected) => mayBeLost && countOf(actual, name) < countOf(expected, name);
  const sorted = expected.filter((each) => !isLost(each)).sort(byName);
  const [names, expectedNames] = [actual, sorted].map((list) => list.map(({ name }) => name).join());
  if (names !== expectedNames) assert.fail(`by ${atS} s: ${names} instead of ${expectedNames}`);
  for (const [index, { name, details }] of sorted.entries()) {
    const found = detailsOf(actual[index]!.transition, told);
    for (const [field, value] of Object.entries(details)) {
      const given = found[field as keyof typeof found];
      // The engine rounds a formula's result.
      const isSame = given === value || Math.abs(Number(given) - Number(value ?? NaN)) < 1e-9;
      if (!isSame) assert.fail(`${name} has the ${field} ${String(given)} instead of ${value}`);
    }
  }
}

/** A siren sounds while any alert is active, so the alert that takes over has to come first. */
function assertNoGapInHandovers(told: readonly Transition[]): void {
  const active = new Set<string>();
  for (const { rule, kind, evidence } of told) {
    if (evidence.replaced_by !== undefined) assert.ok(active.has(evidence.replaced_by), `${rule} ended too early`);
    if (kind === 'raised') active.add(rule);
    else active.delete(rule);
  }
}

/**
 * Plays a history, and before each event compares all that has been told with the oracle, so that an alert can be
 * neither early nor late.
 */
export function* playAgainstOracle(events: readonly HistoryEvent[], shard: ShardUnderTest): Steps {
  const oracles = [new Oracle(), new FormulaOracle()];
  const outages: [number, number][] = [];
  let isWorkerUp = true;
  let nonce = 0;
  let compared = 0;
  yield shard.project([], deviceOf({ rules: {}, hasTag: true, calibrations: [] }));
  for (const event of events) {
    const nowUs = usOf(event.atS);
    isWorkerUp ||= event.kind === 'start';
    for (const oracle of oracles) oracle.advanceTo(event.atS);
    if (isWorkerUp) {
      yield shard.work(nowUs);
      const expected = oracles.flatMap(({ world }) => world.told);
      // Most events change neither side.
      if (shard.told.length > compared || expected.length > compared) assertTold(shard.told, expected, event.atS);
      compared = expected.length;
    }
    for (const oracle of oracles) oracle.apply(event);
    if (event.kind === 'messages')
      for (const samples of event.messages) yield shard.append(packOf(samples, event.atS, (nonce += 1)));
    if (event.kind === 'change') yield* change(shard, event, nowUs);
    if (event.kind === 'ingest down') outages.push([nowUs, Infinity]);
    if (event.kind === 'ingest up') outages.at(-1)![1] = nowUs;
    if (event.kind === 'checkpoint') yield shard.checkpoint();
    if (event.kind === 'kill') yield shard.kill();
    isWorkerUp &&= event.kind !== 'kill';
    shard.setOutages(outages);
  }
  assertNoGapInHandovers(shard.told);
}

/** A worker checkpoints every second, so a replay never reaches further back than the last change. */
function* change(shard: ShardUnderTest, event: HistoryEvent & { kind: 'change' }, nowUs: number): Steps {
  const rules = Object.entries(event.registry.rules).map(([id, rule]) => ruleOf(id, rule));
  if (event.isKilled) yield shard.checkpoint();
  const { maintenance } = event.registry;
  const period = maintenance && { from_ms: msOf(maintenance.fromS), until_ms: msOf(maintenance.untilS) };
  yield shard.project(rules, deviceOf(event.registry), period);
  yield shard.work(nowUs);
  if (event.isKilled) {
    yield shard.kill();
    yield shard.work(nowUs);
  }
  yield shard.checkpoint();
}
