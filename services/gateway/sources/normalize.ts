/** The rules for every source: missing values, units, time, retained messages, repeats and implausible values. */
import { MAX_METRICS_PER_DEVICE } from '../../../core/telemetry/reading.ts';
import { namesStateTexts, parseStateTexts, STATE_TEXTS_SYNTAX } from '../../../core/telemetry/state-texts.ts';
import type { DecodedReading, DropCode, DropReason, SourceMessage } from './decoder.ts';
import { metricKeyOf, type DeviceState, type DeviceTable } from './device-table.ts';
import { fingerprint, toMetricName } from './names.ts';
import { checkPlausibility } from './plausibility.ts';
import { parseScalar, parseStateWord } from './scalar.ts';
import { dateKeptValue, type SensorTime } from './sensor-clock.ts';
import { parseSourceUnit } from '../../../core/telemetry/source-units.ts';
import { quote, textOf, type SourceValue, type SourceWaveform } from './source.ts';

const MAX_AGE_S = 7 * 86_400;
const MAX_AHEAD_S = 30;
const REPEAT_WINDOW_S = 2;
const RECENT_SPANS = 64;

export interface NormalizeContext {
  readonly message: SourceMessage;
  readonly table: DeviceTable;
  readonly device: DeviceState;
  readonly sensorTime: SensorTime | undefined;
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
  let candidates = values.flatMap((given) => toCandidate(withKeptTime(given, context), context) ?? []);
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
      .map(({ given, value, unit }) => `${given.key} ${given.label?.text}=${value}${unit}`)
      .sort()
      .join('\n'),
  );
  // The window starts at the last accepted message, or a sensor that sends one value every second would go silent.
  const sincePreviousS = first.time - (device.previous?.time ?? -Infinity);
  const isNearPrevious = Math.abs(sincePreviousS) <= REPEAT_WINDOW_S;
  if (isNearPrevious && device.previous?.values === signature)
    return drop(context, 'repeat', 'The message repeats the previous one.');
  // A message that was overtaken must not make the next change look like a repeat.
  if (!isNearPrevious || sincePreviousS >= 0) device.previous = { values: signature, time: first.time };
  const batch = { payload: first.given.time === undefined ? '' : fingerprint(message.payload), values: new Map() };
  for (const candidate of candidates) accept(candidate, batch, context);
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
  if (repeated < samples.length && metric.recent.push(span) > RECENT_SPANS) metric.recent.shift();
  if (repeated > 0) drop(context, 'repeat', `${repeated} samples of ${name} were already received.`, name);
  if (missing > 0) drop(context, 'no_value', `${missing} samples of ${name} are not numbers.`, name);
}

function withKeptTime(given: SourceValue, { message, table, device, sensorTime }: NormalizeContext): SourceValue {
  const isKept = message.isBacklog === true && message.retained !== true;
  if (!isKept || sensorTime === undefined || device.clockOffsetS === undefined) return given;
  const after = Math.max(table.promptAt, device.metrics.get(metricKeyOf(given))?.history.latestTime ?? 0);
  const time = dateKeptValue(sensorTime, device.clockOffsetS, { after, arrival: message.at });
  if (time === undefined) return given;
  // An alarm that is still on may never be sent again, so an on/off value must not be dropped for its age.
  return message.at - time > MAX_AGE_S && typeof interpret(given) === 'boolean' ? given : { ...given, time };
}

function toCandidate(given: SourceValue, context: NormalizeContext): Candidate | undefined {
  const name = context.device.metrics.get(given.key)?.name ?? toMetricName(given.metric);
  const scalar = interpret(given);
  // An announcement that loses its unit does not change what the sensor measures.
  const unit = given.unit || context.device.metrics.get(metricKeyOf(given))?.sourceUnit;
  const conversion = typeof scalar === 'number' && unit ? parseSourceUnit(unit) : undefined;
  const value = typeof scalar === 'number' && conversion ? parseScalar(conversion.convert(scalar)) : scalar;
  if (typeof value === 'string') {
    drop(context, value, `${name} ${value === 'no_value' ? 'has no value' : explainText(given)}.`, name);
    return undefined;
  }
  const time = roundTime(given.time ?? context.message.at);
  if (given.isAlarm === true && time - context.message.at > MAX_AHEAD_S) noteFutureAlarm(given, value, context);
  return isTimeInRange(time, name, context) ? { given, value, unit: conversion?.unit ?? null, time } : undefined;
}

