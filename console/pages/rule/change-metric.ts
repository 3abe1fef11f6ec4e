/** What becomes of a rule's limits when it gets another metric. This module must not use the DOM. */
import type { DeviceScopeSummary } from '../../../contracts/api/device-scope.ts';
import { converterBetween } from '../../../core/telemetry/unit-conversion.ts';
import { withValueAtPath, type RuleDraft } from './definition.ts';
import { suggestUnit } from './formula/formula-draft.ts';

type ScopeMetric = DeviceScopeSummary['metrics'][number];

interface MetricChange {
  readonly draft: RuleDraft;
  readonly limits: 'kept' | 'cleared';
}

/**
 * Clears the limits if they are of another quantity than the new metric. If that is not known, they stay.
 * @param before the metric that the limits were meant for; undefined if no device has sent it
 * @param chosen likewise undefined if no device has sent it
 * @param wasBoolean whether the limits stand for "is true" or "is false"
 */
export function adaptLimitsToMetric(
  draft: RuleDraft,
  before: ScopeMetric | undefined,
  chosen: ScopeMetric | undefined,
  wasBoolean: boolean,
): MetricChange {
  if (chosen?.numeric !== true) return { draft, limits: 'kept' };
  if (!wasBoolean && fitsLimits(draft, before, chosen)) return { draft, limits: 'kept' };
  const withUnit = withValueAtPath(draft, 'unit', suggestUnit(chosen));
  // The limits of a deviation rule are ratios.
  if (draft['kind'] === 'deviation') return { draft: withUnit, limits: 'kept' };
  const { limit: _limit, clear_limit: _clearLimit, levels: _levels, ...rest } = withUnit;
  return { draft: rest['or_below'] === undefined ? rest : { ...rest, or_below: {} }, limits: 'cleared' };
}

function fitsLimits({ unit }: RuleDraft, before: ScopeMetric | undefined, chosen: ScopeMetric): boolean {
  if (chosen.unit === null) return true;
  if (typeof unit === 'string') return converterBetween(chosen.unit, unit) !== undefined;
  // Without a unit, limits are in the stored one.
  return (before?.unit ?? chosen.unit) === chosen.unit;
}
