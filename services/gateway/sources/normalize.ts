/** The rules for every source: missing values, conversion, time, retained messages, repeats and implausible values. */
import { MAX_METRICS_PER_DEVICE } from '../../../core/telemetry/reading.ts';
import { namesStateTexts, parseStateTexts, STATE_TEXTS_SYNTAX } from '../../../core/telemetry/state-texts.ts';
import type { ChosenUnit } from './choose-unit.ts';
import {
  isPlainSource,
  type DecodedReading,
  type DropReason,
  type FieldOutcome,
  type SourceMessage,
} from './decoder.ts';
import { metricKeyOf, type DeviceState, type DeviceTable } from './device-table.ts';
import type { DropCode } from './drop-codes.ts';
import { fingerprint } from './names.ts';
import { checkPlausibility } from './plausibility.ts';
import { parseScalar, parseStateWord } from './scalar.ts';
import { dateKeptValue, type SensorTime } from './sensor-clock.ts';
import { quote, textOf, type SourceValue, type SourceWaveform } from './source.ts';
import { UnreadValue } from './unread-value.ts';

const MAX_AGE_S = 7 * 86_400;
const MAX_AHEAD_S = 30;
const REPEAT_WINDOW_S = 2;
const RECENT_SPANS = 64;
/** A temperature that is sent in whole degrees of both °C and °F differs by up to this much. */
const ROUNDING_K = 0.8;
const ROUNDING_SHARE = 0.01;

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

export interface NamedValue {
  readonly given: SourceValue;
  /** The metric's name, or the proposed one before its first reading. */
  readonly name: string;
  readonly unit: ChosenUnit;
  /** The unit in which the platform stores the metric. Ingest rejects any other. */
  readonly requiredUnit?: string | undefined;
}

/** A value without a code was stored. */
type Verdict = Pick<FieldOutcome, 'metric' | 'code' | 'reason'>;

interface Candidate {
  /** Its position among the values. */
  readonly index: number;
  readonly given: SourceValue;
  readonly named: NamedValue;
  readonly value: number | boolean;
  readonly unit: string | null;
  readonly time: number;
}

interface Batch {
  /** The message's fingerprint. */
  readonly payload: string;
  /** Its latest value so far, by metric and time. */
  readonly values: Map<string, Candidate>;
}

/** Returns a verdict for each value, in their order. */
export function normalizeValues(values: readonly NamedValue[], context: NormalizeContext): Verdict[] {
  const { message, device } = context;
  const candidates: Candidate[] = [];
  let isAnyRetained = false;
  const verdicts: Verdict[] = [];
  for (const [index, named] of values.entries()) {
    const candidate = toCandidate(index, named, context);
    if (!('given' in candidate)) verdicts.push(candidate);
    else if (message.retained === true && !(candidate.given.isAlarm === true && candidate.value === true)) {
      isAnyRetained = true;
      noteRetainedState(candidate, context);
      verdicts.push({ code: 'retained' });
    } else {
      candidates.push(candidate);
      verdicts.push({ code: 'repeat' });
    }
  }
  if (isAnyRetained)
    drop(context, 'retained', 'The message is retained, so its age is unknown. Only alarms that are on are taken.');
  const [first] = candidates;
  if (first === undefined) return verdicts;
  const signature = fingerprint(
    candidates
      .map(({ given, value, unit }) => `${given.key} ${given.label?.text}=${value}${unit}`)
      .sort()
      .join('\n'),
  );
  // The window starts at the last accepted message, or a sensor that sends one value every second would go silent.
  const sincePreviousS = first.time - (device.previous?.time ?? -Infinity);
  const isNearPrevious = Math.abs(sincePreviousS) <= REPEAT_WINDOW_S;
  if (isNearPrevious && device.previous?.values === signature) {
    drop(context, 'repeat', 'The message repeats the previous one.');
    return verdicts;
  }
  // A message that was overtaken must not make the next change look like a repeat.
  if (!isNearPrevious || sincePreviousS >= 0) device.previous = { values: signature, time: first.time };
  const batch = { payload: first.given.time === undefined ? '' : fingerprint(message.payload), values: new Map() };
  for (const candidate of candidates) verdicts[candidate.index] = accept(candidate, batch, context);
  return verdicts;
}

