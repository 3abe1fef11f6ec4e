/** Finds the devices for which a formula has an unknown input, or no result. */
import {
  formulaOutcomeAt,
  type FormulaOutcome,
  type InputOutcome,
  type InputStatus,
} from '../detection/formula/outcome.ts';
import { programOf, type FormulaInput } from '../detection/formula/program.ts';
import { heldInputsOf, newestOf, readingOf } from '../detection/kinds/formula.ts';
import { needsEveryInput } from '../detection/rules/formula-inputs.ts';
import type { DeviceRule, FormulaRule } from '../detection/rules/rule.ts';
import { deviceTimeUsOf, type HeldValue } from '../detection/series/series-store.ts';
import type { DeviceStates, FormulaFault } from './device-states.ts';
import { truncateDeviceList, type Finding, type FleetDevice, type UnknownInputs } from './finding.ts';

const INPUT_CODES = [
  ['missing', 'formula-input-missing'],
  ['expired', 'formula-input-expired'],
  ['wrong-unit', 'formula-input-unit'],
] as const satisfies readonly (readonly [InputStatus, Finding['code']])[];

/**
 * Undefined if every input and the result are known.
 * @param held undefined if the device's worker keeps no series
 */
export function findFormulaFault(
  rule: FormulaRule,
  held: readonly HeldValue[] | undefined,
  nowUs: number,
): FormulaFault | undefined {
  if (held === undefined) return 'old-worker';
  const program = programOf(rule);
  const newest = newestOf(heldInputsOf(program, held));
  const atUs = newest === undefined ? nowUs : deviceTimeUsOf(newest, nowUs);
  const outcome = formulaOutcomeAt(program, (metric) => readingOf(held, metric), atUs);
  return outcome.result !== undefined && outcome.inputs.every(isKnown) ? undefined : outcome;
}

const isKnown = ({ status }: InputOutcome): boolean => status === 'known';

/** Only a warning in a wide scope, where other kinds of device share a metric such as the temperature. */
export function checkUnsentInputs(rule: DeviceRule, incomplete: readonly FleetDevice[], isTotal: boolean): Finding[] {
  if (rule.kind !== 'formula' || incomplete.length === 0) return [];
  const facts = groupByInput(rule, incomplete, ({ metrics }, { metric }) => !metrics.has(metric));
  const level = isTotal || rule.scope.devices !== undefined ? 'problem' : 'warning';
  return [{ code: 'formula-input-unsent', level, isTotal, facts }];
}

/** Reports what detection holds. An unknown input is a fault even while the other inputs decide the result. */
export function checkFormulaFaults(rule: DeviceRule, devices: readonly FleetDevice[], states: DeviceStates): Finding[] {
  const faults = rule.kind === 'formula' ? states.formulaFaults?.get(rule) : undefined;
  if (rule.kind !== 'formula' || !faults?.size) return [];
  const isSending = ({ id }: FleetDevice): boolean => states.connection(id) !== 'offline';
  const outcomeOf = ({ id }: FleetDevice): FormulaOutcome | undefined => {
    const fault = faults.get(id);
    return fault === 'old-worker' ? undefined : fault;
  };
  const isAnyFaultFatal = needsEveryInput(rule);
  const isBlocked = (device: FleetDevice): boolean =>
    faults.has(device.id) && (isAnyFaultFatal || !outcomeOf(device)?.inputs.some(isKnown));
  const isTotal = devices.every((device) => isBlocked(device) || !isSending(device));
  // An offline device has a finding of its own.
  const gradeOf = (affected: readonly FleetDevice[]) =>
    ({ level: affected.some(isSending) ? 'problem' : 'warning', isTotal }) as const;

  const faulty = devices.filter(({ id }) => faults.has(id));
  const findings: Finding[] = [];
  for (const [status, code] of INPUT_CODES) {
    const hasStatus = (device: FleetDevice, input: FormulaInput): boolean =>
      device.metrics.has(input.metric) &&
      outcomeOf(device)?.inputs.find((each) => each.input === input)?.status === status;
    const affected = faulty.filter((device) => programOf(rule).inputs.some((input) => hasStatus(device, input)));
    if (affected.length > 0)
      findings.push({ code, ...gradeOf(affected), facts: groupByInput(rule, affected, hasStatus) });
  }
  const undefinedAt = faulty.filter((device) => outcomeOf(device)?.inputs.every(isKnown));
  const example = undefinedAt[0] && outcomeOf(undefinedAt[0]);
  if (example !== undefined) {
    const values = example.inputs.map(({ input, value }) => `${input.name} = ${value}`);
    const facts = { ...truncateDeviceList(undefinedAt), values };
    findings.push({ code: 'formula-undefined', ...gradeOf(undefinedAt), facts });
  }
  const skipped = faulty.filter(({ id }) => faults.get(id) === 'old-worker');
  if (skipped.length > 0)
    findings.push({ code: 'formula-old-worker', ...gradeOf(skipped), facts: truncateDeviceList(skipped) });
  return findings;
}

function groupByInput(
  rule: FormulaRule,
  devices: readonly FleetDevice[],
  isAffected: (device: FleetDevice, input: FormulaInput) => boolean,
): UnknownInputs {
  const inputs = programOf(rule).inputs.map((input) => ({
    ...input,
    ...truncateDeviceList(devices.filter((device) => isAffected(device, input))),
  }));
  return { ...truncateDeviceList(devices), inputs: inputs.filter(({ total }) => total > 0) };
}
