import type { SkippedReadingRecorder } from '../../sensor-health/skipped-readings.ts';
import type { IngestDowntime } from '../../telemetry/downtime.ts';
import type { AreaLookup } from '../kinds/condition-kind.ts';
import type { EvaluationContext, RuleEvaluation } from '../kinds/rule-state.ts';
import type { PastAlert } from '../late/excursions.ts';
import type { DeviceRule } from '../rules/rule.ts';
import type { SeriesStore } from '../series/series-store.ts';
import type { ReadingStaleness } from '../state/reading-age.ts';
import type { ReadingColumns } from '../state/reading-columns.ts';
import type { RuleTransition } from '../state/reading-evaluation.ts';
import type { BackwardStep } from './backward-step.ts';
import type { RuleTargetDevice } from './rule-index.ts';
import type { RuleStateRecord } from './rule-state-store.ts';

/**
 * Advances the state of one rule and device by messages and by time. It updates the record's pending axes and
 * late-reading state; the caller commits the rest. The state is always of the rule's kind.
 */
export interface RuleEvaluator<Rule, State> {
  evaluateMessage(
    rule: Rule,
    record: RuleStateRecord,
    before: State,
    message: ReadingColumns,
    context: MessageEvaluationContext,
  ): MessageEvaluation<State>;
  /**
   * When the next timer is due, Unix microseconds by the server's clock.
   *
   * @param context lets an outage of ingest postpone it
   */
  dueUs(rule: Rule, record: RuleStateRecord, state: State, context?: TimerContext): number | undefined;
  /** Whether the next timer relies on a value that is not yet known to have held until then. */
  awaitsBacklog(rule: Rule, record: RuleStateRecord, state: State, context: TimerContext): boolean;
  fireTimer(rule: Rule, record: RuleStateRecord, before: State, dueUs: number, context: TimerContext): TimerEvaluation;
  /** Moves the server times in the state back, after the log's clock was set back. Device times stay as they are. */
  rewind(rule: Rule, state: State, step: BackwardStep): State;
  /** Suppresses the alert, so that it is raised again when the maintenance that began at `fromUs` ends. */
  suspend(state: State, fromUs: number): State;
  /** Whether the state is about something that its rule, though it applies to the device, no longer watches. */
  isAbandoned(rule: DeviceRule, state: State, target: RuleTargetDevice): boolean;
}

export interface DevicePastAlert extends PastAlert {
  readonly rule: DeviceRule;
  readonly device: string;
}

export interface RecordContext extends EvaluationContext {
  readonly skips?: SkippedReadingRecorder | undefined;
  /** Receives the past alerts that late readings reveal. */
  readonly past: DevicePastAlert[];
}

export interface MessageEvaluationContext extends RecordContext {
  readonly reachedUs: number;
  /** Returns undefined for a time that is recent enough for every rule. */
  readonly ageOf: (timeUs: number) => ReadingStaleness | undefined;
  /** Has the values from before the message. */
  readonly series: SeriesStore;
}

export interface TimerContext {
  /** No further reading has arrived up to this time, by the log's clock. */
  readonly nowUs: number;
  readonly series: SeriesStore;
  readonly downtime: IngestDowntime;
  readonly areaOf: AreaLookup;
  readonly past: DevicePastAlert[];
}

export interface TimerEvaluation extends RuleEvaluation {
  /** When the timer was due, by the log's clock. */
  readonly dueUs: number;
}

export interface MessageEvaluation<State> {
  readonly state: State;
  readonly transitions: readonly TransitionWithReadingIndex[];
}

export interface TransitionWithReadingIndex {
  readonly rule: DeviceRule;
  readonly transition: RuleTransition;
  /** Rank of the causing reading in its message, by time and then by position. */
  readonly index: number;
  /** Ordinal among the transitions of one reading, rule and device. */
  readonly place: number;
}

/**
 * Returns `all` itself if there is nothing to add. A timer shares its index with a reading, and the alert log would take
 * a second transition in one place for a replay.
 */
export function withTransitions(
  all: readonly TransitionWithReadingIndex[],
  rule: DeviceRule,
  { transitions }: Pick<RuleEvaluation, 'transitions'>,
  index: number,
): readonly TransitionWithReadingIndex[] {
  if (transitions.length === 0) return all;
  const last = all.at(-1);
  const first = last?.index === index ? last.place + 1 : 0;
  return all.concat(transitions.map(({ transition, place }) => ({ rule, transition, index, place: first + place })));
}