export function normalizeWaveform(waveform: SourceWaveform, context: NormalizeContext): Verdict {
  const { metric: name, unit, time: start, rateHz, samples } = waveform;
  const { device, table, readings } = context;
  const untimely = checkTime(start, name, context);
  if (untimely !== undefined) return untimely;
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
  let verdict: Verdict = {};
  if (repeated > 0) verdict = drop(context, 'repeat', `${repeated} samples of ${name} were already received.`, name);
  if (missing > 0) verdict = drop(context, 'no_value', `${missing} samples of ${name} are not numbers.`, name);
  return repeated + missing < samples.length ? { metric: metric.name } : verdict;
}

function withKeptTime(named: NamedValue, { message, table, device, sensorTime }: NormalizeContext): SourceValue {
  const { given } = named;
  const isKept = message.isBacklog === true && message.retained !== true;
  if (!isKept || sensorTime === undefined || device.clockOffsetS === undefined) return given;
  const after = Math.max(table.promptAt, device.metrics.get(metricKeyOf(given))?.history.latestTime ?? 0);
  const time = dateKeptValue(sensorTime, device.clockOffsetS, { after, arrival: message.at });
  if (time === undefined) return given;
  // An alarm that is still on may never be sent again, so an on/off value must not be dropped for its age.
  return message.at - time > MAX_AGE_S && typeof interpret(named) === 'boolean' ? given : { ...given, time };
}

function toCandidate(index: number, named: NamedValue, context: NormalizeContext): Candidate | Verdict {
  const { name, unit, requiredUnit } = named;
  const given = withKeptTime(named, context);
  if (given.value instanceof UnreadValue) return dropUnread(given.value, name, context);
  const scalar = interpret(named);
  if (typeof scalar === 'number' && unit.fault !== undefined) return drop(context, 'unit', unit.fault, name);
  const conversion = typeof scalar === 'number' ? unit.conversion : undefined;
  const value = typeof scalar === 'number' && conversion ? parseScalar(conversion.convert(scalar)) : scalar;
  if (typeof value === 'string')
    return drop(context, value, `${name} ${value === 'no_value' ? 'has no value' : explainText(named)}.`, name);
  if (requiredUnit !== undefined && conversion?.unit !== requiredUnit) {
    const reason = `${name} is stored in ${requiredUnit}, but ${explainOtherUnit(value, conversion?.unit)}.`;
    return drop(context, 'unit', reason, name);
  }
  const time = roundTime(given.time ?? context.message.at);
  const untimely = checkTime(time, name, context);
  if (untimely === undefined) return { index, given, named, value, unit: conversion?.unit ?? null, time };
  const isFutureAlarm = given.isAlarm === true && untimely.code === 'in_future';
  return (isFutureAlarm ? noteFutureAlarm(given, value, context) : undefined) ?? untimely;
}

/** The decoder of a batch has summarized its bad lines, and one that finds a conflict has explained it. */
function dropUnread({ code, reason }: UnreadValue, metric: string, context: NormalizeContext): Verdict {
  const isReported = code === 'malformed' || code === 'conflict' || context.dropped.at(-1)?.message === reason;
  return isReported ? { metric, code, reason } : drop(context, code, reason, metric);
}

function interpret({ given, unit: { spelling: unit, conversion } }: NamedValue): ReturnType<typeof parseScalar> {
  const { value, isNumberOnly, mappedUnit } = given;
  const scalar = parseScalar(value);
  if (isNumberOnly === true && typeof scalar === 'boolean') return 'text';
  if (namesStateTexts(unit)) {
    const [texts, text] = [parseStateTexts(unit), textOf(value).trim().toLowerCase()];
    if (texts?.on.includes(text) === true) return true;
    if (texts?.off.includes(text) === true) return false;
    return scalar === 'no_value' ? scalar : 'text';
  }
  // A word from a sensor that has a unit is a status, and must not count as 0 or 1.
  const mayBeState = conversion === undefined || (mappedUnit === null && isNumberOnly !== true);
  return scalar === 'text' && mayBeState ? (parseStateWord(value) ?? scalar) : scalar;
}

function explainOtherUnit(value: number | boolean, unit: string | undefined): string {
  if (typeof value === 'boolean') return 'this value is on or off. Send a number, or map the field to another metric';
  const fault = unit === undefined ? 'has no unit' : `is in ${unit}`;
  return `this value ${fault}. Map the field with its unit, or correct the stored unit`;
}