function interpret({ value, unit, isNumberOnly }: SourceValue): ReturnType<typeof parseScalar> {
  const scalar = parseScalar(value);
  if (isNumberOnly === true && typeof scalar === 'boolean') return 'text';
  if (namesStateTexts(unit)) {
    const [texts, text] = [parseStateTexts(unit), textOf(value).trim().toLowerCase()];
    if (texts?.on.includes(text) === true) return true;
    if (texts?.off.includes(text) === true) return false;
    return scalar === 'no_value' ? scalar : 'text';
  }
  // A word from a sensor that has a unit is a status, and must not count as 0 or 1.
  return scalar === 'text' && !(unit && parseSourceUnit(unit)) ? (parseStateWord(value) ?? scalar) : scalar;
}

function explainText({ value, unit }: SourceValue): string {
  if (typeof value === 'object') return 'is a list or an object, which is neither a number nor on or off';
  const what = `is ${quote(textOf(value))}`;
  if (namesStateTexts(unit))
    return `${what}, ${parseStateTexts(unit) ? 'which its mapping names neither as on nor as off' : `and its mapping ${STATE_TEXTS_SYNTAX}`}`;
  return `${what}, which is ${unit && parseSourceUnit(unit) ? 'not a number' : 'neither a number nor a known word for on or off'}`;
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

/** @param batch the message's fingerprint, and its values so far by metric and time */
function accept(
  { given, value, unit, time: sourceTime }: Candidate,
  batch: { readonly payload: string; readonly values: Map<string, number | boolean> },
  context: NormalizeContext,
): void {
  const { device, table, readings, message } = context;
  const metric = table.metricOf(device, given, { unit, kind: typeof value === 'number' ? 'number' : 'boolean' });
  if (metric === undefined) return dropExcessMetric(toMetricName(given.metric), context);
  if (device.source === 'home-assistant' && given.unit && unit !== null && metric.sourceUnit !== given.unit) {
    metric.sourceUnit = given.unit;
    table.revision += 1;
  }
  const { name, sender = given.sender } = metric;
  if ((batch.values.get(`${name} ${sourceTime}`) ?? value) !== value) {
    const reason = `The message has several values of ${name} for one time. Only the first is kept: map each to its own metric.`;
    return drop(context, 'conflict', reason, name);
  }
  batch.values.set(`${name} ${sourceTime}`, value);
  metric.sender = sender;
  if (sender !== given.sender && sender !== undefined && given.sender !== undefined) {
    const reason = `${name} comes from both ${quote(sender)} and ${quote(given.sender)}. If these are two sensors, map each to its own device.`;
    drop(context, 'shared_identity', reason, name);
  }
  const time = metric.history.add(
    { value, sourceTime, arrival: message.at, payload: batch.payload },
    {
      retained: message.retained,
      isBacklog: message.isBacklog,
      isTimeout: given.mayTimeOut === true && value === false,
    },
  );
  if (time === undefined)
    return drop(context, 'repeat', `${name} was already received with this value and time.`, name);
  const fault = typeof value === 'number' ? checkPlausibility(metric, value, Number(given.value)) : undefined;
  if (fault !== undefined) return drop(context, 'probe_error', `${name} is ${fault}.`, name);
  const timeSource = given.time === undefined || (time !== sourceTime && time === message.at) ? 'arrival' : 'source';
  const raw = unit === null ? value : parseScalar(given.value);
  const converted = typeof raw === 'number' && raw !== value && { raw };
  readings.push({ device: device.id, metric: name, value, unit, time: roundTime(time), timeSource, ...converted });
}

function isTimeInRange(time: number, metric: string, context: NormalizeContext): boolean {
  const ageS = context.message.at - time;
  if (ageS > MAX_AGE_S) drop(context, 'too_old', `${metric} is over 7 days old. Check the source's clock.`, metric);
  else if (ageS < -MAX_AHEAD_S)
    drop(context, 'in_future', `${metric} is over 30 s ahead. Check the clocks of source and gateway.`, metric);
  else return true;
  return false;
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
