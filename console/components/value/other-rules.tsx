import type { MetricAlerting } from '../../../contracts/api/metric-alerting.ts';
import { formatReading } from '../../format/measures.ts';
import { userLocale } from '../../i18n/texts.ts';
import { valueTexts } from '../../i18n/value.ts';
import { describeBand } from '../band-text.ts';
import type { Probe } from './probe.ts';

interface OtherRulesProps {
  readonly rules: MetricAlerting['other_rules'];
  readonly probe: Probe;
}

export function OtherRules({ rules, probe: { metric, unit, value } }: OtherRulesProps) {
  if (rules.length === 0) return null;
  const format = (bound: number): string => formatReading(bound, unit, userLocale.value.locale, metric);
  return (
    <div class="value-rules">
      <h3>{valueTexts.value.otherRules}</h3>
      <ul>
        {rules.map(({ id, headline, band }) => (
          <li key={id}>
            <a href={`/rules/${encodeURIComponent(id)}`}>{headline}</a>{' '}
            {typeof value === 'number' && <span class="soft">{describeBand(band, format)}</span>}
          </li>
        ))}
      </ul>
    </div>
  );
}
