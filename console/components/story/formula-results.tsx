import type { AlertDetails } from '../../../contracts/api/alerts.ts';
import type { FormulaResult } from '../../../core/alerts/formula-result.ts';
import { formatFormulaInput, formatFormulaValue } from '../../../core/text/formula-words.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { describeFormulaPeak, formulaStyleOf } from '../excursion-text.ts';

interface FormulaResultsProps {
  readonly alert: AlertDetails;
  readonly labelOf: (metric: string) => string;
}

/** A formula's result and inputs when its alert was raised, and their latest values. */
export function FormulaResults({ alert: { formula, state }, labelOf }: FormulaResultsProps) {
  if (formula === undefined) return null;
  const words = texts.value.excursion.formula;
  const { raised, latest } = formula;
  const hasLaterResult = JSON.stringify(latest) !== JSON.stringify(raised);
  const laterCaption = state === 'cleared' ? words.whenEnded : words.lastUpdate;
  // Once the alert has ended, its peak is a line of the story.
  const peak = state === 'active' && describeFormulaPeak(formula, texts.value, userLocale.value.locale);
  return (
    <>
      <ResultTable caption={words.whenRaised} result={raised} labelOf={labelOf} />
      {hasLaterResult && <ResultTable caption={laterCaption} result={latest} labelOf={labelOf} />}
      {peak && (
        <p class="small soft">{texts.value.excursion.measured(peak.label, peak.value, words.untilLastUpdate)}</p>
      )}
    </>
  );
}

interface ResultTableProps {
  readonly caption: string;
  readonly result: FormulaResult;
  readonly labelOf: (metric: string) => string;
}

function ResultTable({ caption, result, labelOf }: ResultTableProps) {
  const style = formulaStyleOf(texts.value, userLocale.value.locale);
  return (
    <table class="formula-results">
      <caption>{result.is_outdated === true ? texts.value.excursion.formula.lastKnown : caption}</caption>
      <tbody>
        <tr class="result">
          <th scope="row">{result.text === null ? style.words.unnamed : <code>{result.text}</code>}</th>
          <td class="num nowrap">{formatFormulaValue(result, style)}</td>
        </tr>
        {result.inputs.map((input) => (
          <tr key={input.name}>
            <th scope="row">
              <code>{input.name}</code>{' '}
              {input.name !== labelOf(input.metric) && <span class="soft">{labelOf(input.metric)}</span>}
            </th>
            <td class="num nowrap">{formatFormulaInput(input, style)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