function explainText({ given: { value }, unit: { spelling: unit, conversion } }: NamedValue): string {
  if (typeof value === 'object') return 'is a list or an object, which is neither a number nor on or off';
  const what = `is ${quote(textOf(value))}`;
  if (namesStateTexts(unit))
    return `${what}, ${parseStateTexts(unit) ? 'which its mapping names neither as on nor as off' : `and its mapping ${STATE_TEXTS_SYNTAX}`}`;
  return `${what}, which is ${conversion ? 'not a number' : 'neither a number nor a known word for on or off'}`;
}

function noteRetainedState({ given, value, time }: Candidate, { device, retainedStates }: NormalizeContext): void {
  const metric = device.metrics.get(given.key)?.name;
  if (given.isRetainedState !== true || metric === undefined) return;
  const timeSource = given.time === undefined ? 'arrival' : 'source';
  retainedStates.push({ device: device.id, metric, value, unit: null, time, timeSource });
}

function noteFutureAlarm(given: SourceValue, value: number | boolean, context: NormalizeContext): Verdict | undefined {
  const { device, table, message, futureAlarms } = context;
  if (message.retained === true && value !== true) return undefined;
  const metric = table.metricOf(device, given, { unit: null, kind: 'boolean' })?.name;
  if (metric === undefined) return undefined;
  futureAlarms.push({
    device: device.id,
    metric,
    value,
    unit: null,
    time: roundTime(message.at),
    timeSource: 'arrival',
  });
  return { metric };
}

function accept(candidate: Candidate, batch: Batch, context: NormalizeContext): Verdict {
  const { given, value, unit, time: sourceTime } = candidate;
  const { device, table, readings, message } = context;
  const metric = table.metricOf(device, given, { unit, kind: typeof value === 'number' ? 'number' : 'boolean' });
  if (metric === undefined) return dropExcessMetric(candidate.named.name, context);
  if (device.source === 'home-assistant' && given.unit && unit !== null && metric.sourceUnit !== given.unit) {
    metric.sourceUnit = given.unit;
    table.revision += 1;
  }
  const { name, sender = given.sender } = metric;
  const slot = `${name} ${sourceTime}`;
  const earlier = batch.values.get(slot);
  if (earlier !== undefined && earlier.given.field !== given.field) {
    if (isSameMeasurement(earlier, candidate)) return { metric: name, code: 'duplicate' };
    const reason = `${quote(earlier.given.field)} and ${quote(given.field)} both give ${name}. Only the first is kept: map each to its own metric.`;
    return drop(context, 'conflict', reason, name);
  }
  batch.values.set(slot, candidate);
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
      isFurther: earlier !== undefined && earlier.value !== value,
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
  return { metric: name };
}

/** Some senders give one measurement in two units, each rounded. */
function isSameMeasurement(one: Candidate, other: Candidate): boolean {
  if (one.value === other.value) return true;
  if (one.unit !== other.unit || one.named.unit.spelling === other.named.unit.spelling) return false;
  const tolerance = one.unit === 'Cel' ? ROUNDING_K : ROUNDING_SHARE * Math.abs(Number(one.value));
  return Math.abs(Number(one.value) - Number(other.value)) <= tolerance;
}

function checkTime(time: number, metric: string, context: NormalizeContext): Verdict | undefined {
  const ageS = context.message.at - time;
  if (ageS > MAX_AGE_S)
    return drop(context, 'too_old', `${metric} is over 7 days old. Check the source's clock.`, metric);
  if (ageS >= -MAX_AHEAD_S) return undefined;
  return drop(context, 'in_future', `${metric} is over 30 s ahead. Check the clocks of source and gateway.`, metric);
}

function dropExcessMetric(metric: string, context: NormalizeContext): Verdict {
  const { device, table } = context;
  const reason = `${metric} is left out: a device has at most ${MAX_METRICS_PER_DEVICE} metrics.`;
  if (!isPlainSource(device.source)) return drop(context, 'limit', reason, metric);
  const advice = table.adopted.has(device.id)
    ? 'Those that it no longer sends count too. Send this value as another device, or send fewer, erase the device and adopt it again.'
    : 'Send only those that you need, before you adopt it.';
  return drop(context, 'limit', `${reason} ${advice}`, metric);
}

function drop({ dropped, device }: NormalizeContext, code: DropCode, message: string, metric?: string): Verdict {
  dropped.push({ code, message, device: device.id, metric });
  return { metric, code, reason: message };
}

function roundTime(seconds: number): number {
  return Math.round(seconds * 1e6) / 1e6;
}
