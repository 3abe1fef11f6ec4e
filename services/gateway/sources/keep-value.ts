/** The last stages: a value gets its metric, is compared with that metric's other values, and becomes a reading. */
import { MAX_METRICS_PER_DEVICE } from '../../../core/telemetry/reading.ts';
import { isPlainSource, type DecodedReading } from './decoder.ts';
import { roundTime } from './date-value.ts';
import type { MetricState } from './device-state.ts';
import { checkPlausibility } from './plausibility.ts';
import { parseScalar } from './scalar.ts';
import { quote } from './source.ts';
import { drop, type Candidate, type NormalizeContext, type Verdict } from './verdict.ts';

/** A temperature that is sent in whole degrees of both °C and °F differs by up to this much. */
const ROUNDING_K = 0.8;
const ROUNDING_SHARE = 0.01;

export interface Batch {
  /** The message's fingerprint. */
  readonly payload: string;
  /** Its latest value so far, by metric and time. */
  readonly values: Map<string, Candidate>;
}

export function keepValue(candidate: Candidate, batch: Batch, context: NormalizeContext): Verdict {
  const metric = assignMetric(candidate, context);
  if (metric === undefined) return dropExcessMetric(candidate.named.name, context);
  const { name } = metric;
  const slot = `${name} ${candidate.time}`;
  const earlier = batch.values.get(slot);
  if (earlier !== undefined && earlier.named.given.field !== candidate.named.given.field)
    return judgeRival(earlier, candidate, name, context);
  batch.values.set(slot, candidate);
  followSender(metric, candidate, context);
  const isFurther = earlier !== undefined && earlier.value !== candidate.value;
  const time = placeInHistory(metric, candidate, { payload: batch.payload, isFurther }, context);
  if (time === undefined)
    return drop(context, 'repeat', `${name} was already received with this value and time.`, name);
  const { value, named } = candidate;
  const fault = typeof value === 'number' ? checkPlausibility(metric, value, Number(named.given.value)) : undefined;
  if (fault !== undefined) return drop(context, 'probe_error', `${name} is ${fault}.`, name);
  context.readings.push(toReading(candidate, name, time, context));
  return { metric: name };
}

export function dropExcessMetric(metric: string, context: NormalizeContext): Verdict {
  const { device, table } = context;
  const reason = `${metric} is left out: a device has at most ${MAX_METRICS_PER_DEVICE} metrics.`;
  if (!isPlainSource(device.source)) return drop(context, 'limit', reason, metric);
  const advice = table.adopted.has(device.id)
    ? 'Those that it no longer sends count too. Send this value as another device, or send fewer, erase the device and adopt it again.'
    : 'Send only those that you need, before you adopt it.';
  return drop(context, 'limit', `${reason} ${advice}`, metric);
}

function assignMetric(
  { named: { given }, value, unit }: Candidate,
  { device, table }: NormalizeContext,
): MetricState | undefined {
  const metric = table.metrics.assign(device, given, { unit, kind: typeof value === 'boolean' ? 'boolean' : 'number' });
  const isAnnounced = device.source === 'home-assistant' && Boolean(given.unit) && unit !== null;
  if (metric !== undefined && isAnnounced && metric.sourceUnit !== given.unit) {
    metric.sourceUnit = given.unit ?? undefined;
    table.revision += 1;
  }
  return metric;
}

/** Judges a value for which another field of the message has already given that metric and time. */
function judgeRival(first: Candidate, rival: Candidate, metric: string, context: NormalizeContext): Verdict {
  if (isSameMeasurement(first, rival)) return { metric, code: 'duplicate' };
  const fields = `${quote(first.named.given.field)} and ${quote(rival.named.given.field)}`;
  const reason = `${fields} both give ${metric}. Only the first is kept: map each to its own metric.`;
  return drop(context, 'conflict', reason, metric);
}

/** Some senders give one measurement in two units, each rounded. */
function isSameMeasurement(one: Candidate, other: Candidate): boolean {
  if (one.value === other.value) return true;
  if (one.unit !== other.unit || one.named.unit.spelling === other.named.unit.spelling) return false;
  const tolerance = one.unit === 'Cel' ? ROUNDING_K : ROUNDING_SHARE * Math.abs(Number(one.value));
  return Math.abs(Number(one.value) - Number(other.value)) <= tolerance;
}

function followSender(metric: MetricState, { named }: Candidate, context: NormalizeContext): void {
  const { sender } = named.given;
  metric.sender ??= sender;
  if (sender === undefined || metric.sender === undefined || metric.sender === sender) return;
  const reason = `${metric.name} comes from both ${quote(metric.sender)} and ${quote(sender)}. If these are two sensors, map each to its own device.`;
  drop(context, 'shared_identity', reason, metric.name);
}

/** Returns the time under which to store the value, or undefined for a second delivery. */
function placeInHistory(
  { history }: MetricState,
  { named, value, time }: Candidate,
  { payload, isFurther }: { readonly payload: string; readonly isFurther: boolean },
  { message: { at, retained, isBacklog } }: NormalizeContext,
): number | undefined {
  const isTimeout = named.given.mayTimeOut === true && value === false;
  return history.add({ value, sourceTime: time, arrival: at, payload }, { retained, isBacklog, isTimeout, isFurther });
}

function toReading(candidate: Candidate, metric: string, time: number, context: NormalizeContext): DecodedReading {
  const { named, value, unit } = candidate;
  const isMovedToArrival = time !== candidate.time && time === context.message.at;
  const timeSource = isMovedToArrival ? 'arrival' : candidate.timeSource;
  const raw = unit === null ? value : parseScalar(named.given.value);
  const converted = typeof raw === 'number' && raw !== value && { raw };
  return { device: context.device.id, metric, value, unit, time: roundTime(time), timeSource, ...converted };
}
