/**
 * State machine of what rises beyond a limit and comes back, for one rule and subject, over what the rule measures: each of
 * its metrics, or what it makes of them together.
 *
 *                 a metric beyond the limit for duration_s
 *        quiet ─────────────────────────────────────────────▶ raised
 *          ▲                                                     │
 *          └─────────────────────────────────────────────────────┘
 *            the metric, and every one that was beyond the limit since, within the clear limit for clear_after_s
 *
 * Time is event time. Between clear limit and limit lies the hysteresis band: it keeps a raised alert raised and starts
 * nothing. A measure that is not known is as one in the band: nothing has held through it.
 */
import type { Position } from '../../geo/position.ts';

export interface HysteresisLimits {
  readonly when: 'above' | 'below' | 'beyond';
  readonly limit: number;
  readonly clear_limit: number;
  readonly duration_s: number;
  readonly clear_after_s: number;
}

/** The newest reading of a metric. Timers assume that its value holds until the next reading: see engine/timers.ts. */
export interface RetainedReading {
  /** Time of the reading, Unix microseconds by the device's clock. */
  readonly timeUs: number;
  /** Start of the reading's timers, Unix microseconds by the log's clock. */
  readonly countsUs: number;
  /** The value that was compared with the limits. */
  readonly value: number;
  readonly position?: Position | undefined;
}

export interface MetricState {
  /** Time of the newest evaluated measure. Readings up to this time are ignored. */
  readonly newestUs: number;
  /** Start of the current run of measures beyond the limit. */
  readonly beyondSinceUs?: number | undefined;
  /** Start of the current run of measures within the clear limit. */
  readonly withinSinceUs?: number | undefined;
  /** The metric was beyond the limit at some point during the current alert. */
  readonly alarmed?: boolean | undefined;
  /** The newest reading, retained while a timer may need it. */
  readonly lasting?: RetainedReading | undefined;
}

export interface HysteresisState {
  readonly raised: boolean;
  readonly metrics: Readonly<Record<string, MetricState>>;
}

/** A value that a rule compares with its limits. */
export interface Measure {
  readonly metric: string;
  readonly timeUs: number;
  /** Undefined if the value cannot be computed yet. */
  readonly value: number | undefined;
}

/** Whether the reading is newer than the metric's newest evaluated one. This check makes evaluation idempotent. */
export function isNewerReading(
  state: HysteresisState,
  { metric, timeUs }: Pick<Measure, 'metric' | 'timeUs'>,
): boolean {
  const before = ownProperty(state.metrics, metric);
  return before === undefined || timeUs > before.newestUs;
}

/** Looks up an own property only, because a metric may have a name such as `constructor`. */
export function ownProperty<T>(byMetric: Readonly<Record<string, T>>, metric: string): T | undefined {
  return Object.hasOwn(byMetric, metric) ? byMetric[metric] : undefined;
}

/**
 * Advances the state machine by one measure.
 *
 * @param measure must be newer than the metric's newest one
 * @param names all measures of the rule; other entries in the state cannot keep the alert raised
 */
export function applyMeasure(
  limits: HysteresisLimits,
  state: HysteresisState,
  measure: Measure,
  names: readonly string[],
): HysteresisState {
  const { metric, timeUs } = measure;
  const next = nextMetricState(limits, state, measure);
  const metrics: Record<string, MetricState> = { ...state.metrics };
  metrics[metric] = next;
  if (!state.raised) return { raised: hasHeld(next.beyondSinceUs, timeUs, limits.duration_s), metrics };
  const isQuiet = (since: MetricState): boolean => hasHeld(since.withinSinceUs, timeUs, limits.clear_after_s);
  const isCleared =
    isQuiet(next) &&
    names.every((name) => {
      const other = ownProperty(metrics, name);
      return other === undefined || !hasAlarmed(other) || isQuiet(other);
    });
  return isCleared ? { raised: false, metrics: withoutAlarms(metrics) } : { raised: true, metrics };
}

/** Resets the `alarmed` flags for the next alert. */
function withoutAlarms(metrics: HysteresisState['metrics']): HysteresisState['metrics'] {
  const quiet: Record<string, MetricState> = {};
  for (const name of Object.keys(metrics)) {
    const state = metrics[name];
    if (state !== undefined) quiet[name] = { ...state, alarmed: undefined };
  }
  return quiet;
}

export const hasAlarmed = (metric: MetricState | undefined): boolean =>
  metric !== undefined && (metric.alarmed === true || metric.beyondSinceUs !== undefined);

function nextMetricState(
  limits: HysteresisLimits,
  { raised, metrics }: HysteresisState,
  measure: Measure,
): MetricState {
  const { metric, timeUs, value } = measure;
  const before = ownProperty(metrics, metric);
  const alarmed = (raised && hasAlarmed(before)) || undefined;
  // The stored start may be later than this measure, if it came from a reading dated in the future.
  const since = (knownUs = timeUs): number => Math.min(knownUs, timeUs);
  switch (value === undefined ? 'band' : limitSideOf(limits, value)) {
    case 'beyond':
      return { newestUs: timeUs, alarmed, beyondSinceUs: since(before?.beyondSinceUs) };
    case 'within':
      return { newestUs: timeUs, alarmed, withinSinceUs: since(before?.withinSinceUs) };
    case 'band':
      return { newestUs: timeUs, alarmed };
  }
}

export function limitSideOf(
  { when, limit, clear_limit: clearLimit }: Pick<HysteresisLimits, 'when' | 'limit' | 'clear_limit'>,
  value: number,
): 'beyond' | 'band' | 'within' {
  switch (when) {
    case 'above':
      return value > limit ? 'beyond' : value <= clearLimit ? 'within' : 'band';
    case 'below':
      return value < limit ? 'beyond' : value >= clearLimit ? 'within' : 'band';
    case 'beyond':
      return Math.abs(value) > limit ? 'beyond' : Math.abs(value) <= clearLimit ? 'within' : 'band';
  }
}

function hasHeld(sinceUs: number | undefined, nowUs: number, durationS: number): boolean {
  return sinceUs !== undefined && nowUs - sinceUs >= durationS * 1e6;
}
