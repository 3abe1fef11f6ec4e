/**
 * The state machine that raises and clears the condition of one rule and device, over the rule's measures: each of its
 * metrics, or a value computed from all of them.
 *
 *                a measure is beyond the limit for duration_s
 *        clear ───────────────────────────────────────────────▶ raised
 *          ▲                                                      │
 *          └──────────────────────────────────────────────────────┘
 *            all measures that were beyond the limit are within the clear limit for clear_after_s
 *
 * Times are event times. A value in the hysteresis band between the two limits, like an unknown one, keeps the current
 * state and restarts both durations. Each side of a range has its own alert: a value beyond the opposite limit counts
 * towards clearing the raised side, and starts a new duration.
 *
 * It also tracks the peak of each run beyond the limit. The run that raises the condition begins its breach.
 */
import type { Position } from '../../geo/position.ts';
import type { MetricReading } from '../formula/input-reading.ts';
import { isWorse, type Breach, type Peak } from './breach.ts';

export interface HysteresisLimits {
  readonly when: 'above' | 'below' | 'beyond';
  readonly limit: number;
  readonly clear_limit: number;
  /** Lower end of a range. Only with `above`. */
  readonly or_below?: { readonly limit: number; readonly clear_limit: number } | undefined;
  readonly duration_s: number;
  readonly clear_after_s: number;
}

/** The newest reading of a metric. Timers assume that its value holds until the next reading: see evaluation/timers.ts. */
export interface RetainedReading {
  /** Time of the reading, Unix microseconds by the device's clock. */
  readonly timeUs: number;
  /** Start of the reading's timers, Unix microseconds by the log's clock. */
  readonly countsUs: number;
  /** The value that was compared with the limits. */
  readonly value: number;
  readonly position?: Position | undefined;
  /** When a change made the rule compare the value, by the device's clock. It raises and clears nothing earlier. */
  readonly fromUs?: number | undefined;
  /** None of its timers is due earlier, by the log's clock. Their event times are not affected. */
  readonly dueFromUs?: number | undefined;
  /** For a formula's result: the readings that it was computed from. */
  readonly inputs?: readonly MetricReading[] | undefined;
  /** For a formula's result: when it becomes unknown, by the device's clock. It raises and clears nothing from then on. */
  readonly unknownFromUs?: number | undefined;
}

export interface MetricHysteresisState {
  /** Time of the newest evaluated measure. Readings up to this time are ignored. */
  readonly newestUs: number;
  /** Start of the current run of measures beyond the limit. */
  readonly beyondSinceUs?: number | undefined;
  /** The worst measure of that run. */
  readonly peak?: Peak | undefined;
  /** Start of the current run of measures within the clear limit. */
  readonly withinSinceUs?: number | undefined;
  /** An edit of the rule began that run, not a reading. */
  readonly isWithinByEdit?: true | undefined;
  /** The metric was beyond the limit at some point during the current alert. */
  readonly alarmed?: boolean | undefined;
  /** In a range, whether the limit that the metric breached is the lower one. */
  readonly isLower?: boolean | undefined;
  /** The newest reading, retained while a timer may need it. */
  readonly lasting?: RetainedReading | undefined;
}

export interface HysteresisState {
  readonly raised: boolean;
  readonly metrics: Readonly<Record<string, MetricHysteresisState>>;
  /** Absent in a state of release 0.6.0. The step that clears the condition still returns it, for the transition. */
  readonly breach?: Breach | undefined;
}

/** A value that a rule compares with its limits. */
export interface ObservedValue {
  readonly metric: string;
  readonly timeUs: number;
  /** Undefined if the value cannot be computed yet. */
  readonly value: number | undefined;
}

/** Whether the reading is newer than the metric's newest evaluated one. This check makes evaluation idempotent. */
export function isNewerReading(
  state: HysteresisState,
  { metric, timeUs }: Pick<ObservedValue, 'metric' | 'timeUs'>,
): boolean {
  const before = ownProperty(state.metrics, metric);
  return before === undefined || timeUs > before.newestUs;
}

