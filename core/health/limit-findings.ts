/** Turns the misfits of a limit's devices into one finding of each kind, with the requests that repair it. */
import type { DeviceRule } from '../detection/rules/rule.ts';
import { fixedMarginOf } from '../detection/rules/plan-limits.ts';
import { isSameNumber } from '../telemetry/unit-conversion.ts';
import { valueSymbol } from '../text/unit-symbol.ts';
import type { DeviceStates } from './device-states.ts';
import { truncateDeviceList, type Finding, type FleetDevice, type LimitRepair } from './finding.ts';
import { convertValue, isNumericLimit, sidesOf, type Misfit, type NumericLimit } from './limit-fit.ts';

/** Saving fits the margin to at most this many devices. */
export const MAX_FITTED_DEVICES = 200;
const SHOWN_DIGITS = 6;
const LEVELS = { 'limit-wrong-unit': 'warning', 'limit-far': 'info', 'limit-cannot-end': 'warning' } as const;

const format = (values: readonly number[], unit: string | null | undefined): string =>
  `${values.map((value) => Number(value.toPrecision(SHOWN_DIGITS))).join(' – ')} ${valueSymbol(unit ?? null)}`.trim();

/** The request that saves the limit again in the unit `to`, with its numbers read in the unit `from`. */
function repairOf(action: LimitRepair['action'], rule: NumericLimit, from?: string, to?: string): LimitRepair {
  const { metrics, zones, devices } = rule.scope;
  const sides = new Map(sidesOf(rule).map(({ name, limit }) => [name, convertValue(limit, from, to)]));
  const target = { metric: metrics[0] ?? '', site: zones?.[0], device: devices?.[0] };
  const input = { ...target, below: sides.get('below'), above: sides.get('above'), unit: to };
  return { action, limit: format([...sides.values()], to), input };
}

interface CheckedDevice {
  readonly device: Pick<FleetDevice, 'id' | 'name'>;
  readonly displayUnit: string | null | undefined;
  readonly misfits: readonly Misfit[];
}

/** @param active the active alerts, as `<rule>|<device>` */
export function checkLimitFit(
  rule: NumericLimit,
  devices: readonly CheckedDevice[],
  active?: ReadonlySet<string>,
): Finding[] {
  // In a mixed fleet, a limit in the unit of some of its devices was probably meant for them.
  const isUnitInUse = devices.some(({ displayUnit }) => displayUnit && isSameNumber(rule.unit ?? '', displayUnit));
  const all = devices
    .flatMap(({ device, misfits }) => misfits.map((misfit) => ({ ...misfit, device })))
    .filter(({ code }) => code !== 'limit-wrong-unit' || !isUnitInUse);
  return [...Map.groupBy(all, ({ code }) => code).values()].flatMap((misfits) => {
    // The texts describe the first, which needs the narrowest margin.
    const [first] = misfits.sort((a, b) => (a.margin ?? 0) - (b.margin ?? 0));
    if (first === undefined) return [];
    const { code, side, value, margin, statedUnit } = first;
    const unit = rule.unit ?? first.unit ?? undefined;
    const displayUnit = first.displayUnit ?? unit;
    const show = (number: number): string => format([convertValue(number, unit, displayUnit)], displayUnit);
    const reread = repairOf('meant', rule, statedUnit ?? unit, statedUnit ?? unit);
    // A margin was typed in the same unit as its limit.
    const meant = { ...reread, input: { ...reread.input, margin: fixedMarginOf(rule, rule.unit) } };
    const keep = repairOf('keep', rule, unit, displayUnit);
    const saved = repairOf('refit', rule, unit, unit);
    const refit = { ...saved, input: { ...saved.input, margin: devices.length > MAX_FITTED_DEVICES ? margin : null } };
    const facts = {
      ...truncateDeviceList([...new Set(misfits.map(({ device }) => device))]),
      limit: show(side.limit),
      recovery: show(side.clearLimit),
      value: value === undefined ? undefined : show(value),
      repairs: { 'limit-wrong-unit': [meant, keep], 'limit-far': [], 'limit-cannot-end': [refit] }[code],
    };
    const isStuck = code === 'limit-cannot-end' && misfits.some(({ device }) => active?.has(`${rule.id}|${device.id}`));
    return { code, level: isStuck ? 'problem' : LEVELS[code], isTotal: false, facts };
  });
}

export function checkLimitHistory(rule: DeviceRule, devices: readonly FleetDevice[], states: DeviceStates): Finding[] {
  const known = states.limitMisfits?.get(rule.id);
  if (known === undefined || !isNumericLimit(rule)) return [];
  const checked = devices.map((device) => ({
    device,
    displayUnit: device.display_units?.get(rule.scope.metrics[0] ?? ''),
    misfits: known.get(device.id)?.misfits ?? [],
  }));
  return checkLimitFit(rule, checked, states.rules?.active);
}
