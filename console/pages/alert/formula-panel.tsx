import type { AlertDetails, FormulaExcursion } from '../../../contracts/api/alerts.ts';
import type { FormulaResult } from '../../../core/alerts/formula-result.ts';
import { formatFormulaInput, formatFormulaValue } from '../../../core/text/formula-words.ts';
import { describeFormulaLimit, describeFormulaPeak, formulaStyleOf } from '../../components/excursion-text.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { AlertChartPanel } from './alert-chart-panel.tsx';
import { AlertFacts, formatFactTime, type AlertFact } from './alert-facts.tsx';

interface FormulaPanelProps {
  readonly alert: AlertDetails;
  readonly formula: FormulaExcursion;
}

/** A formula's results, and a chart of its inputs. */
export function FormulaPanel({ alert, formula }: FormulaPanelProps) {
  const words = texts.value.excursion;
  const { raised, latest } = formula;
  const hasLaterResult = JSON.stringify(latest) !== JSON.stringify(raised);
  return (
    <AlertChartPanel alert={alert} title={words.formula.title}>
      {(labelOf) => (
        <>
          <AlertFacts alert={alert} period={formula} facts={factsOf(formula, alert.state === 'active')} />
          <div class="formula-results">
            <ResultTable caption={words.formula.whenRaised} result={raised} labelOf={labelOf} />
            {hasLaterResult && (
              <ResultTable
                caption={words.formula[alert.state === 'cleared' ? 'whenEnded' : 'lastUpdate']}
                result={latest}
                labelOf={labelOf}
              />
            )}
          </div>
        </>
      )}
    </AlertChartPanel>
  );
}

function factsOf(formula: FormulaExcursion, isActive: boolean): readonly AlertFact[] {
  const t = texts.value;
  const { locale } = userLocale.value;
  const limit: AlertFact = [t.excursion.threshold, describeFormulaLimit(formula, t, locale)];
  const peak = describeFormulaPeak(formula, t, locale);
  if (peak === undefined) return [limit];
  return [limit, [peak.label, peak.value, isActive ? t.excursion.formula.untilLastUpdate : formatFactTime(peak.at)]];
}

interface ResultTableProps {
  readonly caption: string;
  readonly result: FormulaResult;
  readonly labelOf: (metric: string) => string;
}

function ResultTable({ caption, result, labelOf }: ResultTableProps) {
  const style = formulaStyleOf(texts.value, userLocale.value.locale);
  return (
    <table>
      <caption>{result.is_outdated === true ? texts.value.excursion.formula.lastKnown : caption}</caption>
      <tbody>
        <tr class="result">
          <th scope="row">{result.text === null ? style.words.unnamed : <code>{result.text}</code>}</th>
          <td>{formatFormulaValue(result, style)}</td>
        </tr>
        {result.inputs.map((input) => (
          <tr key={input.name}>
            <th scope="row">
              <code>{input.name}</code>{' '}
              {input.name !== labelOf(input.metric) && <span class="soft">{labelOf(input.metric)}</span>}
            </th>
            <td>{formatFormulaInput(input, style)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
