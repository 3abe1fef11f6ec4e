/**
 * A threshold rule compares each reading's value with its limits: see hysteresis.ts for the state machine. A reading
 * that is not newer than the previous one of its metric is ignored.
 */
import { isNewerReading, applyMeasure, type HysteresisState } from './hysteresis.ts';
import type { KindEvaluation, NumericReading } from '../engine/reading-evaluation.ts';
import type { ThresholdRule } from '../rules/rule.ts';

export interface ThresholdState extends HysteresisState {
  readonly kind: 'threshold';
}

export function evaluateThreshold(
  rule: ThresholdRule,
  before: ThresholdState,
  reading: NumericReading,
): KindEvaluation<ThresholdState> {
  if (!isNewerReading(before, reading)) return { state: before };
  const { raised, metrics } = applyMeasure(rule, before, reading, rule.scope.metrics);
  const state: ThresholdState = { kind: 'threshold', raised, metrics };
  return { state, measured: { measure: reading, names: rule.scope.metrics, readings: () => [reading] } };
}