/** Looks up an own property only, because a metric may have a name such as `constructor`. */
export function ownProperty<T>(byMetric: Readonly<Record<string, T>>, metric: string): T | undefined {
  return Object.hasOwn(byMetric, metric) ? byMetric[metric] : undefined;
}

export function mapMetrics(
  { metrics }: HysteresisState,
  change: (metric: MetricHysteresisState, name: string) => MetricHysteresisState,
): HysteresisState['metrics'] {
  return Object.fromEntries(Object.entries(metrics).map(([name, metric]) => [name, change(metric, name)]));
}

export function withMetric<State extends HysteresisState>(
  state: State,
  name: string,
  metric: MetricHysteresisState,
): State {
  return { ...state, metrics: { ...state.metrics, [name]: metric } };
}

export const hasBreachedThreshold = (metric: MetricHysteresisState | undefined): boolean =>
  metric !== undefined && (metric.alarmed === true || metric.beyondSinceUs !== undefined);

/** The measure's own metric if it has breached, else another, unless the measure is beyond a limit. */
export function findBreachedMetric(limits: Limits, measure: ObservedValue, metrics: HysteresisState['metrics'] = {}) {
  const isBeyond = classifyAgainstLimits(limits, measure.value ?? NaN) === 'beyond';
  const candidates = [ownProperty(metrics, measure.metric), ...(isBeyond ? [] : Object.values(metrics))];
  return candidates.find(hasBreachedThreshold);
}

/** The mutable form of a MetricState. NaN stands for an absent time, so that V8 stores the fields as doubles. */
export class MetricHysteresisTracker {
  readonly metric: string;
  newestUs = NaN;
  beyondSinceUs = NaN;
  withinSinceUs = NaN;
  peak = NaN;
  peakUs = NaN;
  isWithinByEdit: boolean;
  alarmed: boolean;
  isLower: boolean | undefined;
  /** The newest measure, if `isChanged`. */
  value = NaN;
  isChanged = false;

  constructor(metric: string, state: MetricHysteresisState | undefined) {
    this.metric = metric;
    this.newestUs = state?.newestUs ?? -Infinity;
    this.beyondSinceUs = state?.beyondSinceUs ?? NaN;
    this.withinSinceUs = state?.withinSinceUs ?? NaN;
    this.peak = state?.peak?.value ?? NaN;
    this.peakUs = state?.peak?.timeUs ?? NaN;
    this.isWithinByEdit = state?.isWithinByEdit === true;
    this.alarmed = state?.alarmed === true;
    this.isLower = state?.isLower;
  }

  get hasAlarmed(): boolean {
    return this.alarmed || !Number.isNaN(this.beyondSinceUs);
  }

  get state(): MetricHysteresisState {
    const { newestUs, beyondSinceUs, withinSinceUs, isLower } = this;
    const alarmed = this.alarmed || undefined;
    const isRunning = !Number.isNaN(beyondSinceUs);
    const isWithin = !Number.isNaN(withinSinceUs);
    // Most messages end like this, and a literal is faster than adding fields.
    if (isWithin && !isRunning && isLower === undefined && !this.isWithinByEdit)
      return { newestUs, alarmed, withinSinceUs };
    const state: Mutable<MetricHysteresisState> = { newestUs, alarmed };
    if (isLower !== undefined) state.isLower = isLower;
    if (isRunning) {
      state.beyondSinceUs = beyondSinceUs;
      state.peak = { value: this.peak, timeUs: this.peakUs };
    }
    if (isWithin) state.withinSinceUs = withinSinceUs;
    if (isWithin && this.isWithinByEdit) state.isWithinByEdit = true;
    return state;
  }
}

export type Mutable<State> = { -readonly [Field in keyof State]: State[Field] };

/** Runs the state machine in place, from a stored state up to at most one change of `raised`. */
export class Hysteresis {
  raised: boolean;
  readonly #before: HysteresisState;
  readonly #trackers: MetricHysteresisTracker[] = [];
  readonly #limits: Limits;
  readonly #durationUs: number = NaN;
  readonly #clearAfterUs: number = NaN;
  /** The breach, in fields that a measure can change without an allocation. */
  #sinceUs = NaN;
  #peak = NaN;
  #peakUs = NaN;
  #peakMetric = '';

