/** Compares a limit with the history of its value. Saving and health share this check. */
import { isExemption, isLimit, type LimitRule } from '../detection/rules/exceptions.ts';
import { clearLimitOf, distanceBetween, stateOf } from '../detection/rules/plan-limits.ts';
import { ruleLimits, type RuleBound } from '../detection/rules/rule-limits.ts';
import type { Rule, ThresholdRule } from '../detection/rules/rule.ts';
import { converterBetween } from '../telemetry/unit-conversion.ts';

export type NumericLimit = LimitRule & ThresholdRule;
type Hour = readonly [min: number, mean: number, max: number];

export interface ValueHistory {
  /** The stored unit, which `hours` are in. */
  readonly unit: string | null;
  readonly statedUnit: string | null;
  readonly displayUnit: string | null;
  /** The last 7 days, or else the latest reading. */
  readonly hours: readonly Hour[];
}

export interface LimitSide extends RuleBound {
  readonly name: 'above' | 'below';
  /** The sign of a step from the limit towards the values that it allows. */
  readonly inwards: 1 | -1;
}

/** Its numbers are in the limit's unit. */
export interface Misfit extends Omit<ValueHistory, 'hours'> {
  readonly code: 'limit-wrong-unit' | 'limit-far' | 'limit-cannot-end';
  readonly side: LimitSide;
  /** The usual value, or for `limit-far` the week's extreme. Undefined if a physical bound, such as 100 %, is the cause. */
  readonly value?: number | undefined;
  /** For `limit-cannot-end`: a margin with which the alert can end. */
  readonly margin?: number;
}

export const NO_HISTORY: ValueHistory = { unit: null, statedUnit: null, displayUnit: null, hours: [] };
const FAR_RATIO = 100;
const MARGIN_DIGITS = 2;
/** Ratios mean nothing on a scale with an arbitrary zero. */
const INTERVAL_SCALES = ['Cel', 'dB', 'dBW', 'Bspl', 'pH', 'rad', 'lat', 'lon'];
const POSSIBLE_RANGES = [
  { unit: '/', min: 0, max: 1 },
  { unit: '%RH', min: 0, max: 100 },
  { unit: '%EL', min: 0, max: 100 },
  { unit: 'pH', min: 0, max: 14 },
  { unit: 'K', min: 0, max: Infinity },
  { unit: 'lx', min: 0, max: Infinity },
  { unit: 'kg/m3', min: 0, max: Infinity },
];

export const isNumericLimit = (rule: Rule): rule is NumericLimit =>
  rule.kind === 'threshold' && isLimit(rule) && !isExemption(rule) && stateOf(rule) === undefined;

/** Returns the value unchanged if either unit is missing, as detection does. */
export const convertValue = (value: number, from: string | null | undefined, to: string | null | undefined): number =>
  converterBetween(from ?? '', to ?? '')?.convert(value) ?? value;

export function sidesOf(rule: NumericLimit): readonly LimitSide[] {
  const { lower, upper } = ruleLimits(rule) ?? {};
  const sides: LimitSide[] = [];
  if (lower !== undefined) sides.push({ ...lower, name: 'below', inwards: 1 });
  if (upper !== undefined) sides.push({ ...upper, name: 'above', inwards: -1 });
  return sides;
}

const allows = ({ limit, inwards }: LimitSide, value: number): boolean => (value - limit) * inwards >= 0;

/**
 * The median of the hourly means within the limit, read in `unit`, and the share of the hours that count. An excursion
 * drags its hour's mean towards the limit, so such an hour counts with its other extreme.
 */
function findUsualValue(sides: readonly LimitSide[], unit: string | null, { hours, unit: storedUnit }: ValueHistory) {
  const stored = sides.map((side) => ({ ...side, limit: convertValue(side.limit, unit, storedUnit) }));
  const isAllowed = (value: number): boolean => stored.every((side) => allows(side, value));
  const values = hours
    .flatMap(([min, mean, max]) => (isAllowed(min) && isAllowed(max) ? mean : ([min, max, mean].find(isAllowed) ?? [])))
    .sort((a, b) => a - b);
  const median = values[Math.floor(values.length / 2)];
  if (median === undefined) return undefined;
  return { value: convertValue(median, storedUnit, unit), share: values.length / hours.length };
}

/** The history in the limit's unit. */
function summarise(rule: NumericLimit, history: ValueHistory) {
  const unit = rule.unit ?? history.unit;
  const min = convertValue(Math.min(...history.hours.map(([low]) => low)), history.unit, unit);
  const max = convertValue(Math.max(...history.hours.map(([, , high]) => high)), history.unit, unit);
  const isQuantityOf = (other: string): boolean => converterBetween(other, unit ?? '') !== undefined;
  const range = POSSIBLE_RANGES.find((each) => isQuantityOf(each.unit));
  const floor = range === undefined ? -Infinity : convertValue(range.min, range.unit, unit);
  const ceiling = range === undefined ? Infinity : convertValue(range.max, range.unit, unit);
  // Readings outside the range disprove it, as those of a CPU load of 250 % do.
  const possible = min < floor || max > ceiling ? { floor: -Infinity, ceiling: Infinity } : { floor, ceiling };
  const hasRatios = history.hours.length > 0 && !INTERVAL_SCALES.some(isQuantityOf);
  return { ...possible, min, max, hasRatios, usual: findUsualValue(sidesOf(rule), unit, history)?.value };
}
type Summary = ReturnType<typeof summarise>;

