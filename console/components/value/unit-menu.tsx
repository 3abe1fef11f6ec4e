import { compatibleUnits, isSameScale } from '../../../core/telemetry/unit-conversion.ts';
import { reloadAllResources } from '../../api/use-resource.ts';
import { withErrorToast } from '../../app/toast.tsx';
import { unitOptions } from '../../format/measures.ts';
import { valueTexts } from '../../i18n/value.ts';
import { Select } from '../form.tsx';
import { changeMetric, mayChangeMetrics } from '../metric/metric-actions.ts';
import type { ShownValue } from './shown-value.ts';

/** Chooses the unit in which everybody reads the value. */
export function UnitMenu({ shown: { device, probe } }: { readonly shown: ShownValue }) {
  const t = valueTexts.value.unitMenu;
  const { metric, unit, display_unit: current } = probe;
  if (unit === null || current === undefined || !mayChangeMetrics(device)) return null;
  const options = unitOptions([current, ...compatibleUnits(unit)], t.ratio).sort(([a], [b]) => a.localeCompare(b));
  if (options.every(([each]) => isSameScale(each, unit))) return null;
  const choose = async (chosen: string): Promise<void> => {
    await changeMetric({ device, metric, onChanged: reloadAllResources }, { display_unit: chosen || null });
  };
  return (
    <Select
      aria-label={t.label}
      title={t.hint}
      value={current}
      options={[...options, ['', t.default]]}
      onValueChange={(chosen) => void withErrorToast(() => choose(chosen))()}
    />
  );
}
