import type { MetricAlerting } from '../../../contracts/api/metric-alerting.ts';
import { valueTexts } from '../../i18n/value.ts';
import { describeBand } from '../band-text.ts';
import { formatProbeValue } from './limit-text.ts';
import type { Probe } from './probe.ts';

interface OtherRulesProps {
  readonly rules: MetricAlerting['other_rules'];
  readonly probe: Probe;
}

export function OtherRules({ rules, probe }: OtherRulesProps) {
  if (rules.length === 0) return null;
  const format = (bound: number): string => formatProbeValue(probe, bound);
  return (
    <div class="value-rules">
      <h3>{valueTexts.value.otherRules}</h3>
      <ul>
        {rules.map(({ id, headline, band }) => (
          <li key={id}>
            <a href={`/rules/${encodeURIComponent(id)}`}>{headline}</a>{' '}
            {typeof probe.value === 'number' && <span class="soft">{describeBand(band, format)}</span>}
          </li>
        ))}
      </ul>
    </div>
  );
}
