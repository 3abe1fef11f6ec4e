import { isoTime, type BacktestTransition } from '../../../control/alerting/backtest/describe-transition.ts';
import {
  RuleDryRunner,
  unregisteredDevice,
  type RuleDryRunInput,
} from '../../../control/alerting/backtest/dry-run-rules.ts';
import { loadBacktestFleet } from '../../../control/alerting/backtest/stream-stored-packs.ts';
import type { ReplayDevice, ReplayPack } from '../../../core/detection/engine/detection-replay.ts';
import { POSITION_METRIC } from '../../../core/detection/state/reading-evaluation.ts';
import { isDeviceInRuleScope } from '../../../core/detection/engine/rule-index.ts';
import { ARRIVAL_GRACE_US } from '../../../core/detection/evaluation/timers.ts';
import { programOf } from '../../../core/detection/formula/program.ts';
import { withExceptions, type Resolved } from '../../../core/detection/rules/exceptions.ts';
import { ruleUnitOf } from '../../../core/detection/rules/rule-unit.ts';
import { formulaWarnings } from '../../../core/detection/rules/rule-warnings.ts';
import type { DeviceRule, Rule } from '../../../core/detection/rules/rule.ts';
import { inputMetricsOf } from '../../../core/detection/signal/geophone.ts';
import { localOperator } from '../../operator.ts';
import { printNotice, printResult, printWarnings, type OutputOptions } from '../../output/print.ts';
import { openProgressBar } from '../../output/progress.ts';
import { resolveStoreUrls } from '../../stores/find-stores.ts';
import { withCommandStores } from '../../stores/with-stores.ts';
import { formatBacktest, formatCount } from './format-backtest.ts';
import type { ReadingsFileOptions, WantedMetrics } from './readings/options.ts';
import { readReadings } from './readings/read-readings.ts';
import type { ReadingList } from './readings/reading-list.ts';
import { openTextSource } from './readings/text-source.ts';

const READINGS_PER_PROGRESS = 10_000;
/** Timers fire once their grace period is over. */
const LAST_RESULT_WAIT_US = ARRIVAL_GRACE_US + 1;

const COLUMN_HINT = `To give a column a rule's metric, add --column "<heading>=<metric>".`;

/** The readings that one rule could not use, by reason. */
interface RuleSkips {
  readonly rule: Resolved<DeviceRule>;
  readonly metrics: readonly string[];
  readonly skipped: Map<string, number>;
}

/** Backtests rules against a readings file, and prints how the file was read. */
export async function backtestFile(
  rules: readonly Rule[],
  file: string,
  options: OutputOptions & ReadingsFileOptions,
): Promise<void> {
  const deviceRules = withExceptions(rules.filter((rule) => rule.kind !== 'quorum'));
  const source = openTextSource(file);
  const onLargeFile = () => printNotice(`Reading ${Math.round(source.sizeBytes / 1e6)} MB, which can take minutes.`);
  const wanted = wantedMetricsOf(deviceRules);
  const formulaInputs = new Set(rules.filter(({ kind }) => kind === 'formula').flatMap(inputMetricsOf));
  const { readings, decisions } = readReadings(source, { options, wanted, formulaInputs, onLargeFile });
  for (const warning of rules.flatMap((rule) => formulaWarnings(rule, readings.series))) decisions.warn(warning);
  const { devices, areas } = await loadDevicesAndZones(readings.devices());
  const skips = deviceRules.map((rule) => ({
    rule,
    metrics: rule.kind === 'geofence' ? [POSITION_METRIC] : inputMetricsOf(rule),
    skipped: new Map<string, number>(),
  }));
  const packs = packsOf(readings, devices, skips);
  const { result, pending } = await replay({ rules, devices: [...devices.values()], areas }, packs, readings);
  for (const { rule, subject, at } of pending) {
    decisions.warn(
      `${subject} is beyond the limit of rule ${rule} when the file ends: if that lasted, it alerted at ${at}`,
    );
  }
  for (const { device, calibrations } of devices.values()) {
    if (calibrations?.length) decisions.note(`the calibrations of ${device} are applied`);
  }
  const usages = skips.map((each) => usageOf(each, readings.length));
  const usage = usages.map(({ json }) => json);
  const idle = usage.filter(({ used }) => used === 0).map(({ rule }) => `rule ${rule} could use none of the readings`);
  printWarnings([...idle, ...decisions.warnings]);
  const verdict = idle.length < usage.length ? formatBacktest(result) : [explainNothingTested(readings)];
  const isInputAbsent =
    idle.length < usage.length &&
    result.untested?.some(({ inputs }) => inputs.some(({ status }) => status === 'missing'));
  const notes = [...decisions.notes, ...decisions.warnings];
  printResult(options, { ...result, usage, notes }, [
    ...decisions.notes,
    ...usages.map(({ line }) => line),
    ...verdict,
    ...(isInputAbsent ? [COLUMN_HINT] : []),
  ]);
}