  /** @param names all measures of the rule; other entries in the state cannot keep the alert raised */
  constructor(limits: HysteresisLimits, before: HysteresisState, names: readonly string[]) {
    this.raised = before.raised;
    this.#before = before;
    this.#limits = pickLimits(limits);
    this.#durationUs = limits.duration_s * 1e6;
    this.#clearAfterUs = limits.clear_after_s * 1e6;
    if (!before.raised) return;
    for (const name of names) this.trackerOf(name);
    if (before.breach === undefined) return;
    this.#sinceUs = before.breach.sinceUs;
    this.#peak = before.breach.peak.value;
    this.#peakUs = before.breach.peak.timeUs;
    this.#peakMetric = before.breach.metric;
  }

  trackerOf(metric: string): MetricHysteresisTracker {
    for (const tracker of this.#trackers) if (tracker.metric === metric) return tracker;
    const tracker = new MetricHysteresisTracker(metric, ownProperty(this.#before.metrics, metric));
    this.#trackers.push(tracker);
    return tracker;
  }

  /**
   * Applies one measure, and returns whether it has raised or cleared the condition.
   *
   * @param timeUs must be after the tracker's `newestUs`
   * @param value NaN if the measure is unknown
   */
  add(tracker: MetricHysteresisTracker, timeUs: number, value: number): boolean {
    this.observe(tracker, timeUs, value);
    if (!this.raised) return timeUs - tracker.beyondSinceUs >= this.#durationUs && this.raise(tracker);
    if (!(timeUs - tracker.withinSinceUs >= this.#clearAfterUs && this.#areAllClear(timeUs))) return false;
    this.raised = false;
    if (!Number.isNaN(tracker.beyondSinceUs)) {
      // The run beyond the opposite limit goes on.
      tracker.isLower = !tracker.isLower;
      tracker.withinSinceUs = NaN;
    }
    return true;
  }

  /** Raises the condition if the tracker has a run beyond the limit, however short. Returns whether it has. */
  raise(tracker: MetricHysteresisTracker): boolean {
    if (this.raised || Number.isNaN(tracker.beyondSinceUs)) return false;
    this.raised = true;
    this.#extendBreach(tracker);
    return true;
  }

  /** Applies a measure that starts and ends runs, but neither raises nor clears. */
  observe(tracker: MetricHysteresisTracker, timeUs: number, value: number): void {
    const side = classifyAgainstLimits(this.#limits, value);
    tracker.alarmed = this.raised && tracker.hasAlarmed;
    const lower = this.#limits.or_below;
    const isLower = lower === undefined || side !== 'beyond' ? undefined : value < lower.limit;
    const raisedSide = lower !== undefined && tracker.alarmed ? tracker.isLower : undefined;
    const isOpposite = isLower !== undefined && raisedSide === !isLower;
    // Only a run beyond the opposite limit has both start times, so this is its first measure.
    if (isOpposite && Number.isNaN(tracker.withinSinceUs)) tracker.beyondSinceUs = NaN;
    tracker.isLower = raisedSide ?? isLower;
    if (side === 'beyond') this.#trackPeak(tracker, timeUs, value);
    if (Number.isNaN(tracker.withinSinceUs)) tracker.isWithinByEdit = false;
    tracker.beyondSinceUs = side === 'beyond' ? earlier(tracker.beyondSinceUs, timeUs) : NaN;
    tracker.withinSinceUs = side === 'within' || isOpposite ? earlier(tracker.withinSinceUs, timeUs) : NaN;
    tracker.newestUs = timeUs;
    tracker.value = value;
    tracker.isChanged = true;
    if (this.raised && side === 'beyond' && !isOpposite) this.#extendBreach(tracker);
  }

  #trackPeak(tracker: MetricHysteresisTracker, timeUs: number, value: number): void {
    const isFirst = Number.isNaN(tracker.beyondSinceUs) || Number.isNaN(tracker.peak);
    if (!isFirst && !isWorse(this.#limits, value, tracker.peak)) return;
    tracker.peak = value;
    tracker.peakUs = timeUs;
  }

  #extendBreach({ metric, beyondSinceUs, peak, peakUs }: MetricHysteresisTracker): void {
    if (Number.isNaN(this.#sinceUs)) this.#sinceUs = beyondSinceUs;
    else if (!isWorse(this.#limits, peak, this.#peak)) return;
    this.#peak = peak;
    this.#peakUs = peakUs;
    this.#peakMetric = metric;
  }

  get breach(): Breach | undefined {
    if (Number.isNaN(this.#sinceUs)) return undefined;
    return { sinceUs: this.#sinceUs, metric: this.#peakMetric, peak: { value: this.#peak, timeUs: this.#peakUs } };
  }

  get state(): HysteresisState {
    return { raised: this.raised, metrics: this.metrics, breach: this.breach };
  }

  get metrics(): HysteresisState['metrics'] {
    const metrics: Record<string, MetricHysteresisState> = { ...this.#before.metrics };
    for (const tracker of this.#trackers) if (tracker.isChanged) metrics[tracker.metric] = tracker.state;
    if (this.#before.raised && !this.raised) {
      // The `alarmed` flags apply to one alert only.
      for (const [name, state] of Object.entries(metrics)) metrics[name] = { ...state, alarmed: undefined };
    }
    return metrics;
  }

  /** The newest measure of each metric that `add` has seen. */
  get latestMeasures(): readonly ObservedValue[] {
    return this.#trackers
      .filter(({ isChanged }) => isChanged)
      .map(({ metric, newestUs, value }) => ({ metric, timeUs: newestUs, value }));
  }

  #areAllClear(timeUs: number): boolean {
    for (const tracker of this.#trackers) {
      if (tracker.hasAlarmed && !(timeUs - tracker.withinSinceUs >= this.#clearAfterUs)) return false;
    }
    return true;
  }
}

/** The start of a run that includes `timeUs`. The stored start is NaN, or later if a reading was dated in the future. */
const earlier = (sinceUs: number, timeUs: number): number => (sinceUs < timeUs ? sinceUs : timeUs);

/**
 * Advances a stored state by one measure, which must be newer than the newest of its metric.
 *
 * @param skipsDuration a measure beyond the limit raises at once
 */
export function advanceHysteresis(
  limits: HysteresisLimits,
  state: HysteresisState,
  { metric, timeUs, value = NaN }: ObservedValue,
  names: readonly string[],
  skipsDuration = false,
): HysteresisState {
  const hysteresis = new Hysteresis(limits, state, names);
  const tracker = hysteresis.trackerOf(metric);
  hysteresis.add(tracker, timeUs, value);
  if (skipsDuration && !state.raised) hysteresis.raise(tracker);
  return hysteresis.state;
}

type Limits = Pick<HysteresisLimits, 'when' | 'limit' | 'clear_limit' | 'or_below'>;

/** Copies the limits into an object of one shape, which keeps `classifyAgainstLimits` monomorphic although rules vary in shape. */
export const pickLimits = ({ when, limit, clear_limit, or_below }: Limits): Limits => ({
  when,
  limit,
  clear_limit,
  or_below,
});

/** Whether a value is beyond the limit, within the clear limit, or in the band between them, as NaN is. */
export function classifyAgainstLimits(
  { when, limit, clear_limit: clearLimit, or_below: lower }: Limits,
  value: number,
): 'beyond' | 'band' | 'within' {
  if (when === 'below') {
    if (value < limit) return 'beyond';
    return value >= clearLimit ? 'within' : 'band';
  }
  if (lower !== undefined && when === 'above' && value < lower.clear_limit)
    return value < lower.limit ? 'beyond' : 'band';
  const size = when === 'above' ? value : Math.abs(value);
  if (size > limit) return 'beyond';
  return size <= clearLimit ? 'within' : 'band';
}
