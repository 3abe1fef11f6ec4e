import type { Limit } from '../../../contracts/api/limits.ts';
import { valueTexts } from '../../i18n/value.ts';
import { Icon } from '../icon.tsx';
import { describeUnitMismatch } from './limit-text.ts';
import { isInOtherUnit, type Probe } from './probe.ts';

/** Says that the limit cannot alert, if the metric's unit was corrected after it was set, and how to fix that. */
export function UnitWarning({ limit, probe }: { readonly limit: Limit | null; readonly probe: Probe }) {
  if (limit === null || !isInOtherUnit(limit, probe)) return null;
  return (
    <div class="value-notes" role="status">
      <p class="flagged">
        <Icon name="moderate" /> {describeUnitMismatch(limit, probe)} {valueTexts.value.saveAgain}
      </p>
    </div>
  );
}
