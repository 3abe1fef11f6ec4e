import { formatSignificant, NBSP } from '../../../format/measures.ts';
import { formulaTexts } from '../../../i18n/formula.ts';
import { userLocale } from '../../../i18n/texts.ts';
import type { RuleDraft } from '../definition.ts';
import { resultTypeOf, textAt } from './formula-draft.ts';

/** Formats a formula's result or limit. The rule's unit is a label, so it is shown as typed and never converted. */
export function formatResult(draft: RuleDraft, result: number | undefined): string {
  const { results } = formulaTexts.value;
  if (result === undefined) return results.unknown;
  if (resultTypeOf(draft) === 'condition') return result === 0 ? results.false : results.true;
  return `${formatSignificant(result, userLocale.value.locale)}${NBSP}${textAt(draft, 'unit') ?? ''}`.trimEnd();
}
