/** The fields of Set limits, and the request that they make. This module must not use the DOM. */
import type { DeviceLimits } from '../../../contracts/api/device-limits.ts';
import type { Limit, LimitInput } from '../../../contracts/api/limits.ts';
import { sideOfBand } from '../../../core/detection/rules/allowed-band.ts';
import { TEMPERATURE_RANGES } from '../../../core/detection/rules/rule-templates.ts';
import { converterBetween, isKnownUnit } from '../../../core/telemetry/unit-conversion.ts';
import { displayUnitOf } from '../../format/display-units.ts';
import { formatDurationText, parseDurationText } from '../../format/duration-text.ts';
import { parseFieldText } from '../rule/fields.ts';

export interface Probe {
  readonly metric: string;
  readonly label?: string | undefined;
  readonly unit: string | null;
  readonly value: number | boolean | string;
}

export interface LimitForm {
  /** `numbers`, a preset, `on`, `off` or `none`. */
  readonly choice: string;
  readonly low: string;
  readonly high: string;
  /** Empty keeps the delay of the limit that is replaced. */
  readonly delay: string;
  readonly unit: string | null;
}

export const PRESETS = ['fridge', 'freezer'] as const;
const PRESET_DELAY_S = 600;
const SHOWN_DIGITS = 10;
const ROUND_DECIMALS = 2;

/** A number without a unit counts by its name. A device's own temperature does not. */
export const isTemperature = ({ metric, unit, value }: Probe): boolean =>
  typeof value === 'number' &&
  metric !== 'device_temperature' &&
  (unit === null ? /temp/i.test(metric) : converterBetween(unit, 'Cel') !== undefined);

export const canHaveLimits = ({ value }: Probe): boolean => typeof value === 'number' || typeof value === 'boolean';

export function convertTo(to: string | null, from: string | null, value: number): number {
  const converter = to === null || from === null ? undefined : converterBetween(from, to);
  return Number((converter?.convert(value) ?? value).toPrecision(SHOWN_DIGITS));
}

/** A limit whose numbers are not round in the usual unit, such as 10 °F in °C, is edited in its own. */
function unitToEdit(
  { unit, below, above }: Pick<Limit, 'unit' | 'below' | 'above'>,
  usual: string | null,
): string | null {
  if (unit === null || usual === null) return usual;
  const ends = [below, above].flatMap((end) => (end === null ? [] : [convertTo(usual, unit, end)]));
  return ends.every((end) => end === Number(end.toFixed(ROUND_DECIMALS))) ? usual : unit;
}

export function initialForm(probe: Probe, present: DeviceLimits['items'][number] | undefined): LimitForm {
  const { limit, band = null } = present ?? {};
  const isWatched = limit?.exempt === false;
  const delay = isWatched ? formatDurationText(limit.duration_s) : '';
  const isNone = limit?.exempt === true;
  if (typeof probe.value === 'boolean') {
    const state = sideOfBand(false, band) === undefined ? 'on' : 'off';
    return { choice: isNone ? 'none' : state, low: '', high: '', delay, unit: null };
  }
  const shown = displayUnitOf(probe.unit, Number(probe.value), probe.metric).unit;
  const usual = shown !== null && isKnownUnit(shown) ? shown : null;
  const unit = isWatched ? unitToEdit(limit, usual) : usual;
  const [from, ends] = isWatched
    ? [limit.unit ?? probe.unit, [limit.below, limit.above]]
    : [probe.unit, [band?.min, band?.max]];
  const [low = '', high = ''] = ends.map((end) => (typeof end === 'number' ? String(convertTo(unit, from, end)) : ''));
  return { choice: isNone ? 'none' : 'numbers', low, high, delay, unit };
}

/** A preset fills in the fields. */
export function withChoice(form: LimitForm, choice: string): LimitForm {
  const preset = PRESETS.find((id) => id === choice);
  if (preset === undefined) return { ...form, choice };
  const { min, max } = TEMPERATURE_RANGES[preset];
  const textOf = (celsius: number): string => String(convertTo(form.unit, 'Cel', celsius));
  return {
    ...form,
    choice,
    low: textOf(min),
    high: textOf(max),
    delay: form.delay || formatDurationText(PRESET_DELAY_S),
  };
}

/** Undefined while a field is wrong, or both limits are empty. */
export function conditionOf({ choice, low, high, delay, unit }: LimitForm): Partial<LimitInput> | undefined {
  if (choice === 'none') return { exempt: true };
  const durationS = parseDurationText(delay);
  if (durationS === undefined && delay.trim() !== '') return undefined;
  if (choice === 'on' || choice === 'off') return { state: choice, duration_s: durationS };
  const [below, above] = [low, high].map((text) =>
    text.trim() === '' ? undefined : Number(parseFieldText('number', text)),
  );
  const isValid = (below ?? above) !== undefined && (below ?? -Infinity) < (above ?? Infinity);
  return isValid ? { below, above, unit: unit ?? undefined, duration_s: durationS } : undefined;
}
