import type { ComponentChildren } from 'preact';
import type { MetricAlerting } from '../../../contracts/api/metric-alerting.ts';
import { texts } from '../../i18n/texts.ts';
import { valueTexts } from '../../i18n/value.ts';
import { describeLimitInForce } from './limit-text.ts';
import { NotifiedList } from './notified-list.tsx';
import { OtherRules } from './other-rules.tsx';
import { canHaveLimits } from './probe.ts';
import type { ShownValue } from './shown-value.ts';
import { ValueHistory } from './value-history.tsx';

interface LimitSummaryProps {
  readonly shown: ShownValue;
  readonly alerting: MetricAlerting;
  readonly corrections: ComponentChildren;
}

/** The panel's content if the user may not set a limit, or the value cannot have one. */
export function LimitSummary({ shown, alerting, corrections }: LimitSummaryProps) {
  const t = valueTexts.value;
  const { device, probe } = shown;
  const { limit, notified } = alerting;
  const isComparable = canHaveLimits(probe);
  return (
    <div class="value-body">
      <ValueHistory {...{ shown, limit }} />
      <p>{isComparable ? describeLimitInForce(limit, probe, device) : t.textHasNoLimit}</p>
      {limit?.exempt === false && limit.instruction && <p>{`${t.instruction.label}: ${limit.instruction}`}</p>}
      <OtherRules rules={alerting.other_rules} probe={probe} />
      {isComparable && limit && notified && (
        <NotifiedList notified={notified} status={device.status}>
          <span class="soft">
            {t.severity}: {texts.value.severity[limit.severity]}
          </span>
        </NotifiedList>
      )}
      {corrections}
    </div>
  );
}
