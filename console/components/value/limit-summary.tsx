import type { ComponentChildren } from 'preact';
import type { MetricAlerting } from '../../../contracts/api/metric-alerting.ts';
import { texts } from '../../i18n/texts.ts';
import { valueTexts } from '../../i18n/value.ts';
import { describeLimitInForce } from './limit-text.ts';
import { NotifiedList } from './notified-list.tsx';
import { OtherRules } from './other-rules.tsx';
import { canHaveLimits, type Probe } from './probe.ts';
import type { ShownValue } from './shown-value.ts';
import { ValueHistory } from './value-history.tsx';

interface LimitSummaryProps {
  readonly probe: Probe;
  /** Undefined without a device that has sent the value. */
  readonly shown: ShownValue | undefined;
  readonly alerting: MetricAlerting;
  /** The name of the limit's site. */
  readonly site: string | null;
  readonly children?: ComponentChildren;
}

/** The panel's content if the user may not set a limit, or the value cannot have one. */
export function LimitSummary({ probe, shown, alerting, site, children }: LimitSummaryProps) {
  const t = valueTexts.value;
  const { limit, notified } = alerting;
  const isComparable = canHaveLimits(probe);
  return (
    <div class="value-body">
      {shown && <ValueHistory {...{ shown, limit }} />}
      <p>{isComparable ? describeLimitInForce(limit, probe, site) : t.textHasNoLimit}</p>
      {limit?.exempt === false && limit.instruction && <p>{`${t.instruction.label}: ${limit.instruction}`}</p>}
      <OtherRules rules={alerting.other_rules} probe={probe} />
      {isComparable && limit?.exempt === false && (
        <NotifiedList notified={notified} device={shown?.device}>
          <span class="soft">
            {t.severity}: {texts.value.severity[limit.severity]}
          </span>
        </NotifiedList>
      )}
      {children}
    </div>
  );
}
