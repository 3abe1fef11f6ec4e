/** The rules for every source: missing values, units, time, retained messages, repeats and probe errors. */
import { MAX_METRICS_PER_DEVICE } from '../../../core/telemetry/reading.ts';
import type { DecodedReading, DropCode, DropReason, SourceMessage } from './decoder.ts';
import type { DeviceState, DeviceTable, MetricState } from './device-table.ts';
import { fingerprint, toMetricName } from './names.ts';
import { parseScalar } from './scalar.ts';
import { parseSourceUnit } from './source-units.ts';
import { quote, type SourceValue, type SourceWaveform } from './source.ts';

const MAX_AGE_S = 7 * 86_400;
const MAX_AHEAD_S = 30;
const REPEAT_WINDOW_S = 2;
const RECENT_SPANS = { values: 8, waveform: 64 };
/** What drivers report for a missing probe, in Cel. */
const PROBE_MISSING = [-127, 327.67];
/** A DS18B20's register holds this value until its first conversion. */
const PROBE_POWER_ON_CEL = 85;
const PLAUSIBLE_STEP_K = 10;

export interface NormalizeContext {
  readonly message: SourceMessage;
  readonly table: DeviceTable;
  readonly device: DeviceState;
  /** Receives the results. */
  readonly readings: DecodedReading[];
  readonly dropped: DropReason[];
  readonly retainedStates: DecodedReading[];
  readonly futureAlarms: DecodedReading[];
}

interface Candidate {
  readonly given: SourceValue;
  readonly value: number | boolean;
  readonly unit: string | null;
  readonly time: number;
}

export function normalizeValues(values: readonly SourceValue[], context: NormalizeContext): void {
  const { message, device } = context;
  let candidates = values.flatMap((given) => toCandidate(given, context) ?? []);
  if (message.retained === true) {
    const alarms = candidates.filter(({ given, value }) => given.isAlarm === true && value === true);
    if (alarms.length < candidates.length)
      drop(context, 'retained', 'The message is retained, so its age is unknown. Only alarms that are on are taken.');
    for (const candidate of candidates) if (!alarms.includes(candidate)) noteRetainedState(candidate, context);
    candidates = alarms;
  }
  const [first] = candidates;
  if (first === undefined) return;
  const signature = fingerprint(
    candidates
      .map(({ given, value, unit }) => `${given.key}=${value}${unit}`)
      .sort()
      .join('\n'),
  );
  // The window starts at the last accepted message, or a sensor that sends one value every second would go silent.
  if (device.previous?.values === signature && Math.abs(first.time - device.previous.time) <= REPEAT_WINDOW_S) {
    drop(context, 'repeat', `The message repeats the previous one within ${REPEAT_WINDOW_S} s.`);
    return;
  }
  device.previous = { values: signature, time: first.time };
  for (const candidate of candidates) accept(candidate, context);
}

export function normalizeWaveform(waveform: SourceWaveform, context: NormalizeContext): void {
  const { metric: name, unit, time: start, rateHz, samples } = waveform;
  const { device, table, readings } = context;
  if (!isTimeInRange(start, name, context)) return;
  const metric = table.metricOf(device, { key: name, metric: name }, { unit, kind: 'number', rateHz });
  if (metric === undefined) return dropExcessMetric(name, context);
  // Half a sample of margin: start times are rounded to milliseconds.
  const span = [start - 0.5 / rateHz, start + (samples.length - 0.5) / rateHz] as const;
  const overlaps = metric.recent.filter(([from, to]) => from < span[1] && to > span[0]);
  let [repeated, missing] = [0, 0];
  for (const [index, value] of samples.entries()) {
    const time = roundTime(start + index / rateHz);
    if (Number.isNaN(value)) missing += 1;
    else if (overlaps.some(([from, to]) => time > from && time < to)) repeated += 1;
    else readings.push({ device: device.id, metric: metric.name, value, unit, time, timeSource: 'source' });
  }
  if (repeated < samples.length) remember(metric, span, RECENT_SPANS.waveform);
  if (repeated > 0) drop(context, 'repeat', `${repeated} samples of ${name} were already received.`, name);
  if (missing > 0) drop(context, 'no_value', `${missing} samples of ${name} are not numbers.`, name);
}

