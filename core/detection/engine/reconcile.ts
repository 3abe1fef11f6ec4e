/**
 * The one step that makes a device's rule states agree with the registry and with its held values. It runs after every
 * change and every takeover, and changes nothing if they already agree. A watch is a rule and a series in its scope.
 */
import type { SensorHealthMonitor } from '../../sensor-health/sensor-monitor.ts';
import { deviceStaleAfterUs } from '../kinds/offline-switch.ts';
import { reconcileOfflineSwitches } from './reconcile-offline.ts';
import { cancelOutdated } from './cancel-alerts.ts';
import { suspendForMaintenance } from './maintenance-hold.ts';
import type { RuleIndex, RuleTargetDevice } from './rule-index.ts';
import type { RuleStateRecord } from './rule-state-store.ts';
import type { RuleStateTracker } from './rule-state-tracker.ts';
import { initialRuleState, isCondition } from '../kinds/rule-state.ts';
import type { TimerCausedTransition } from './timer-caused-transition.ts';
import { measureNamesOf } from '../kinds/condition-kinds.ts';
import type { DeviceRule } from '../rules/rule.ts';
import { comparesHeldValues } from '../rules/rule-kinds.ts';
import { hasTimers, type RuleWithTimers } from '../evaluation/timers.ts';
import { isIdle } from '../kinds/formula.ts';
import { ownProperty } from '../state/hysteresis.ts';
import { compareHeldValues, type ComparisonContext } from '../evaluation/compare-held-values.ts';
import { continueMeters, handOverMeter } from './continue-meters.ts';
import { forgetDeletedReadings } from './deleted-readings.ts';
import { endWatches } from './end-watches.ts';
import { forgetReplacedHardware } from './replaced-hardware.ts';
import type { HeldValue, SeriesStore } from '../series/series-store.ts';
import { takeOverAlerts, type EndedAlert, type Successor } from './take-over-alert.ts';
import { findWiderRule } from './wider-limits.ts';

export type ReconcileTime = Pick<ComparisonContext, 'nowUs' | 'isBehind'>;

/** Returns the transitions that cannot wait for a timer: cancellations, and the raises that take them over. */
export function reconcile(
  tracker: RuleStateTracker,
  series: SeriesStore,
  target: RuleTargetDevice,
  rules: RuleIndex,
  { nowUs, isBehind }: ReconcileTime,
  sensor: SensorHealthMonitor | undefined,
): readonly TimerCausedTransition[] {
  const { device } = target;
  // The database's clock dates a replacement, so the log's is only consulted about a backlog.
  forgetReplacedHardware(tracker, series, target, rules, isBehind ? nowUs : Infinity);
  const committing = { tracker, target, rules, nowUs };
  continueMeters(committing, series.valuesOf(device));
  forgetDeletedReadings(tracker, series, target, rules);
  series.forgetWaveforms(device, rules.formulaInputs);
  const staleAfterUs = () => deviceStaleAfterUs(sensor, rules.reportIntervalUsOf(device));
  const offline = reconcileOfflineSwitches(committing, staleAfterUs);
  const records = tracker.store.recordsOf(device);
  const values = [...series.valuesOf(device), ...retainedValuesOf(records, target, rules)];
  const valueOf = (metric: string): HeldValue | undefined => values.find((held) => held.metric === metric);

  const ended: EndedAlert[] = [];
  const outdated: TimerCausedTransition[] = [];
  for (const record of records) {
    const rule = rules.find(record.rule);
    keepToldSeverity(record, rule);
    const { breaches, cancelled } = endWatches(tracker, record, rule, target, { valueOf, nowUs });
    for (const { sinceUs, ofAlert: _ofAlert, ...breach } of breaches) {
      const held = valueOf(breach.metric);
      if (sinceUs !== undefined && held !== undefined) series.handOver(device, held, { ...breach, sinceUs });
    }
    for (const cancellation of cancelled) {
      const wider = breaches.map((breach) => {
        const held = valueOf(breach.metric);
        return held && findWiderRule(tracker.store, target, rules, { rule: cancellation.rule, breach, held });
      });
      ended.push({ cancellation, breaches, allowedBy: wider.includes(undefined) ? undefined : wider[0]?.id });
    }
    if (rule !== undefined) outdated.push(...cancelOutdated(tracker, record, rule, target, nowUs));
  }

  const runs = series.find(device)?.runs ?? [];
  const context = { valueOf, runs, areaOf: (zone: string) => rules.areaOf(zone), nowUs, isBehind };
  const watching = new Set<DeviceRule>(values.flatMap(({ metric }) => rules.rulesFor(metric, target)));
  // A formula whose inputs are no longer held must not keep its run.
  for (const { rule: id, state } of records) {
    const rule = rules.find(id);
    if (rule?.kind === 'formula' && state?.kind === rule.kind && !isIdle(state)) watching.add(rule);
  }
  const successors = [...watching].filter(hasTimers).flatMap((rule) => compare(tracker, rule, device, context));
  const handedOver =
    ended.length === 0
      ? []
      : takeOverAlerts(committing, ended, successors).flatMap((each) => handOverMeter(committing, each, values));
  const suspended = suspendForMaintenance(tracker, device, rules, nowUs);
  for (const record of records) tracker.resetTimer(record, rules.find(record.rule));
  return [...offline, ...handedOver, ...outdated, ...suspended];
}

/** After an edit of the rule's severity, records the old one as published, so that the next evaluation sends an update. */
function keepToldSeverity(record: RuleStateRecord, rule: DeviceRule | undefined): void {
  const { state, limits } = record;
  const former = limits?.severity;
  if (!isCondition(state) || former === undefined || former === rule?.severity) return;
  if (state.raised && state.held !== true) record.state = { ...state, toldSeverity: state.toldSeverity ?? former };
}

function compare(
  tracker: RuleStateTracker,
  rule: RuleWithTimers,
  device: string,
  context: ComparisonContext,
): readonly Successor[] {
  const record = tracker.store.getOrCreate(rule.id, device);
  const { state: known, limits } = record;
  const raised = known?.raised ?? record.isRaisedWithoutState;
  const { held, untoldUs, pausedUs } = known ?? {};
  const before = known?.kind === rule.kind ? known : { ...initialRuleState(rule, raised), held, untoldUs, pausedUs };
  const isEdited = limits !== undefined && limits.version !== rule.version;
  const { state, isChanged, started } = compareHeldValues(rule, before, isEdited, context);
  if (isChanged) tracker.save(record, rule, state);
  else if (!raised) record.state = state;
  return started.map((run) => ({ ...run, rule, record }));
}

/** The readings that timers depend on. They stand in where the store has no value: for waveforms, and after an upgrade. */
function retainedValuesOf(
  records: readonly RuleStateRecord[],
  { metrics }: RuleTargetDevice,
  rules: RuleIndex,
): readonly HeldValue[] {
  return records.flatMap(({ rule: id, state }) => {
    const rule = rules.find(id);
    if (!isCondition(rule) || !comparesHeldValues(state)) return [];
    return measureNamesOf(rule).flatMap((metric) => {
      const lasting = ownProperty(state.metrics, metric)?.lasting;
      if (lasting === undefined) return [];
      const { timeUs, countsUs: arrivedUs, value, position } = lasting;
      const unit = state.unit ?? metrics?.get(metric) ?? undefined;
      return [{ metric, timeUs, arrivedUs, ageUs: 0, value, unit, position }];
    });
  });
}