/** The widest margin with which an alert of this side can end. */
function roomOf(side: LimitSide, { usual, floor, ceiling }: Summary): number {
  const target = usual ?? (side.name === 'above' ? floor : ceiling);
  return usual !== undefined || allows(side, target) ? distanceBetween(side.limit, target) : Infinity;
}

/** Rounds down, so that the recovery threshold is a short number. */
function halfOf(room: number): number {
  const [digits = '', exponent = ''] = (room / 2).toExponential().split('e');
  return Number(`${digits.slice(0, MARGIN_DIGITS + '.'.length)}e${exponent}`);
}

/**
 * Narrows a default margin to half the room that every history leaves.
 * @param before an earlier version. With equal numbers, its margin stays if it passes, so that scripts add no versions
 */
export function withFittedMargins(rule: NumericLimit, histories: readonly ValueHistory[], before?: Rule): NumericLimit {
  if (rule.fixed_margin === true) return rule;
  const summaries = histories.map((each) => summarise(rule, each));
  const numbersOf = (each: NumericLimit) => [each.unit, each.when, each.limit, each.or_below?.limit].join();
  const earlier = before && isNumericLimit(before) && numbersOf(before) === numbersOf(rule) ? sidesOf(before) : [];
  const clearLimits = sidesOf(rule).map((side, index) => {
    const room = Math.min(...summaries.map((summary) => roomOf(side, summary)));
    const kept = earlier[index]?.clearLimit;
    if (kept !== undefined && distanceBetween(side.limit, kept) <= room) return kept;
    const isNarrow = distanceBetween(side.limit, side.clearLimit) <= room / 2;
    return isNarrow ? side.clearLimit : clearLimitOf(side.limit, side.inwards * halfOf(room));
  });
  const lower = rule.or_below && { or_below: { ...rule.or_below, clear_limit: clearLimits[0] ?? NaN } };
  return { ...rule, ...lower, clear_limit: clearLimits.at(-1) ?? NaN };
}

/** The usual value in the limit's unit, if the limit's numbers suit it better when they are read in the stated unit. */
function findUsualValueAsMeant(rule: NumericLimit, history: ValueHistory): number | undefined {
  const { statedUnit, displayUnit } = history;
  if (statedUnit === null) return undefined;
  // Nobody has chosen the stored unit for a limit without one, so any other stated unit questions it.
  if (rule.unit === undefined)
    return convertValue(1, history.unit, statedUnit) === 1 ? undefined : history.hours.at(-1)?.[1];
  if ([statedUnit, displayUnit].some((unit) => convertValue(1, rule.unit, unit) === 1)) return undefined;
  const sides = sidesOf(rule);
  const usual = findUsualValue(sides, statedUnit, history);
  if (usual === undefined || usual.share <= 0.5) return undefined;
  const isNearer = ({ limit }: LimitSide): boolean =>
    distanceBetween(limit, usual.value) < distanceBetween(convertValue(limit, rule.unit, statedUnit), usual.value);
  return sides.every(isNearer) ? convertValue(usual.value, statedUnit, rule.unit) : undefined;
}

function checkSide(side: LimitSide, summary: Summary): Pick<Misfit, 'code' | 'value' | 'margin'>[] {
  const { usual, min, max, floor, ceiling, hasRatios } = summary;
  const room = roomOf(side, summary);
  if (distanceBetween(side.limit, side.clearLimit) > room)
    return [{ code: 'limit-cannot-end', value: usual, margin: halfOf(room) }];
  const isImpossible = allows(side, floor) === allows(side, ceiling);
  if (isImpossible) return [{ code: 'limit-far' }];
  const peak = Math.max(-min, max);
  const isTooLarge = peak > 0 && Math.abs(side.limit) >= FAR_RATIO * peak;
  const isTooSmall = side.limit > 0 && side.limit * FAR_RATIO <= min;
  return hasRatios && (isTooLarge || isTooSmall) ? [{ code: 'limit-far', value: side.limit > max ? max : min }] : [];
}

/** A wrong unit explains whatever else is odd about the limit, so it is then the only misfit. */
export function findMisfits(rule: NumericLimit, history: ValueHistory): readonly Misfit[] {
  const units = { unit: history.unit, statedUnit: history.statedUnit, displayUnit: history.displayUnit };
  const value = findUsualValueAsMeant(rule, history);
  if (value !== undefined) return sidesOf(rule).map((side) => ({ ...units, code: 'limit-wrong-unit', side, value }));
  const summary = summarise(rule, history);
  return sidesOf(rule).flatMap((side) => checkSide(side, summary).map((found) => ({ ...units, ...found, side })));
}
