import { useRef } from 'preact/hooks';
import type { RuleDraft } from '../definition.ts';
import { CONDITION_LIMITS, resultTypeOf, withLimitsOf } from './formula-draft.ts';

/**
 * Tracks whether a formula is a condition or a number, which can change with every keystroke. Each type keeps its own
 * limits, so that they return with it. A formula with a mistake keeps its last type.
 */
export function useResultType(draft: RuleDraft, change: (draft: RuleDraft) => void) {
  const type = useRef<'condition' | 'number'>('number');
  const lastDrafts = useRef<Partial<Record<typeof type.current, RuleDraft>>>({ condition: CONDITION_LIMITS });
  type.current = resultTypeOf(draft) ?? type.current;
  const changeFormula = (next: RuleDraft): void => {
    const nextType = resultTypeOf(next) ?? type.current;
    lastDrafts.current[type.current] = next;
    change(withLimitsOf(next, lastDrafts.current[nextType] ?? next));
  };
  return { isCondition: type.current === 'condition', changeFormula };
}