function toCandidate(given: SourceValue, context: NormalizeContext): Candidate | undefined {
  const name = context.device.metrics.get(given.key)?.name ?? toMetricName(given.metric);
  const scalar = parseScalar(given.value);
  const conversion = typeof scalar === 'number' && given.unit ? parseSourceUnit(given.unit) : undefined;
  const value = typeof scalar === 'number' && conversion ? parseScalar(conversion.convert(scalar)) : scalar;
  if (typeof value === 'string') {
    const what = typeof given.value === 'string' ? quote(given.value) : 'a list or an object';
    const reason = value === 'no_value' ? 'has no value' : `is ${what}, which is neither a number nor on or off`;
    drop(context, value, `${name} ${reason}.`, name);
    return undefined;
  }
  const time = roundTime(given.time ?? context.message.at);
  if (given.isAlarm === true && time - context.message.at > MAX_AHEAD_S) noteFutureAlarm(given, value, context);
  return isTimeInRange(time, name, context) ? { given, value, unit: conversion?.unit ?? null, time } : undefined;
}

function noteRetainedState({ given, value, time }: Candidate, { device, retainedStates }: NormalizeContext): void {
  const metric = device.metrics.get(given.key)?.name;
  if (given.isRetainedState !== true || metric === undefined) return;
  const timeSource = given.time === undefined ? 'arrival' : 'source';
  retainedStates.push({ device: device.id, metric, value, unit: null, time, timeSource });
}

function noteFutureAlarm(given: SourceValue, value: number | boolean, context: NormalizeContext): void {
  const { device, table, message, futureAlarms } = context;
  if (message.retained === true && value !== true) return;
  const metric = table.metricOf(device, given, { unit: null, kind: 'boolean' })?.name;
  if (metric === undefined) return;
  futureAlarms.push({
    device: device.id,
    metric,
    value,
    unit: null,
    time: roundTime(message.at),
    timeSource: 'arrival',
  });
}

function accept({ given, value, unit, time }: Candidate, context: NormalizeContext): void {
  const { device, table, readings } = context;
  const metric = table.metricOf(device, given, { unit, kind: typeof value === 'number' ? 'number' : 'boolean' });
  if (metric === undefined) return dropExcessMetric(toMetricName(given.metric), context);
  const { name } = metric;
  if (metric.recent.some(([earlier]) => earlier === time))
    return drop(context, 'repeat', `${name} already has a value at this time.`, name);
  remember(metric, [time, time], RECENT_SPANS.values);
  const fault = unit === 'Cel' && typeof value === 'number' ? checkProbe(metric, value) : undefined;
  if (fault !== undefined) return drop(context, 'probe_error', `${name} is ${value} °C, ${fault}.`, name);
  const timeSource = given.time === undefined ? 'arrival' : 'source';
  readings.push({ device: device.id, metric: name, value, unit, time, timeSource });
}

/** Records a temperature, and returns why it is a probe error if it is one. */
function checkProbe(metric: MetricState, celsius: number): string | undefined {
  const before = metric.lastCelsius;
  // The tolerance covers a code that was converted to Fahrenheit and rounded.
  if (PROBE_MISSING.some((code) => Math.abs(celsius - code) < 0.005)) {
    if (before === PROBE_POWER_ON_CEL) metric.lastCelsius = undefined;
    return 'the code of a missing probe. Check its wiring';
  }
  metric.lastCelsius = celsius;
  if (celsius !== PROBE_POWER_ON_CEL || Math.abs(celsius - (before ?? Infinity)) <= PLAUSIBLE_STEP_K) return undefined;
  return 'the power-on value of a DS18B20. It is accepted if the next value confirms it';
}

function isTimeInRange(time: number, metric: string, context: NormalizeContext): boolean {
  const ageS = context.message.at - time;
  if (ageS > MAX_AGE_S) drop(context, 'too_old', `${metric} is over 7 days old. Check the source's clock.`, metric);
  else if (ageS < -MAX_AHEAD_S)
    drop(context, 'in_future', `${metric} is over 30 s ahead. Check the clocks of source and gateway.`, metric);
  else return true;
  return false;
}

function remember({ recent }: MetricState, span: readonly [number, number], capacity: number): void {
  if (recent.push(span) > capacity) recent.shift();
}

function dropExcessMetric(metric: string, context: NormalizeContext): void {
  drop(context, 'limit', `${metric} is left out: a device has at most ${MAX_METRICS_PER_DEVICE} metrics.`, metric);
}

function drop({ dropped, device }: NormalizeContext, code: DropCode, message: string, metric?: string): void {
  dropped.push({ code, message, device: device.id, metric });
}

function roundTime(seconds: number): number {
  return Math.round(seconds * 1e6) / 1e6;
}