/** `pending` are the alerts that the last values would raise after the end, by lasting for their rule's duration. */
async function replay(input: Omit<RuleDryRunInput, 'packs'>, packs: Iterable<ReplayPack>, list: ReadingList) {
  const { endUs } = list;
  using progress = openProgressBar('readings', list.length);
  const run = new RuleDryRunner(input);
  let readings = 0;
  for (const pack of packs) {
    run.receive(pack);
    readings += 1;
    if (readings % READINGS_PER_PROGRESS === 0) await progress.advance(readings);
  }
  if (readings > 0) run.endAt(endUs);
  const inFile = run.transitions.length;
  // The last result of a formula may be waiting for inputs that the last row lacks.
  if (readings > 0) run.endAt(endUs + LAST_RESULT_WAIT_US);
  const isInFile = ({ at, rule_kind: ruleKind }: BacktestTransition, index: number): boolean =>
    index < inFile || (ruleKind === 'formula' && at <= isoTime(endUs));
  const durationsS = input.rules.map((rule) => ('duration_s' in rule ? rule.duration_s : 0));
  if (readings > 0) run.skipTo(endUs + Math.max(0, ...durationsS) * 1e6 + 2 * ARRIVAL_GRACE_US);
  const transitions = run.transitions.filter(isInFile);
  const later = run.transitions.filter((transition, index) => !isInFile(transition, index));
  const raised = transitions.filter(({ kind }) => kind === 'raised').length;
  return {
    result: {
      rules: input.rules.length,
      devices: input.devices.length,
      readings,
      raised,
      transitions,
      ...run.untested.toResult(),
    },
    pending: later.filter(({ kind, rule_kind: ruleKind }) => kind === 'raised' && ruleKind !== 'absence'),
  };
}

function wantedMetricsOf(rules: readonly DeviceRule[]): WantedMetrics {
  const wanted = new Map<string, string | undefined>();
  for (const rule of rules) {
    const inputs =
      rule.kind === 'formula'
        ? programOf(rule).inputs
        : inputMetricsOf(rule).map((metric) => ({ metric, unit: ruleUnitOf(rule) }));
    for (const { metric, unit } of inputs) wanted.set(metric, wanted.get(metric) ?? unit);
  }
  return wanted;
}

/** Makes a message of each reading, and counts those that a rule skips. */
function* packsOf(
  readings: ReadingList,
  devices: ReadonlyMap<string, ReplayDevice>,
  counts: readonly RuleSkips[],
): Generator<ReplayPack> {
  const byRule = new Map(counts.map(({ rule, skipped }) => [rule.id, skipped]));
  const skip = (id: string, reason: string, _metric?: string, count = 1): void => {
    const skipped = byRule.get(id);
    skipped?.set(reason, (skipped.get(reason) ?? 0) + count);
  };
  const skips = { skip };
  for (const reading of readings) {
    const { device, metric, timeUs, value } = reading;
    const target = devices.get(device);
    for (const { rule, metrics } of counts) {
      if (!metrics.includes(metric)) skip(rule.id, 'other_metric');
      else if (!target || Number.isNaN(value)) skip(rule.id, 'not_a_number');
      else if (!isDeviceInRuleScope(rule, target)) skip(rule.id, 'out_of_scope');
    }
    if (!Number.isNaN(value)) yield { device, arrivedUs: timeUs, readings: [reading], skips };
  }
}

function usageOf({ rule, metrics, skipped }: RuleSkips, total: number) {
  const used = [...skipped.values()].reduce((left, count) => left - count, total);
  const reasons = [...skipped].map(([reason, count]) => `; skipped ${count}: ${reason.replaceAll('_', ' ')}`);
  return {
    json: { rule: rule.id, used, skipped: Object.fromEntries(skipped) },
    line: `rule ${rule.id} (${metrics.join(', ')}) used ${formatCount(used, 'reading')}${reasons.join('')}`,
  };
}

function explainNothingTested({ series }: ReadingList): string {
  const found = [...new Set(series.map(({ metric }) => metric))].join(', ') || 'none';
  return `No rule was tested. Metrics read: ${found}. ${COLUMN_HINT}`;
}

/** Loads devices and zones from the registry if it is reachable. Unregistered devices get no zones or tags. */
async function loadDevicesAndZones(ids: ReadonlySet<string>) {
  const { databaseUrl } = await resolveStoreUrls();
  const fleet =
    databaseUrl === undefined
      ? undefined
      : await withCommandStores((stores) => loadBacktestFleet(stores, localOperator()));
  const devices = new Map([...ids].map((id) => [id, unregisteredDevice(id)]));
  for (const known of fleet?.devices ?? []) if (devices.has(known.device)) devices.set(known.device, known);
  return { devices, areas: fleet?.areas ?? new Map() };
}
